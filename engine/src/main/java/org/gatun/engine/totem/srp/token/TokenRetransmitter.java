package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.LastToken;
import org.gatun.engine.totem.srp.state.LossRecoveryTimer;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.state.TokenState;

/**
 * Retransmits a token that has not returned: early, after the {@link LossRecoveryTimer}, and every
 * {@code token_retransmit}, as C corosync does. Confined to the ring thread; does not allocate.
 */
public final class TokenRetransmitter {
    private final RingContext ring;
    private final LastToken lastToken;
    private final AruMonitor aru;
    private final MixedRingPacer pacer;

    TokenRetransmitter(final RingContext ring, final AruMonitor aru, final MixedRingPacer pacer) {
        this.ring = ring;
        this.lastToken = ring.lastToken;
        this.aru = aru;
        this.pacer = pacer;
    }

    /**
     * Starts the loss recovery timer if the token has been passed on and no member is expected to hold it.
     *
     * @param delays the count of delays in that token
     */
    void timeRotation(final int delays, final boolean isParked, final long nowNs) {
        if (lastToken.state() == TokenState.PASSED && mayRetransmitEarly()) {
            ring.lossRecovery.startRotation(delays, nowNs);
        } else if (lastToken.state().isPassed() && !isParked) {
            awaitRepair(nowNs);
        }
    }

    /**
     * Starts the timer despite a token hold if a member of a Gatun ring has lacked a message for a whole rotation. Those
     * holds are short, and the ring is waiting.
     */
    void awaitRepair(final long nowNs) {
        if (aru.visits() > 0 && !ring.hasCMember()) {
            ring.lossRecovery.start(nowNs);
        }
    }

    /** Starts the timer for a token that this node needs back. */
    void awaitToken(final long nowNs) {
        if (mayRetransmitEarly()) {
            ring.lossRecovery.start(nowNs);
        }
    }

    /** Starts the timer, and resets its backoff, because a member has requested the token. */
    void onRequest(final long nowNs) {
        if (mayRetransmitEarly()) {
            ring.lossRecovery.restart(nowNs);
        }
    }

    /**
     * With a C member, early retransmissions must not disturb a recovery, or the {@link MixedRingPacer}. They can also end
     * a burst of loss in one direction only, which splits the ring. That must not happen if both sides would be quorate.
     */
    private boolean mayRetransmitEarly() {
        final boolean isSafeInMixedRing = ring.state() == RingState.OPERATIONAL
                && !pacer.mayDelay()
                && !ring.quorumRule().allowsDisjointQuorums();
        return ring.successor() != ring.myId && (!ring.hasCMember() || isSafeInMixedRing);
    }

    /**
     * Retransmits a passed token that is lost, held or just slow.
     *
     * <p>A C representative counts a duplicate as an idle rotation, and would hold the token before the other members
     * expect that. It gets one only after a request, because the message that follows restarts every count.
     *
     * @param isNeeded whether this node waits for the token
     * @return whether to send a hold cancel, which also starts the timers of the members that expected a hold
     */
    boolean onTokenLate(final boolean isNeeded) {
        final boolean requested = lastToken.state() == TokenState.REQUESTED;
        ring.network.onLossSuspected();
        if (!ring.hasCMember() || ring.successor() != ring.rep() || requested) {
            lastToken.retransmitEarly();
        }
        // The request may have missed the representative, whose path from its predecessor carries the token.
        final boolean relaysRequest = requested && !ring.hasCMember() && ring.successor() == ring.rep();
        final boolean waits = isNeeded || relaysRequest;
        lastToken.expectHold(!waits);
        // The representative of a mixed ring does not repeat its own request. Each one would restart the idle count of
        // the C members, and suppress their requests.
        final boolean wouldRepeatOwnRequest = ring.hasCMember() && ring.isRep() && requested;
        return waits && !wouldRepeatOwnRequest;
    }

    public void onRetransmitTimer(final long nowNs) {
        if (ring.state() != RingState.GATHER && ring.tokenTimers.becomesOverdue(nowNs)) {
            ring.network.onTokenOverdue();
        }
        ring.transport.discardPendingSends();
        // The link in use may be dead, or the successor may have removed it, for longer than the token can wait.
        if (ring.offers(ProtocolExtension.FAST_RETRANSMIT)) {
            ring.network.useAllLinks();
        }
        send(nowNs);
        ring.network.useLinkPolicy();
    }

    /** Sends the stored token, and restarts the period of {@code token_retransmit}. */
    void send(final long nowNs) {
        if (ring.state() != RingState.GATHER) {
            lastToken.send();
            ring.timers.arm(RingTimers.TOKEN_RETRANSMIT, ring.parameters().tokenRetransmit(), nowNs);
        }
    }
}
