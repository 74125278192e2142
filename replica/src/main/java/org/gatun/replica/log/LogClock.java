package org.gatun.replica.log;

import java.util.function.LongSupplier;
import org.gatun.replica.port.ReplicaFailure;

/**
 * An upper bound of the log indexes in use, at which a new log can begin. It counts microseconds, and is the greater of two
 * readings: the wall clock, and a known index plus the monotonic time since. The second holds even if the wall clock is set
 * back, but ends with the process. Not thread-safe.
 *
 * <p><b>Invariant:</b> a replica votes only for indexes that its clock {@linkplain #hasReached has reached}. That limits a
 * log to a million commands per second, averaged since its state began.
 */
public final class LogClock {
    /** Indexes stay below this, so that a {@code double} holds them exactly. A correct clock reaches it in the year 2255. */
    public static final long INDEX_LIMIT = 1L << 53;
    /** Leaves 35 years of indexes to a state that begins while a wall clock is centuries ahead. */
    private static final long MAX_WALL_CLOCK_US = INDEX_LIMIT - (1L << 50);

    private final LongSupplier wallClockUs;
    private final LongSupplier monotonicUs;

    /** The second reading at the time {@link #observedUs}. */
    private long observedIndex;

    private long observedUs;

    /**
     * Creates a clock that knows no index.
     *
     * @param wallClockUs the microseconds since 1970
     * @param monotonicUs a clock like {@link System#nanoTime}, in microseconds
     */
    public LogClock(final LongSupplier wallClockUs, final LongSupplier monotonicUs) {
        this.wallClockUs = wallClockUs;
        this.monotonicUs = monotonicUs;
        observedUs = monotonicUs.getAsLong();
    }

    /** Records that a log has reached this index. */
    public void observe(final long index) {
        final long nowUs = monotonicUs.getAsLong();
        observedIndex = Math.max(index, observedIndex + (nowUs - observedUs));
        observedUs = nowUs;
    }

    /**
     * Returns whether this replica may vote for an index now.
     *
     * @throws ReplicaFailure if it never may
     */
    public boolean hasReached(final long index) {
        if (index >= INDEX_LIMIT) {
            throw new ReplicaFailure(
                    "the log index " + index
                            + " is not below 2^53. Restore a backup into empty directories; fencing tokens will then be lower than before",
                    null);
        }
        return index <= nowUs();
    }

    /** Returns the greater of the two readings. */
    long nowUs() {
        return Math.max(
                Math.min(wallClockUs.getAsLong(), MAX_WALL_CLOCK_US),
                observedIndex + (monotonicUs.getAsLong() - observedUs));
    }
}
