package org.gatun.engine.runtime;

import org.gatun.engine.totem.srp.DurationCounts;

/**
 * Tracks the duration of a thread's duty cycles. A cycle includes any time that the thread was descheduled, but not its
 * idle sleep. Written by that thread; other threads may read slightly stale values.
 */
final class TurnLengths {
    private static final long LONG_NS = 10_000_000;
    private static final int NANOS_PER_US = 1000;

    private final DurationCounts counts = new DurationCounts();
    private long longestNs;
    private long longOnes;

    void add(final long lengthNs) {
        counts.add(lengthNs);
        longestNs = Math.max(longestNs, lengthNs);
        if (lengthNs > LONG_NS) {
            longOnes++;
        }
    }

    long longestUs() {
        return longestNs / NANOS_PER_US;
    }

    /** Returns the number of cycles longer than 10 ms. */
    long longOnes() {
        return longOnes;
    }

    DurationCounts counts() {
        return counts;
    }

    void clear() {
        counts.clear();
        longestNs = 0;
        longOnes = 0;
    }
}
