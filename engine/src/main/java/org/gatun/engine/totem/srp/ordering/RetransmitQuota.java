package org.gatun.engine.totem.srp.ordering;

/**
 * The share of a token visit that retransmissions may use. They are sent before new messages, so without a quota a
 * member that receives none of them would stall all the others.
 */
enum RetransmitQuota {
    /** All messages but one, and half of the bytes: a sender of a few messages is not delayed by a lagging member. */
    HALF,
    /** All messages but one, and all bytes: a bulk sender slows down to the rate of a lagging member. */
    MOST,
    /** All messages and all bytes. */
    ALL,
    /**
     * All messages, regardless of their bytes, as in C corosync. A mixed ring has no segmented retransmission, and one
     * long frame per token hold would be 17 times slower than a C ring.
     */
    UNLIMITED;

    /**
     * Selects the quota of a visit.
     *
     * @param hasCMember whether the ring has a C member
     * @param stalledAndHeld whether retransmissions have not advanced the aru, and the token is held between visits
     * @param queued the number of new packets that this visit could send
     * @param maxMessages {@code totem.max_messages}
     */
    static RetransmitQuota of(
            final boolean hasCMember, final boolean stalledAndHeld, final int queued, final int maxMessages) {
        if (hasCMember) {
            return stalledAndHeld ? UNLIMITED : ALL;
        }
        return queued == 0 ? ALL : queued <= maxMessages ? HALF : MOST;
    }

    /** Returns how many of the messages that flow control allows may be retransmissions. */
    int messages(final int allowed) {
        return (this == HALF || this == MOST) && allowed > 1 ? allowed - 1 : allowed;
    }
}
