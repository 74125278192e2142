package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.srp.state.TokenState;
import org.gatun.engine.totem.srp.wire.OrfToken;

/** What a node does with the token at the end of a visit. The first constant whose condition holds applies. */
enum VisitEnd {
    /** No member is busy or lacks a message, so the representative keeps the token and reserves numbers. */
    PARK(TokenState.HELD_IDLE),
    /** The ring is idle by C corosync's rules, and the token has no news for the next members. */
    HOLD_IDLE(TokenState.HELD_IDLE),
    /** The ring is idle, but the token carries requests, a count of messages or the end of a recovery. */
    HOLD(TokenState.HELD),
    /** A C member misses a message, and must not use up its {@code fail_recv_const} visits before the token timeout. */
    DELAY(TokenState.HELD),
    /** A sole sender that the token numbers keeps it for another burst, unless a member requests a retransmission. */
    PACE(TokenState.PACING),
    /** The token goes to the successor. */
    PASS(TokenState.PASSED);

    final TokenState state;

    VisitEnd(final TokenState state) {
        this.state = state;
    }

    /**
     * Decides how a visit ends. This is a pure function.
     *
     * @param token the token with the changes of this visit
     * @param mayPark whether this node is the representative, and no member needs the token
     * @param mayHold whether this node is the representative, and the ring has been idle for long enough
     * @param installs whether this visit ends a recovery
     * @param delayMs the delay that protects a C member, or 0
     * @param burstNs the time until the next burst of this visit, or a negative value if there is none
     */
    static VisitEnd of(
            final OrfToken token,
            final boolean mayPark,
            final boolean mayHold,
            final boolean installs,
            final int delayMs,
            final long burstNs) {
        if (mayPark && token.aru == token.seq && token.entries == 0) {
            return PARK;
        }
        if (mayHold) {
            return token.entries == 0 && token.fcc == 0 && !installs ? HOLD_IDLE : HOLD;
        }
        if (delayMs > 0) {
            return DELAY;
        }
        return burstNs >= 0 && !token.parked && token.entries == 0 ? PACE : PASS;
    }
}
