package org.gatun.engine.runtime.stats;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Determines why a thread stalled, from kernel and JVM counters. Each explanation uses the increase since the previous
 * sample. Not thread-safe. Reading may block, so use it on a thread other than the monitored one.
 */
final class StallAnalyzer {
    private static final long NANOS_PER_MS = 1_000_000;
    /** The length of a {@code /proc/stat} tick (USER_HZ), which is the same on every architecture. */
    private static final long MS_PER_TICK = 10;

    private static final int STEAL = 8;
    private static final int MAJOR_FAULTS = 9;

    private final Path proc;
    private final Path thread;
    private Counts before = new Counts(0, 0, 0, 0);

    /**
     * Cumulative counters: the thread's run queue wait, steal time of all CPUs since boot, the JVM's GC time, and the
     * thread's major page faults.
     */
    private record Counts(long waitedMs, long stolenMs, long collectedMs, long faults) {}

    /**
     * Creates an analyzer.
     *
     * @param proc {@code /proc}, or a test directory
     * @param thread the monitored thread's directory in it
     */
    StallAnalyzer(final Path proc, final Path thread) {
        this.proc = proc;
        this.thread = thread;
    }

    /** Returns an analyzer for the calling thread. */
    static StallAnalyzer ofThisThread() {
        final Path proc = Path.of("/proc");
        try {
            return new StallAnalyzer(proc, proc.resolve(Files.readSymbolicLink(proc.resolve("thread-self"))));
        } catch (final IOException e) {
            return new StallAnalyzer(proc, proc.resolve("self"));
        }
    }

    void sample() {
        before = count();
    }

    /** Takes a new sample and returns a sentence that names the main cause of the pause that just ended. */
    String explain(final long pauseMs) {
        final Counts last = before;
        sample();
        final long thresholdMs = pauseMs / 2;
        final long waitedMs = before.waitedMs - last.waitedMs;
        final long stolenMs = before.stolenMs - last.stolenMs;
        final long collectedMs = before.collectedMs - last.collectedMs;
        final long faults = before.faults - last.faults;
        if (stolenMs > thresholdMs) {
            return "The hypervisor withheld the CPU from this virtual machine (steal time) for " + stolenMs + " ms.";
        } else if (collectedMs > thresholdMs) {
            return "JVM garbage collection took " + collectedMs + " ms.";
        } else if (waitedMs > thresholdMs) {
            return "Other processes occupied the CPUs for " + waitedMs + " ms.";
        } else if (faults > 0) {
            return "The process waited for " + faults + " major page faults.";
        }
        return "The process was stopped, or the whole machine was paused.";
    }

    private Counts count() {
        long collectedMs = 0;
        for (final GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collectedMs += collector.getCollectionTime();
        }
        // The command name, in parentheses, may contain spaces.
        final String stat = line(thread.resolve("stat"));
        return new Counts(
                number(line(thread.resolve("schedstat")), 1) / NANOS_PER_MS,
                number(line(proc.resolve("stat")), STEAL) * MS_PER_TICK,
                collectedMs,
                number(stat.substring(stat.lastIndexOf(')') + 1).strip(), MAJOR_FAULTS));
    }

    /** Returns the first line of a file, or an empty string if the kernel does not provide it. */
    private static String line(final Path file) {
        try {
            final List<String> lines = Files.readAllLines(file);
            return lines.isEmpty() ? "" : lines.getFirst();
        } catch (final IOException e) {
            return "";
        }
    }

    private static long number(final String line, final int index) {
        final String[] fields = line.split(" +");
        return index < fields.length ? Long.parseLong(fields[index]) : 0;
    }
}
