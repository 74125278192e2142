package org.gatun.engine.totem.srp.stats;

/**
 * Measures the intervals in which a ring is stalled: no token arrives, or each one shows that a member still lacks the same
 * message. A ring that is merely behind with a long queue is not stalled. Confined to the ring thread; does not allocate.
 */
public final class RingStallTimer {
    private long progressNs;
    private long tokenNs;
    /** The longest time without a token since {@link #progressNs}. */
    private long silenceNs;

    private int lagging;

    private long longestNs;
    private long longestEndNs;
    private int longestLagging;

    /**
     * Records an accepted token.
     *
     * @param laggingMember the member that has kept the token's aru from advancing since the last visit, or 0
     */
    public void onToken(final long nowNs, final int laggingMember) {
        silenceNs = Math.max(silenceNs, nowNs - tokenNs);
        tokenNs = nowNs;
        if (laggingMember == 0) {
            if (nowNs - progressNs > longestNs) {
                longestNs = nowNs - progressNs;
                longestEndNs = nowNs;
                longestLagging = laggingMember(nowNs);
            }
            progressNs = nowNs;
            silenceNs = 0;
        }
        lagging = laggingMember;
    }

    /** Returns the clock value of the last token that showed progress. */
    public long progressNs() {
        return progressNs;
    }

    /** Returns the member that the ring waits for, or 0 if there is none or the token was away for most of the time. */
    public int laggingMember(final long nowNs) {
        return 2 * Math.max(silenceNs, nowNs - tokenNs) > nowNs - progressNs ? 0 : lagging;
    }

    /** Returns the longest interval that has ended since the previous call, or 0. The first result is meaningless. */
    public long takeLongestNs() {
        final long result = longestNs;
        longestNs = 0;
        return result;
    }

    /** Returns the clock value at which that interval ended. */
    public long longestEndNs() {
        return longestEndNs;
    }

    /** Returns the {@link #laggingMember} of that interval. */
    public int longestLaggingMember() {
        return longestLagging;
    }
}
