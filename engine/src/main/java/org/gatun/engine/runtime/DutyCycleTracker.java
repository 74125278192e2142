package org.gatun.engine.runtime;

import org.gatun.engine.totem.srp.LatencyHistogram;

/**
 * Tracks the duration of a thread's duty cycles. A cycle includes any time that the thread was descheduled, but not its
 * idle sleep. Written by that thread; other threads may read slightly stale values.
 */
final class DutyCycleTracker {
    private static final long SLOW_CYCLE_NS = 10_000_000;
    private static final int NANOS_PER_US = 1000;

    private final LatencyHistogram histogram = new LatencyHistogram();
    private long maxCycleTimeNs;
    private long slowCycles;

    void add(final long lengthNs) {
        histogram.add(lengthNs);
        maxCycleTimeNs = Math.max(maxCycleTimeNs, lengthNs);
        if (lengthNs > SLOW_CYCLE_NS) {
            slowCycles++;
        }
    }

    long maxCycleTimeUs() {
        return maxCycleTimeNs / NANOS_PER_US;
    }

    /** Returns the number of cycles longer than 10 ms. */
    long slowCycles() {
        return slowCycles;
    }

    LatencyHistogram histogram() {
        return histogram;
    }

    void clear() {
        histogram.clear();
        maxCycleTimeNs = 0;
        slowCycles = 0;
    }
}
