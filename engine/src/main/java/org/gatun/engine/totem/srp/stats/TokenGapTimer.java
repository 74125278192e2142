package org.gatun.engine.totem.srp.stats;

import org.gatun.engine.config.model.TotemParameters;

/**
 * Measures the gaps between tokens that a ring of several nodes has survived, which means that it lost no member. Clearing
 * the statistics does not affect it. Confined to the ring thread; does not allocate.
 *
 * <p>A gap counts only after the next rotation, or when a ring with all former members is installed. The token that ends it
 * proves nothing: a node that was excluded during a pause still finds one in its socket.
 */
public final class TokenGapTimer {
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

    /** Records a token that an operational ring has accepted. */
    public void onToken(final TotemParameters parameters, final long nowNs) {
        if (hasPeers) {
            confirm();
            endGap(parameters, nowNs);
        }
    }

    /** Records that the token which arrived at {@code tokenNs} has installed a ring. The counts are of nodes. */
    public void onInstall(
            final TotemParameters parameters, final int members, final int left, final int joined, final long tokenNs) {
        final boolean hasSurvived = hasPeers && left == 0;
        if (hasSurvived) {
            confirm();
        }
        endGap(parameters, tokenNs);
        // A merge may wait for the consensus timeout. A longer timeout would only prolong that.
        isPendingStall &= joined == 0;
        if (hasSurvived) {
            confirm();
        }
        pendingNs = 0;
        hasPeers = members > 1;
    }

    private void endGap(final TotemParameters parameters, final long nowNs) {
        pendingNs = nowNs - startNs;
        isPendingStall = pendingNs > stallThresholdNs;
        startNs = nowNs;
        stallThresholdNs = parameters.tokenRetransmit() * MS;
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
