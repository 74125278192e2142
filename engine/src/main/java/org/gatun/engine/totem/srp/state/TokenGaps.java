package org.gatun.engine.totem.srp.state;

/**
 * Measures the gaps between tokens that a ring of several nodes has survived, which means that it lost no member. Clearing
 * the statistics does not affect it. Confined to the ring thread; does not allocate.
 *
 * <p>A gap counts only after the next rotation, or when a ring with all former members is installed. The token that ends it
 * proves nothing: a node that was excluded during a pause still finds one in its socket.
 */
public final class TokenGaps {
    private static final long MS = 1_000_000;

    private boolean hasPeers;
    private long startNs;
    /** The retransmit timeout when the current gap began, because a reload may shorten it during a hold. */
    private long stallThresholdNs;

    private long pendingNs;
    private boolean isPendingStall;
    private long longestNs;
    private long longestStallNs;
    private long observedNs;

    /** Records an accepted token. */
    public void onToken(final RingContext ring, final long nowNs) {
        if (ring.state() == RingState.OPERATIONAL && hasPeers) {
            confirm();
            endGap(ring, nowNs);
        }
    }

    /** Records that the last token has installed a ring. */
    public void onInstall(final RingContext ring, final boolean hasLostMembers, final boolean hasNewMembers) {
        final boolean hasSurvived = hasPeers && !hasLostMembers;
        if (hasSurvived) {
            confirm();
        }
        endGap(ring, ring.counters.lastTokenRxNs);
        // A merge may wait for the consensus timeout. A longer timeout would only prolong that.
        isPendingStall &= !hasNewMembers;
        if (hasSurvived) {
            confirm();
        }
        pendingNs = 0;
        hasPeers = ring.members().size() > 1;
    }

    private void endGap(final RingContext ring, final long nowNs) {
        pendingNs = nowNs - startNs;
        isPendingStall = pendingNs > stallThresholdNs;
        startNs = nowNs;
        stallThresholdNs = ring.parameters().tokenRetransmit() * MS;
    }

    private void confirm() {
        observedNs += pendingNs;
        longestNs = Math.max(longestNs, pendingNs);
        if (isPendingStall) {
            longestStallNs = Math.max(longestStallNs, pendingNs);
        }
    }

    /** Returns the longest gap. It may be the hold of an idle token, which would hide any shorter pause. */
    public long longestMs() {
        return longestNs / MS;
    }

    /** Returns the longest gap that neither a hold nor a merge explains, or 0. */
    public long longestStallMs() {
        return longestStallNs / MS;
    }

    /** Returns the sum of all gaps. */
    public long observedMs() {
        return observedNs / MS;
    }
}
