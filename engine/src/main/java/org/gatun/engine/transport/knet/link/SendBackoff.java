package org.gatun.engine.transport.knet.link;

/**
 * Exponential backoff for retrying a back-pressured datagram. The delay doubles after each failure, because a packet
 * filter or traffic shaper may never accept the datagram. Not thread-safe.
 */
final class SendBackoff {
    private static final long MIN_DELAY_NS = 1_000_000L;

    private long delayNs;

    /** Records a failure and returns the next delay in nanoseconds, capped at {@code longestNs}. */
    long next(final long longestNs) {
        delayNs = Math.min(Math.max(MIN_DELAY_NS, 2 * delayNs), longestNs);
        return delayNs;
    }

    /** Resets the delay after a successful send. */
    void reset() {
        delayNs = 0;
    }
}
