package org.gatun.replica;

import java.util.function.LongSupplier;

/**
 * An upper bound of the log indexes in use, at which a new log can begin. No log grows by one entry per nanosecond, so
 * there are two such bounds: the wall clock, and a known index plus the monotonic time since. The second holds even if
 * the wall clock is set back, but ends with the process. Not thread-safe.
 */
final class LogClock {
    private final LongSupplier wallClockNs;
    private final LongSupplier monotonicNs;

    /** The second bound at the time {@link #observedNs}. */
    private long observedIndex;

    private long observedNs;

    /**
     * Creates a clock that knows no index.
     *
     * @param wallClockNs the nanoseconds since 1970
     * @param monotonicNs a clock like {@link System#nanoTime}
     */
    LogClock(final LongSupplier wallClockNs, final LongSupplier monotonicNs) {
        this.wallClockNs = wallClockNs;
        this.monotonicNs = monotonicNs;
        observedNs = monotonicNs.getAsLong();
    }

    /** Records that a log has reached this index. */
    void observe(final long index) {
        final long nowNs = monotonicNs.getAsLong();
        observedIndex = Math.max(index, observedIndex + (nowNs - observedNs));
        observedNs = nowNs;
    }

    /** Returns the greater of the two bounds. */
    long nowNs() {
        return Math.max(wallClockNs.getAsLong(), observedIndex + (monotonicNs.getAsLong() - observedNs));
    }
}
