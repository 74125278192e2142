package org.gatun.engine.runtime.stats;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.gatun.engine.config.parser.TextFiles;

/**
 * Determines why a thread was late, from kernel and JVM counters. A cause is named only if its counter proves that it
 * accounts for nearly all of the delay:
 *
 * <ul>
 *   <li>Only counters of time are used. A number of events, such as page faults, does not say how long they took.
 *   <li>The part of the sampling interval that lies outside the pause is subtracted from the counter's increase.
 *   <li>Steal time counts only on the thread's own CPU.
 * </ul>
 *
 * <p>Not thread-safe. Reading may block, so use it on a thread other than the monitored one.
 */
final class SchedulingDelayAnalyzer {
    private static final long NANOS_PER_MS = 1_000_000;
    /** The length of a {@code /proc/stat} tick (USER_HZ), which is the same on every architecture. */
    private static final long NANOS_PER_TICK = 10 * NANOS_PER_MS;
    /** The share of the delay that a cause must account for. The rest allows for the counters' resolution. */
    private static final double COVERAGE = 0.9;

    private static final long UNKNOWN = -1;
    /** The index of the run queue wait in a thread's {@code schedstat}. */
    private static final int WAITED = 1;
    /** The index of the steal time in a CPU's line of {@code /proc/stat}. */
    private static final int STEAL = 8;
    /** The index of the last CPU in a thread's {@code stat}, counted from the field after the command name. */
    private static final int LAST_CPU = 36;

    private final Path proc;
    private final Path thread;
    private final LongSupplier clockNs;
    private final LongSupplier collectedMs;
    private Sample last = new Sample(0, UNKNOWN, "", "", "");

    /** The cumulative counters, read no earlier than {@code startNs}. The files are parsed only after a pause. */
    private record Sample(long startNs, long collectedMs, String stat, String schedstat, String cpuTimes) {
        /** Returns the thread's run queue wait. */
        long waitedNs() {
            return number(schedstat, WAITED);
        }

        /** Returns the CPU on which the thread last ran. */
        long cpu() {
            // The command name, in parentheses, may contain spaces.
            return number(stat.substring(stat.lastIndexOf(')') + 1), LAST_CPU);
        }

        long stolenTicks(final long ofCpu) {
            final int at = cpuTimes.indexOf("\ncpu" + ofCpu + ' ');
            return at < 0 ? UNKNOWN : number(cpuTimes.substring(at), STEAL);
        }
    }

    /**
     * Creates an analyzer.
     *
     * @param proc the root of the proc file system
     * @param thread the monitored thread's directory in it
     * @param collectedMs supplies the total duration of the JVM's garbage collection pauses
     */
    SchedulingDelayAnalyzer(
            final Path proc, final Path thread, final LongSupplier clockNs, final LongSupplier collectedMs) {
        this.proc = proc;
        this.thread = thread;
        this.clockNs = clockNs;
        this.collectedMs = collectedMs;
    }

    /** Returns an analyzer for the calling thread. */
    static SchedulingDelayAnalyzer ofThisThread() {
        final Path proc = Path.of("/proc");
        Path thread;
        try {
            thread = proc.resolve(Files.readSymbolicLink(proc.resolve("thread-self")));
        } catch (final IOException e) {
            // No other thread's counters will do.
            thread = proc.resolve("self/task/0");
        }
        return new SchedulingDelayAnalyzer(proc, thread, System::nanoTime, GarbageCollectors::pausesMs);
    }

    /** Lazy holder of the collectors' beans, which are slow to load. */
    private static final class GarbageCollectors {
        /** The cycles of ZGC and Shenandoah run concurrently. Their pauses have separate beans. */
        private static final List<GarbageCollectorMXBean> PAUSING =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(collector -> !collector.getName().endsWith("Cycles"))
                        .toList();

        static long pausesMs() {
            long totalMs = 0;
            for (final GarbageCollectorMXBean collector : PAUSING) {
                totalMs += collector.getCollectionTime();
            }
            return totalMs;
        }
    }

    /** Takes the baseline for the next explanation. */
    void sample() {
        last = new Sample(
                clockNs.getAsLong(),
                collectedMs.getAsLong(),
                TextFiles.readOrEmpty(thread.resolve("stat")),
                TextFiles.readOrEmpty(thread.resolve("schedstat")),
                TextFiles.readOrEmpty(proc.resolve("stat")));
    }

    /**
     * Takes a new sample, and returns a sentence that names the cause of a pause or says that it is unknown.
     *
     * @param startNs when the thread was last known to run
     * @param dueNs when it should have run again
     * @param endNs when it did
     */
    String explain(final long startNs, final long dueNs, final long endNs) {
        final Sample before = last;
        sample();
        final long outsideNs = Math.max(0, startNs - before.startNs) + Math.max(0, clockNs.getAsLong() - endNs);
        // A thread that has moved may have waited on either CPU.
        final long stolenTicks = Math.min(
                increase(before.stolenTicks(before.cpu()), last.stolenTicks(before.cpu())),
                increase(before.stolenTicks(last.cpu()), last.stolenTicks(last.cpu())));
        final long stolenNs = stolenTicks * NANOS_PER_TICK - outsideNs;
        final long collectedNs = increase(before.collectedMs, last.collectedMs) * NANOS_PER_MS - outsideNs;
        final long waitedNs = increase(before.waitedNs(), last.waitedNs()) - outsideNs;
        final double requiredNs = COVERAGE * (endNs - dueNs);
        if (stolenNs > requiredNs) {
            return "The hypervisor withheld the engine's CPU (steal time) for " + stolenNs / NANOS_PER_MS + " ms.";
        } else if (collectedNs > requiredNs) {
            return "JVM garbage collection took " + collectedNs / NANOS_PER_MS + " ms.";
        } else if (waitedNs > requiredNs) {
            return "The engine was runnable, but waited for a CPU for " + waitedNs / NANOS_PER_MS + " ms.";
        }
        return "The cause is unknown.";
    }

    private static long increase(final long before, final long after) {
        return before == UNKNOWN || after == UNKNOWN ? 0 : after - before;
    }

    /** Returns a field of the first line that is not blank, or {@link #UNKNOWN} if it has no such number. */
    private static long number(final String text, final int index) {
        final String[] fields = text.strip().lines().findFirst().orElse("").split(" ");
        try {
            return index < fields.length ? Long.parseLong(fields[index]) : UNKNOWN;
        } catch (final NumberFormatException e) {
            return UNKNOWN;
        }
    }
}
