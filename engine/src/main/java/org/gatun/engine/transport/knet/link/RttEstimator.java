package org.gatun.engine.transport.knet.link;

/**
 * Derives the retransmission timeout of one link from its round-trip times, as in RFC 6298. Every sample is the echo of
 * a timestamp, so retransmissions make none ambiguous. Not thread-safe.
 */
public final class RttEstimator {
    /** The least margin above the round-trip time. It covers scheduling delays and the peer's public-key operations. */
    static final long MIN_MARGIN_NS = 50_000_000L;

    private long lastSentNs = Long.MIN_VALUE;
    private long latestNs;
    /** Replies that arrive before this time belong to the same burst as the latest. */
    private long burstEndNs = Long.MIN_VALUE;
    /** The last round-trip time before that burst. */
    private long beforeBurstNs;

    private long smoothedNs;
    private long variationNs;

    /** Records the reply to a ping of this process. Copies, and replies that a later one has overtaken, are ignored. */
    public void onEcho(final long sentNs, final long nowNs) {
        if (sentNs <= lastSentNs || sentNs > nowNs) {
            return;
        }
        final long rttNs = nowNs - sentNs;
        if (lastSentNs == Long.MIN_VALUE) {
            smoothedNs = rttNs;
            variationNs = rttNs / 2;
        } else {
            variationNs += (Math.abs(smoothedNs - rttNs) - variationNs) / 4;
            smoothedNs += (rttNs - smoothedNs) / 8;
        }
        if (nowNs >= burstEndNs) {
            burstEndNs = nowNs + MIN_MARGIN_NS;
            beforeBurstNs = latestNs;
        }
        latestNs = rttNs;
        lastSentNs = sentNs;
    }

    /** Returns the latest round-trip time in nanoseconds, or 0 if there is none. */
    long latestNs() {
        return latestNs;
    }

    /** Returns the smoothed round-trip time in nanoseconds, or 0 if there is none. */
    public long smoothedNs() {
        return smoothedNs;
    }

    /**
     * Returns the shorter round-trip time of the last two bursts of replies, in nanoseconds. It shows a standing queue
     * sooner than the smoothed time, and ignores a pause, after which all late replies arrive together.
     */
    long standingNs() {
        return Math.min(beforeBurstNs, latestNs);
    }

    /** Returns whether a reply has arrived after the given time. */
    boolean hasSampleSince(final long timeNs) {
        return lastSentNs + latestNs > timeNs;
    }

    boolean hasSample() {
        return lastSentNs != Long.MIN_VALUE;
    }

    /** Returns the time in nanoseconds after which a reply is overdue. */
    long timeoutNs() {
        return smoothedNs + Math.max(MIN_MARGIN_NS, 4 * variationNs);
    }
}
