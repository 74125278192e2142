package org.gatun.engine.transport.knet;

/**
 * The time until a datagram is tried again for which the host's network had no room: twice as long after each refusal,
 * since a filter or a shaper may never let it through. One thread.
 */
final class SendBackoff {
    private static final long SHORTEST_NS = 1_000_000L;

    private long lengthNs;

    /** There was no room again; the pause that begins now, which grows up to a limit. */
    long next(final long longestNs) {
        lengthNs = Math.min(Math.max(SHORTEST_NS, 2 * lengthNs), longestNs);
        return lengthNs;
    }

    /** Whether the last pause was as long as they get. */
    boolean isLongest(final long longestNs) {
        return lengthNs >= longestNs;
    }

    /** There was room. */
    void reset() {
        lengthNs = 0;
    }
}
