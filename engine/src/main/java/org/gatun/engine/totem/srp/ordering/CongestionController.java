package org.gatun.engine.totem.srp.ordering;

import org.gatun.engine.totem.srp.wire.OrfToken;

/**
 * Limits the bytes that this node multicasts in one burst: the congestion window. Totem's own limit counts messages of
 * one Ethernet packet, but knet frames are up to 43 times larger. Confined to the ring thread; must not allocate.
 */
interface CongestionController {
    /** Returned by {@link #pacingDelayNs} if the visit must end. */
    long END_OF_VISIT = -1;

    /**
     * Forgets what is known about the paths to the members.
     *
     * @param tokenRetransmitMs {@code totem.token_retransmit}
     * @param seq the seq before the new ring's first message
     */
    void beginRing(final boolean hasCMember, final int tokenRetransmitMs, final int seq, final long nowNs);

    /**
     * Learns from an arriving token what became of the last visit's new messages. Call it before {@link #beginVisit},
     * unless there were none or a gap would not mean a loss.
     *
     * @param lastSeq the seq of the last of those messages
     * @param wasTokenLost whether the token had to be retransmitted
     */
    void onFeedback(final OrfToken token, final int lastSeq, final boolean wasTokenLost);

    /**
     * Adapts the window to the last rotation, and grants it to a new visit.
     *
     * @param maxMessages {@code totem.max_messages}
     * @param receiveBufferBytes the bytes that other nodes can safely buffer
     * @param rotation the rotation count, which is the same on all nodes
     * @param othersHaveBacklog whether other nodes had a backlog at their last visits
     * @param mayHaveBeenHeld whether the token may have been held since the last visit
     */
    void beginVisit(
            final int maxMessages,
            final int receiveBufferBytes,
            final int rotation,
            final boolean othersHaveBacklog,
            final boolean mayHaveBeenHeld,
            final long nowNs);

    /**
     * Charges a new frame to the last visit. The first frame may exceed the window. A probe allows one packet.
     *
     * @return false if the frame must wait
     */
    boolean tryConsume(final int length);

    /**
     * Returns how many of the allowed messages may be retransmissions. They go first, so a member that receives none of
     * them would otherwise stall all the others.
     *
     * @param queued the number of new packets that this visit could send
     */
    int retransmitLimit(final int allowed, final int queued);

    /**
     * Charges a retransmission to the last visit, even during a probe: unserved requests make the token long, and the
     * loss of long packets may be their cause.
     *
     * @param isLightSender whether the queued packets fit one visit, and so get half of the window. A bulk sender slows
     *     down to the rate of a lagging member instead.
     * @param isStalledAndHeld whether the aru does not advance, and the token is held between visits. A mixed ring has
     *     no segments, and one long frame per hold would be 17 times slower than a C ring.
     * @return false if the frame must wait
     */
    boolean tryRetransmit(final int length, final boolean isLightSender, final boolean isStalledAndHeld);

    /** Returns the nanoseconds after which the visit may continue with {@link #beginBurst}, or {@link #END_OF_VISIT}. */
    long pacingDelayNs(final long maxVisitNs, final long nowNs);

    /** Adds a paced burst to the visit. */
    void beginBurst();

    /** Returns whether a member has missed a message of a recent visit. */
    boolean hasRecentLoss();

    /**
     * Returns whether a frame of this many bytes is likely to reach every member without losing a datagram. A ring of
     * Gatun nodes needs long frames only for bulk data. C corosync gains more from them, so a mixed ring uses any length
     * that has passed.
     */
    boolean passes(final int length);
}
