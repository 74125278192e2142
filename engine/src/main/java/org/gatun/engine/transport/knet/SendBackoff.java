package org.gatun.engine.transport.knet;

/**
 * Exponential backoff for retrying a back-pressured datagram. The delay doubles after each failure, because a packet
 * filter or traffic shaper may never accept the datagram. Not thread-safe.
 */
final class SendBackoff {
    private static final long SHORTEST_NS = 1_000_000L;

    private long lengthNs;

    /** Records a failure and returns the next delay in nanoseconds, capped at {@code longestNs}. */
    long next(final long longestNs) {
        lengthNs = Math.min(Math.max(SHORTEST_NS, 2 * lengthNs), longestNs);
        return lengthNs;
    }

    /** Returns whether the last delay reached the given maximum. */
    boolean isLongest(final long longestNs) {
        return lengthNs >= longestNs;
    }

    /** Resets the delay after a successful send. */
    void reset() {
        lengthNs = 0;
    }
}
