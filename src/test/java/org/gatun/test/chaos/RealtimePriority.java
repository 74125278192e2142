package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * Gives the timing-critical parts of a run the priority that engines have by default. With equal priorities, a probe
 * waits for a CPU as long as an engine does, so its delay reveals that of the engine. Thread-safe.
 */
final class RealtimePriority {
    private static final int PRIORITY = ProcessSyscalls.schedGetPriorityMax(LinuxAbi.SCHED_RR);

    private RealtimePriority() {}

    /** Wraps a command so that it runs at real-time priority. */
    static List<String> command(final String... command) {
        return Stream.concat(Stream.of("chrt", "--rr", Integer.toString(PRIORITY)), Stream.of(command))
                .toList();
    }

    /** Raises the calling thread; the processes that it starts inherit the priority. */
    static void raiseCurrentThread() {
        Errno.check("sched_setscheduler", ProcessSyscalls.schedSetscheduler(0, LinuxAbi.SCHED_RR, PRIORITY));
    }

    /** Returns the calling thread to normal priority. */
    static void lowerCurrentThread() {
        Errno.check("sched_setscheduler", ProcessSyscalls.schedSetscheduler(0, LinuxAbi.SCHED_OTHER, 0));
    }

    /**
     * Raises all threads of a process, except for the JIT compiler of a JVM.
     *
     * @param preemptible whether to stay one level lower, so that the other real-time threads preempt these
     */
    static void raiseProcess(final long pid, final boolean preemptible) {
        final int priority = preemptible ? PRIORITY - 1 : PRIORITY;
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            threads.filter(RealtimePriority::isCritical)
                    .forEach(thread -> ProcessSyscalls.schedSetscheduler(
                            Integer.parseInt(thread.getFileName().toString()), LinuxAbi.SCHED_RR, priority));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isCritical(final Path thread) {
        try {
            return !Files.readString(thread.resolve("comm")).contains("Compiler");
        } catch (final IOException exited) {
            return false;
        }
    }
}
