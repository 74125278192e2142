package org.gatun.engine.totem.srp.state;

/**
 * What this node knows about the last token that it accepted. {@link LastToken} enforces the transitions.
 *
 * <pre>
 *  from           to             cause
 *  any            VISITING       a new ORF or commit token is accepted or originated
 *  VISITING       PASSED         the visit ends
 *  VISITING       PACING         a sole sender has filled a switch queue, and has more to send
 *  VISITING       HELD           token hold, with content that the next members must see
 *  VISITING       HELD_IDLE      token hold without such content, or the token is parked
 *  VISITING       NONE           failed to receive, or the ring was lost before the visit could continue
 *  PACING         VISITING       the next burst is due, and the visit continues
 *  HELD_IDLE      VISITING       a parked token is needed, or due to rotate
 *  any unsent     DEFERRED       the token is due to be sent while this node loads a key
 *  any unsent     HOLD_EXPECTED  a token that has waited is sent: hold cancel, a timer, or the key is loaded
 *  PASSED         HOLD_EXPECTED  the ring is idle, or the token is late and this node does not wait for it
 *  HOLD_EXPECTED  PASSED         this node sends a hold cancel
 *  any passed     REQUESTED      a hold cancel of any member arrives
 * </pre>
 */
public enum TokenState {
    /** There is no token to send. */
    NONE,
    /** The token is being processed. This state does not outlast the call that processes it. */
    VISITING,
    /** The token waits for the next burst of its visit. */
    PACING,
    /** This node holds the token, and must pass it on unchanged. */
    HELD,
    /** The representative holds a token that carries nothing for other members. If it is parked, the visit may continue. */
    HELD_IDLE,
    /** The token must not leave before this node has loaded a key. */
    DEFERRED,
    /** The token was sent to the successor, and returns without a request. */
    PASSED,
    /** The token was sent, and the representative probably holds it or soon will. */
    HOLD_EXPECTED,
    /** The token was sent, and a member waits for it. That request may be late, so the token may still be held. */
    REQUESTED;

    /** Returns whether the token may go from this state to {@code next}. */
    public boolean leadsTo(final TokenState next) {
        return switch (next) {
            case VISITING -> true;
            case NONE, PACING, HELD, HELD_IDLE -> this == VISITING;
            case DEFERRED -> this != NONE && !isPassed();
            case PASSED -> this == VISITING || this == PASSED || this == HOLD_EXPECTED;
            case HOLD_EXPECTED -> this != NONE && this != VISITING && this != REQUESTED;
            case REQUESTED -> isPassed();
        };
    }

    /** Returns whether this node holds the token. */
    public boolean isHeld() {
        return this == HELD || this == HELD_IDLE;
    }

    /** Returns whether the token has been sent to the successor. */
    public boolean isPassed() {
        return this == PASSED || this == HOLD_EXPECTED || this == REQUESTED;
    }
}
