package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.OrfToken;

/**
 * Measures for how long a member has lacked the same message, which keeps the token's aru (all received up to) from
 * advancing. Confined to the ring thread; does not allocate.
 */
final class AruMonitor {
    /**
     * After this many visits without progress of the aru, a retransmission has failed. It takes two visits to request a
     * message, one to retransmit it, and one to raise the aru.
     */
    private static final int STALLED_VISITS = 4;

    /**
     * The visits in which both the usual member and the predecessor try twice to retransmit a message. Token holds are
     * limited so that these visits together take no longer than the message has already been missing.
     */
    private static final int RETRANSMIT_VISITS = 4 * STALLED_VISITS;

    private final RingContext ring;
    private int visits;
    private long sinceNs;

    AruMonitor(final RingContext ring) {
        this.ring = ring;
    }

    void beginRing() {
        visits = 0;
    }

    /** Counts a visit, given the token with this node's aru, and the aru with which the previous token arrived. */
    void onVisit(final OrfToken token, final int aruBefore, final long nowNs) {
        visits = token.aru == aruBefore && token.aruAddr != 0 ? visits + 1 : 0;
        if (visits <= 1) {
            sinceNs = nowNs;
        }
    }

    /** Returns the consecutive visits on which the aru was unchanged and below the token's seq. */
    int visits() {
        return visits;
    }

    /** Returns the milliseconds since the first of the {@link #visits}. */
    long missingMs(final long nowNs) {
        return (nowNs - sinceNs) / 1_000_000;
    }

    /** Returns whether a retransmission has failed. */
    boolean isStalled() {
        return visits >= STALLED_VISITS;
    }

    /**
     * Returns whether this node leaves the retransmission requests to the predecessor of the member that stalls the
     * aru. Normally the first member after the requester serves them, but that path may be dead. The predecessor's path
     * carries the token. The two take turns, because the predecessor may lack the messages too.
     */
    boolean leavesRequestsToPredecessor(final OrfToken token) {
        return ring.offers(ProtocolExtension.FAST_RETRANSMIT)
                && visits / (RETRANSMIT_VISITS / 2) % 2 == 1
                && token.aruAddr != ring.successor();
    }

    /**
     * Returns the token hold time in milliseconds. While a member lacks a message, the hold is a fraction of the time
     * for which it has been missing. The message is then retransmitted soon after the network recovers, without
     * exhausting the {@code fail_recv_const} visits first. A switch can drop IP multicasts for a long time while the token
     * passes, so that transport keeps C corosync's holds, and uses up the visits no sooner.
     */
    int holdMs(final OrfToken token, final long nowNs) {
        final int hold = ring.parameters().hold();
        final boolean isMixedRecovery = ring.state() != RingState.OPERATIONAL && ring.hasCMember();
        return token.aruAddr == 0 || isMixedRecovery || ring.network.usesIpMulticast()
                ? hold
                : Math.clamp((nowNs - sinceNs) / (RETRANSMIT_VISITS * 1_000_000), 1, hold);
    }
}
