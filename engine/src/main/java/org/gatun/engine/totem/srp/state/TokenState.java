package org.gatun.engine.totem.srp.state;

/**
 * What this node is doing with the last token that it accepted. {@link LastToken} enforces the transitions.
 *
 * <pre>
 *  from       to         cause
 *  any        VISITING   a new ORF or commit token is accepted or originated
 *  VISITING   PASSED     the visit ends
 *  VISITING   PACING     a sole sender has filled a switch queue, and has more to send
 *  VISITING   HELD       token hold, with content that the next members must see
 *  VISITING   HELD_IDLE  token hold without such content, or the token is parked
 *  VISITING   NONE       failed to receive, or the ring was lost before the visit could continue
 *  PACING     VISITING   the next burst is due, and the visit continues
 *  HELD_IDLE  VISITING   a parked token is needed, or due to rotate
 *  any other  PASSED     hold cancel; hold or retransmit timer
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
    /** The token was sent to the successor. */
    PASSED;

    /** Returns whether the token may go from this state to {@code next}. */
    public boolean leadsTo(final TokenState next) {
        return switch (next) {
            case VISITING -> true;
            case NONE, PACING, HELD, HELD_IDLE -> this == VISITING;
            case PASSED -> this != NONE;
        };
    }

    /** Returns whether this node holds the token. */
    public boolean isHeld() {
        return this == HELD || this == HELD_IDLE;
    }
}
