package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.OrfToken;

/**
 * The last token that this node accepted: its bytes for retransmission, its destination and its {@link TokenState}.
 * Confined to the ring thread; does not allocate.
 */
public final class LastToken {
    private final RingContext ring;
    private final Frame stored;
    private int target;
    private int retransmitAru;
    private TokenState state = TokenState.NONE;

    LastToken(final RingContext ring) {
        this.ring = ring;
        stored = new Frame(ring.options.arena().allocate(CommitToken.LENGTH_MAX, 8));
    }

    public TokenState state() {
        return state;
    }

    /**
     * Changes the state.
     *
     * @throws IllegalStateException if {@link TokenState} has no such transition
     */
    public void enter(final TokenState next) {
        if (!state.leadsTo(next)) {
            throw new IllegalStateException("illegal token state transition: from=" + state + ", to=" + next);
        }
        state = next;
        if (next.isHeld()) {
            OrfToken.countDelay(stored);
        }
    }

    /** Replaces the stored token with one that is addressed to the given member, which may be this node. */
    public void store(final int to, final Frame token, final int tokenLength) {
        enter(TokenState.VISITING);
        token.copyTo(stored, 0, tokenLength);
        stored.setLength(tokenLength);
        target = to;
    }

    /**
     * Stores an ORF token for the successor.
     *
     * @param maxAru the highest aru of a retransmitted copy. C corosync frees messages before it discards a duplicate,
     *     and so takes two copies for the two rotations which prove that all members have a message.
     */
    public void store(final OrfToken token, final int maxAru) {
        store(ring.successor(), token.encoded, token.encode(ring.myId));
        retransmitAru = maxAru;
    }

    /** Decodes the stored token, which must be an ORF token; returns false if it is malformed. */
    public boolean decodeInto(final OrfToken token) {
        return token.decode(stored);
    }

    /**
     * Retransmits a token that is late. If this copy is the one that arrives, it keeps the token from being parked: only a
     * rotating token is timed by every member, so further losses are repaired sooner. A larger ring
     * loses its token more often, and must make more rotations without a loss.
     */
    public void retransmitEarly() {
        if (ring.usesReservations()) {
            OrfToken.setRotations(stored, ring.newMembers().size());
        }
        ring.counters.tokenEarlyRetx++;
        send();
    }

    /** Records whether the representative is expected to hold a token that was passed, unless it has been requested. */
    public void expectHold(final boolean isExpected) {
        if (state == TokenState.PASSED || state == TokenState.HOLD_EXPECTED) {
            enter(isExpected ? TokenState.HOLD_EXPECTED : TokenState.PASSED);
        }
    }

    /** Sends or retransmits the token, after the multicasts that the transport has queued. */
    public void send() {
        if (state == TokenState.NONE) {
            return;
        }
        if (state.isPassed()) {
            OrfToken.countDelay(stored);
            OrfToken.lowerAru(stored, retransmitAru, ring.myId);
        } else if (ring.timers.isArmed(RingTimers.TOKEN_DEFERRAL) && ring.state() == RingState.OPERATIONAL) {
            enter(TokenState.DEFERRED);
            ring.transport.flush();
            return;
        } else {
            enter(state == TokenState.VISITING ? TokenState.PASSED : TokenState.HOLD_EXPECTED);
        }
        if (target == ring.myId) {
            ring.sendToSelf(stored, stored.length());
        } else {
            ring.transport.sendToken(target, stored.segment(), 0, stored.length());
        }
        ring.transport.flush();
    }
}
