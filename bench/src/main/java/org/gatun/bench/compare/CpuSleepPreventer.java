package org.gatun.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Keeps CPUs out of sleep states by running an idle-priority busy loop on each. Not thread-safe. */
final class CpuSleepPreventer {
    private final List<Process> spinners = new ArrayList<>();

    CpuSleepPreventer(final boolean enabled) {
        for (final int cpu : enabled ? MachineDescription.cpus() : List.<Integer>of()) {
            try {
                // Use SCHED_IDLE in a separate session: autogrouping shares CPU time equally between sessions,
                // regardless of priority.
                final String loop = "echo 19 >/proc/self/autogroup 2>/dev/null; while :; do :; done";
                spinners.add(
                        new ProcessBuilder("setsid", "taskset", "-c", "" + cpu, "chrt", "-i", "0", "sh", "-c", loop)
                                .start());
            } catch (final IOException e) {
                stop();
                throw new UncheckedIOException("cannot start the busy loops that keep the CPUs awake", e);
            }
        }
    }

    void stop() {
        spinners.forEach(Process::destroyForcibly);
    }
}
