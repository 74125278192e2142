package org.gatun.engine.totem.srp.ordering;

import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.state.RoundTripEstimator;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * Limits the bytes that this node multicasts in one burst: the congestion window. Totem's own limit counts messages of
 * one Ethernet packet, but knet frames are up to 43 times larger. The window reacts to both delay and loss.
 *
 * <ul>
 *   <li><b>Delay.</b> Each visit scales the window by the ratio of a target to the last rotation time, but at most by a
 *       factor of two. The target is a multiple of the minimum rotation time. To keep that minimum current under load,
 *       all bulk senders leave the same rotations nearly empty, like ProbeRTT in BBR.
 *   <li><b>Loss.</b> A full switch queue drops the end of a burst, and often the token behind it. The window therefore
 *       halves when a run of messages is lost, or messages and the token. Random loss seldom does either, and only slows
 *       the growth. After an overflow, the window stays at the last size that passed for a while, like the plateau
 *       of CUBIC (RFC 9438).
 *   <li><b>Pacing</b> (RFC 9002, 7.7). On a plateau, one burst per visit would leave the link idle until the token
 *       returns, so a visit may have several. The token follows the data through the queue, so the time by which a
 *       visit lengthens the rotation gives the rate at which the queue drains.
 *   <li><b>Reservations.</b> A writer waits only for a quorum, so it can outrun a slow member, and a parked token has no
 *       empty rotations to compare with. The target is therefore absolute: the token must follow the first reserved frame
 *       within a fixed share of its timeout, or the window shrinks in proportion.
 *   <li><b>Stalls.</b> A token that a C member loses is late by a fixed timer, whatever was sent. Such a ring loses
 *       time per rotation, so after a stall the window ignores plateaus, doubles despite losses, and has a longer
 *       target.
 * </ul>
 *
 * Confined to the ring thread; does not allocate.
 */
final class CongestionController {
    /** Returned by {@link #pacingDelayNs} if the visit must end. */
    static final long END_OF_VISIT = -1;

    /** The Ethernet MTU, which {@code totem.max_messages} assumes. That many packets are the minimum window. */
    private static final int PACKET = 1500;
    /** A rotation begins at a different time for each node, so it takes two until each has timed an empty one. */
    private static final int PROBE_ROTATIONS = 2;
    /** The target while other nodes have a backlog: data may delay them by as much as the path does. */
    private static final int STRETCH = 2;
    /** The target of a sole sender, whose link is idle for one minimum rotation per visit: 6 % of the time. */
    private static final int STRETCH_ALONE = 16;
    /** The growth per visit after a recent loss. A plateau is thus within an eighth of the queue's size. */
    private static final double CAUTIOUS_GAIN = 9 / 8.0;
    /** Ends eight visits before its loss leaves {@link #losses}: the window doubles only if 2.5 plateaus have passed. */
    private static final int PLATEAU_VISITS = Long.SIZE - 8;
    /** Random loss of 5 % starts a run of this length at one message in 160,000. */
    static final int TAIL_DROP_RUN = 4;

    /**
     * The target for reserved frames is {@code token_retransmit} divided by this, about a thirtieth of the token timeout. The
     * window can double twice before a token shows the queue, which then stays within the supported eighth.
     */
    private static final int RESERVED_TARGET_DIVISOR = 8;

    /** The time that a byte takes at 10 Mbit/s, the slowest supported port. */
    private static final int SLOWEST_NS_PER_BYTE = 800;

    private final int frameLength;
    private final RoundTripEstimator rotations;
    /** Whether the ring has a C member. */
    private boolean isMixed;
    /** The time in which a C member retransmits a lost token. */
    private long stallNs;

    private int window;
    /** One bit for each of the last visits with new messages, the latest lowest. It is set if a message was lost. */
    private long losses;
    /** Losses up to this seq cause no further reduction, as in the recovery period of RFC 9002, 7.3.2. */
    private int recoverySeq;
    /** The maximum window for the next {@link #plateauVisits} visits with new messages. */
    private int plateauBytes;

    private int plateauVisits;
    /** The longest burst of the last run of loss-free visits. An overflow clears it, as does a hold in a Gatun ring. */
    private int passedBytes;
    /** The time in which the queue forwards one byte, or infinity if that is unknown. */
    private double nsPerByte = Double.POSITIVE_INFINITY;
    /** Like {@link #losses}, for rotations in which the token waited for the timer of a C member. */
    private long stalls;

    // The current visit.
    private long visitNs;
    private int sentBytes;
    /** The limit of {@link #sentBytes}, or 0 during a probe. */
    private int allowedBytes;

    private boolean hasSentReserved;
    private long firstReservedNs;
    /** Whether the window has refused a frame. */
    private boolean isLimited;

    /** Creates a controller for frames of at most {@code frameLength} bytes. */
    CongestionController(final int frameLength, final RoundTripEstimator rotations) {
        this.frameLength = frameLength;
        this.rotations = rotations;
    }

    /**
     * Forgets what is known about the paths to the members.
     *
     * @param tokenRetransmitMs {@code totem.token_retransmit}
     * @param seq the seq before the new ring's first message
     */
    void beginRing(final boolean hasCMember, final int tokenRetransmitMs, final int seq, final long nowNs) {
        isMixed = hasCMember;
        stallNs = tokenRetransmitMs * 1_000_000L;
        stalls = 0;
        visitNs = nowNs;
        sentBytes = 0;
        rotations.resetMin();
        recoverySeq = seq;
        plateauVisits = 0;
        passedBytes = 0;
        nsPerByte = Double.POSITIVE_INFINITY;
    }

    /**
     * Learns from an arriving token what became of the last visit's new messages. Call it before {@link #beginVisit},
     * unless there were none or a gap would not mean a loss.
     *
     * @param lastSeq the seq of the last of those messages
     * @param wasTokenLost whether the token had to be retransmitted
     */
    void onFeedback(final OrfToken token, final int lastSeq, final boolean wasTokenLost) {
        final boolean lost = SequenceNumbers.less(token.aru, lastSeq);
        final boolean overflowed = lost && (wasTokenLost || showsTailDrop(token));
        if (!lost) {
            // A paced visit has passed only bursts of one window.
            final int burstBytes = losses == 0 ? sentBytes : Math.min(sentBytes, window);
            passedBytes = (losses & 1) == 0 ? Math.max(passedBytes, burstBytes) : burstBytes;
        }
        losses = losses << 1 | (lost ? 1 : 0);
        stalls <<= 1;
        plateauVisits = Math.max(0, plateauVisits - 1);
        if (!lost || overflowed) {
            recoverySeq = token.seq;
        }
        if (lost || wasTokenLost) {
            nsPerByte = Double.POSITIVE_INFINITY;
            sentBytes = 0;
        }
        if (overflowed) {
            // An overflow on a plateau shows that its size is wrong, or that the loss is random.
            plateauVisits = plateauVisits == 0 && isLimited && passedBytes > 0 ? PLATEAU_VISITS : 0;
            plateauBytes = passedBytes;
            window /= 2;
            isLimited = false;
            passedBytes = 0;
        }
    }

    /**
     * Returns whether the first messages after {@link #recoverySeq} have arrived, and the token requests a run of later
     * ones. A member that misses all of them has an outage, which smaller visits would not end.
     */
    private boolean showsTailDrop(final OrfToken token) {
        int run = 0;
        for (int i = 0; i < token.entries && run < TAIL_DROP_RUN; i++) {
            run = i > 0 && token.entrySeq[i] == token.entrySeq[i - 1] + 1 ? run + 1 : 1;
        }
        return run == TAIL_DROP_RUN && SequenceNumbers.less(recoverySeq, token.aru);
    }

    /**
     * Adapts the window to the last rotation, and grants it to a new visit.
     *
     * @param maxMessages {@code totem.max_messages}
     * @param receiveBufferBytes the bytes that other nodes can safely buffer
     * @param rotation the rotation count, which is the same on all nodes
     * @param othersHaveBacklog whether other nodes had a backlog at their last visits
     * @param mayHaveBeenHeld whether the token may have been held since the last visit
     * @param wasDelayed whether the token has been held, also during the last visit, or retransmitted
     */
    void beginVisit(
            final int maxMessages,
            final int receiveBufferBytes,
            final int rotation,
            final boolean othersHaveBacklog,
            final boolean mayHaveBeenHeld,
            final boolean wasDelayed,
            final long nowNs) {
        final long elapsedNs = Math.max(1, nowNs - visitNs);
        final long minNs = rotations.minNs();
        if (sentBytes > window / 2 && elapsedNs > minNs) {
            // Pauses, holds and other senders only make a sample too slow, so the fastest one counts, as in BBR.
            nsPerByte = Math.min(nsPerByte, (double) (elapsedNs - minNs) / sentBytes);
        }
        stalls |= isMixed && !mayHaveBeenHeld && elapsedNs >= stallNs ? 1 : 0;
        final long stallShareNs = stalls == 0 ? 0 : stallNs / Long.SIZE;
        final double targetNs = minNs * (othersHaveBacklog ? STRETCH : STRETCH_ALONE) + stallShareNs;
        final double maxGain = !isLimited ? 1 : losses != 0 && stalls == 0 ? CAUTIOUS_GAIN : 2;
        // A hold is no queueing delay, so an idle ring keeps the window that has passed (RFC 7661).
        final double minGain = mayHaveBeenHeld || wasDelayed ? 1 : 0.5;
        final int scaled =
                (int) Math.min(reservedLimit(nowNs), window * Math.clamp(targetNs / elapsedNs, minGain, maxGain));
        hasSentReserved = false;
        final long ceiling = plateauVisits > 0 && stalls == 0 ? plateauBytes : (long) maxMessages * FramePool.FRAME_MAX;
        window = (int) Math.max((long) maxMessages * PACKET, Math.min(scaled, Math.min(receiveBufferBytes, ceiling)));
        // A sender that stays far below the minimum window adds little to a rotation, and a probe would only delay it.
        final boolean wasProbing = allowedBytes == 0;
        final boolean isLoaded = wasProbing || sentBytes > maxMessages * PACKET / 2;
        final boolean probes = isLoaded
                && !mayHaveBeenHeld
                && Integer.remainderUnsigned(rotation, RoundTripEstimator.MIN_EPOCH) < PROBE_ROTATIONS;
        allowedBytes = probes ? 0 : window;
        passedBytes = mayHaveBeenHeld && !isMixed ? 0 : passedBytes;
        visitNs = nowNs;
        sentBytes = 0;
        isLimited = false;
    }

    /**
     * Returns the largest window after reserved frames. A port may slow down at any time, so the slowest one must also pass
     * the window within half of {@code token_retransmit}.
     */
    private double reservedLimit(final long nowNs) {
        final double gain = (double) stallNs / RESERVED_TARGET_DIVISOR / Math.max(1, nowNs - firstReservedNs);
        return hasSentReserved ? Math.min(window * gain, stallNs / 2.0 / SLOWEST_NS_PER_BYTE) : Double.MAX_VALUE;
    }

    /**
     * Charges a new frame to the last visit. The first frame may exceed the window. A probe allows one packet.
     *
     * @return false if the frame must wait
     */
    boolean tryConsume(final int length) {
        final boolean fits =
                allowedBytes == 0 ? sentBytes + length <= PACKET : sentBytes == 0 || sentBytes + length <= allowedBytes;
        sentBytes += fits ? length : 0;
        isLimited |= !fits && allowedBytes > 0;
        return fits;
    }

    /**
     * Returns how many of the allowed messages may be retransmissions. They go first, so a member that receives none of
     * them would otherwise stall all the others.
     *
     * @param queued the number of new packets that this visit could send
     */
    int retransmitLimit(final int allowed, final int queued) {
        return !isMixed && queued > 0 && allowed > 1 ? allowed - 1 : allowed;
    }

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
    boolean tryRetransmit(final int length, final boolean isLightSender, final boolean isStalledAndHeld) {
        if (!isMixed && isLightSender && sentBytes >= window / 2) {
            return false;
        }
        if (sentBytes + length > window) {
            return tryConsume(length) || (isMixed && isStalledAndHeld);
        }
        sentBytes += length;
        return true;
    }

    /** Returns the nanoseconds after which the visit may continue with {@link #beginBurst}, or {@link #END_OF_VISIT}. */
    long pacingDelayNs(final long maxVisitNs, final long nowNs) {
        if (!isLimited || plateauVisits == 0 || isMixed) {
            return END_OF_VISIT;
        }
        // A burst of half a window is due when a quarter is left in the queue, so the rate may err by as much either
        // way. It must have drained within half of a sole sender's target.
        final long elapsedNs = nowNs - visitNs;
        final long dueNs = Math.max(elapsedNs, (long) (nsPerByte * (sentBytes - window / 4)));
        final long limitNs = Math.min(maxVisitNs, STRETCH_ALONE / 2 * rotations.minNs());
        return dueNs + nsPerByte * window / 2 <= limitNs ? dueNs - elapsedNs : END_OF_VISIT;
    }

    /** Adds a paced burst to the visit. */
    void beginBurst() {
        allowedBytes = Math.max(allowedBytes, sentBytes) + window / 2;
        isLimited = false;
    }

    /** Returns the bytes that may be sent from one visit to the next. */
    int window() {
        return window;
    }

    /** Records that a frame has been sent with a reserved number. */
    void onReserved(final long nowNs) {
        firstReservedNs = hasSentReserved ? firstReservedNs : nowNs;
        hasSentReserved = true;
    }

    /** Returns whether a member has missed a message of a recent visit. */
    boolean hasRecentLoss() {
        return losses != 0;
    }

    /**
     * Returns whether a frame of this many bytes is likely to reach every member without losing a datagram. A ring of
     * Gatun nodes needs long frames only for bulk data. C corosync gains more from them, so a mixed ring uses any length
     * that has passed.
     */
    boolean passes(final int length) {
        return losses == 0 && passedBytes >= (isMixed ? Math.min(length, frameLength) : frameLength);
    }
}
