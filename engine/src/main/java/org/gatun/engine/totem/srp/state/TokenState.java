package org.gatun.engine.totem.srp.state;

/**
 * What this node is doing with the last token that it accepted. {@link LastToken} enforces the transitions.
 *
 * <pre>
 *  from        to          cause
 *  any         VISITING    a new ORF or commit token is accepted or originated
 *  VISITING    PASSED      the visit ends
 *  VISITING    DETOURED    the visit ends with a loan, or the visit was a loan
 *  VISITING    LINGERING   the visit sent messages, and a local client is likely to send more
 *  VISITING    PACING      a sole sender has filled a switch queue, and has more to send
 *  VISITING    HELD        token hold, with content that the next members must see
 *  VISITING    HELD_IDLE   token hold, without such content
 *  VISITING    NONE        failed to receive, or the ring was lost before the visit could continue
 *  LINGERING   VISITING    the linger ends, and the visit continues
 *  LINGERING   PASSED      hold cancel; retransmit timer
 *  PACING      VISITING    the next burst is due, and the visit continues
 *  PACING      PASSED      hold cancel; retransmit timer
 *  HELD        PASSED      hold cancel; hold or retransmit timer
 *  HELD_IDLE   PASSED      hold cancel without hand-off; hold or retransmit timer
 *  HELD_IDLE   HANDED_OFF  hold cancel from another member
 *  HELD_IDLE   RESUMING    this node has something to send
 *  RESUMING    VISITING    the next duty cycle continues the visit
 *  RESUMING    PASSED      as from HELD_IDLE
 *  RESUMING    HANDED_OFF  as from HELD_IDLE
 *  PASSED      PASSED      retransmission
 *  HANDED_OFF  HANDED_OFF  retransmission; relay timer
 *  DETOURED    DETOURED    retransmission; relay timer
 * </pre>
 *
 * A token that has been sent never changes its destination: there is no transition between {@link #PASSED},
 * {@link #HANDED_OFF} and {@link #DETOURED}. Both destinations would accept it, and the ring would have two tokens.
 */
public enum TokenState {
    /** There is no token to send. */
    NONE,
    /** The token is being processed. This state does not outlast the call that processes it. */
    VISITING,
    /** The token waits briefly for a local client's next message. */
    LINGERING,
    /** The token waits for the next burst of its visit. */
    PACING,
    /** The token is held, and must go to the successor. */
    HELD,
    /** The token is held and carries nothing for other members, so the visit may continue or members be skipped. */
    HELD_IDLE,
    /** The idle token is held, as in {@link #HELD_IDLE}, and this node is about to use it to send. */
    RESUMING,
    /** The token was sent to the successor. */
    PASSED,
    /** The token was sent directly to the member that requested it. */
    HANDED_OFF,
    /** The token was lent to another member, or was borrowed and sent on to the lender's successor. */
    DETOURED;

    /** Returns whether the token may go from this state to {@code next}. */
    public boolean leadsTo(final TokenState next) {
        return switch (next) {
            case VISITING -> true;
            case NONE, LINGERING, PACING, HELD, HELD_IDLE -> this == VISITING;
            case RESUMING -> this == HELD_IDLE;
            case PASSED -> this != NONE && !isSentDirectly();
            case HANDED_OFF -> isHeldIdle() || this == HANDED_OFF;
            case DETOURED -> this == VISITING || this == DETOURED;
        };
    }

    /** Returns whether the token has been sent to any member. */
    public boolean isSent() {
        return this == PASSED || isSentDirectly();
    }

    /** Returns whether the token was sent to a member other than the successor, by a path that may be dead. */
    public boolean isSentDirectly() {
        return this == HANDED_OFF || this == DETOURED;
    }

    /** Returns whether this node holds the token. */
    public boolean isHeld() {
        return this == HELD || isHeldIdle();
    }

    /** Returns whether this node holds a token that may be handed off. */
    public boolean isHeldIdle() {
        return this == HELD_IDLE || this == RESUMING;
    }
}
