package org.gatun.engine.transport.knet.link;

/**
 * Derives the retransmission timeout of one link from its round-trip times, as in RFC 6298. Every sample is the echo of
 * a timestamp, so retransmissions make none ambiguous. Not thread-safe.
 */
public final class RttEstimator {
    /** The least margin above the round-trip time. It covers scheduling delays and the peer's public-key operations. */
    static final long MIN_MARGIN_NS = 50_000_000L;

    private long lastSentNs = Long.MIN_VALUE;
    private long smoothedNs;
    private long variationNs;

    /**
     * Returns whether the time between a ping and its reply measures the link. The clock is read once in each duty cycle,
     * so no time appears to pass if the reply is read in the cycle that sent the ping.
     */
    static boolean isSample(final long rttNs) {
        return rttNs > 0;
    }

    /** Records the reply to a ping of this process. Copies, and replies that a later one has overtaken, are ignored. */
    public void onEcho(final long sentNs, final long nowNs) {
        final long rttNs = nowNs - sentNs;
        if (sentNs <= lastSentNs || !isSample(rttNs)) {
            return;
        }
        if (lastSentNs == Long.MIN_VALUE) {
            smoothedNs = rttNs;
            variationNs = rttNs / 2;
        } else {
            variationNs += (Math.abs(smoothedNs - rttNs) - variationNs) / 4;
            smoothedNs += (rttNs - smoothedNs) / 8;
        }
        lastSentNs = sentNs;
    }

    /** Returns the smoothed round-trip time in nanoseconds, or 0 if there is none. */
    public long smoothedNs() {
        return smoothedNs;
    }

    boolean hasSample() {
        return lastSentNs != Long.MIN_VALUE;
    }

    /** Returns the time in nanoseconds after which a reply is overdue. */
    long timeoutNs() {
        return smoothedNs + Math.max(MIN_MARGIN_NS, 4 * variationNs);
    }
}
