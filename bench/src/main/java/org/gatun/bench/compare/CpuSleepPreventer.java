package org.gatun.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that keeps CPUs out of sleep states, by running an idle-priority busy loop on each. */
final class CpuSleepPreventer {
    @Option(
            names = "--no-cpu-idle",
            description = "Keep CPUs out of idle states by running a lowest-priority busy loop on each.")
    private boolean isEnabled;

    /** Returns what the option adds to the description of a benchmark. */
    String description() {
        return isEnabled ? ", idle states prevented" : "";
    }

    /** Runs a measurement, with the busy loops if the option is set. */
    void run(final Runnable measurement) {
        // Use SCHED_IDLE in a separate session: autogrouping shares CPU time equally between sessions, regardless of
        // priority.
        final String loop = "echo 19 >/proc/self/autogroup 2>/dev/null; while :; do :; done";
        final List<Process> spinners = new ArrayList<>();
        try {
            for (final int cpu : isEnabled ? MachineDescription.cpus() : List.<Integer>of()) {
                spinners.add(
                        new ProcessBuilder("setsid", "taskset", "-c", "" + cpu, "chrt", "-i", "0", "sh", "-c", loop)
                                .start());
            }
            measurement.run();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot start the busy loops that keep the CPUs awake", e);
        } finally {
            spinners.forEach(Process::destroyForcibly);
        }
    }
}
