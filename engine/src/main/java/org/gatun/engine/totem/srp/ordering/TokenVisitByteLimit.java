package org.gatun.engine.totem.srp.ordering;

/**
 * An adaptive limit on the bytes that this node multicasts per token visit, in addition to the protocol's limit in
 * messages. That limit was designed for frames of one Ethernet packet. knet frames are up to 43 times larger, and a
 * full quota of them per visit makes every node wait a quarter of a second for the token.
 *
 * <p>The budget starts at the message limit times one Ethernet packet, and always allows one frame. It grows while a
 * rotation takes less than twice as long as an empty one, which keeps frames in flight on high-latency links. A sole
 * sender may stretch the rotation further, because the others can decrypt frames while it encrypts the next. The empty
 * rotation time is measured in periodic rotations, identified by the token sequence number, in which no Gatun node
 * sends more than one new packet.
 *
 * <p>A switch queue that overflows drops the end of a burst, and often the token behind it. The budget therefore
 * shrinks when a run of messages is lost, or messages and the token in one rotation. Random loss seldom does either. It
 * grows slowly after any loss. If smaller visits had just passed, it stays below the size that failed for a measurement
 * period, like the plateau of CUBIC (RFC 9438). The budget then limits a burst, and a sole sender may add further bursts
 * ({@link BurstPacer}).
 *
 * <p>A token that a C member loses is late by a fixed timer, whatever was sent. Such a ring loses time per rotation, so
 * small visits would only lower its throughput. For a measurement period after such a stall, the budget doubles again
 * after each reduction.
 *
 * <p>Does not allocate. Not thread-safe.
 */
final class TokenVisitByteLimit {
    /** The packet size, in bytes, that {@code totem.max_messages} and {@code totem.window_size} assume. */
    private static final int PACKET = 1500;
    /**
     * Length of the measurement period in rotations. The first two are kept empty, so that one complete empty rotation
     * can be timed.
     */
    private static final int ROTATIONS = 64;

    private static final int EMPTY = 2;
    /** The maximum ratio of a loaded to an empty rotation time while other nodes have a backlog. */
    private static final int STRETCH = 2;

    /** The maximum ratio of a loaded to an empty rotation time while no other node has a backlog. */
    private static final int STRETCH_ALONE = 16;

    /** After a loss, the budget grows by this fraction of itself per rotation instead of doubling. */
    private static final int GROWTH_AFTER_LOSS = 8;

    /** A loss indicates the size of a queue only if it follows this many visits without loss. */
    private static final int CLEAN_VISITS = 2;

    private final int frameLength;
    private final BurstPacer pacer = new BurstPacer();
    /** The bytes of the visit that began the current series of losses, or 0 if that indicates no queue size. */
    private int overflowBytes;
    /** The limit of the budget for the next {@link #plateauVisits} visits with messages; 0 once far exceeded. */
    private int plateauBytes;

    private int plateauVisits;
    /** The number of further visits with messages for which the last loss counts as recent. */
    private int visitsAfterLoss;

    /** The bytes of the longest visit since the last recent loss and, in a ring of Gatun nodes, the last token hold. */
    private int passedBytes;

    /** Whether the ring has a C member. */
    private boolean hasCMember;
    /** The time in which a C member retransmits a lost token, in nanoseconds. */
    private long stallNs;
    /** The number of further visits with messages for which the last stall counts as recent. */
    private int visitsAfterStall;

    private int bytes;
    /** The bytes of the first burst of the visit. */
    private int consumed;

    private boolean isFurtherBurst;
    private int left;
    private boolean first;
    private boolean exhausted;
    private long visitedNs;
    private long emptyNs;
    private long emptyBeforeNs;

    /**
     * Creates a budget.
     *
     * @param frameLength the maximum frame size in bytes
     */
    TokenVisitByteLimit(final int frameLength) {
        this.frameLength = frameLength;
    }

    /**
     * Computes the budget for a new token visit.
     *
     * @param maxMessages {@code totem.max_messages}
     * @param receiveBufferBytes the bytes that other nodes can safely buffer
     * @param rotation the rotation count, which is the same on all nodes
     * @param othersHaveBacklog whether other nodes had a backlog at their last visits
     * @param mayHaveBeenHeld whether the token may have been held since the last visit, which makes the elapsed time
     *     meaningless
     */
    void begin(
            final int maxMessages,
            final int receiveBufferBytes,
            final int rotation,
            final boolean othersHaveBacklog,
            final boolean mayHaveBeenHeld,
            final long nowNs) {
        final int minBytes = maxMessages * PACKET;
        final int phase = Integer.remainderUnsigned(rotation, ROTATIONS);
        final long elapsedNs = nowNs - visitedNs;
        visitedNs = nowNs;
        final boolean wasBulk = (exhausted || isFurtherBurst) && !othersHaveBacklog && !mayHaveBeenHeld;
        pacer.begin(wasBulk && consumed > PACKET ? elapsedNs - emptyNs : 0, nowNs);
        isFurtherBurst = false;
        if (hasCMember && !mayHaveBeenHeld && elapsedNs >= stallNs) {
            visitsAfterStall = ROTATIONS;
        }
        if (mayHaveBeenHeld || bytes < minBytes) {
            bytes = minBytes;
        } else if (phase == EMPTY - 1) {
            // Use the shorter of the last two samples, because one may include a pause.
            emptyNs = emptyBeforeNs == 0 ? elapsedNs : Math.min(elapsedNs, emptyBeforeNs);
            emptyBeforeNs = elapsedNs;
        } else if (phase > EMPTY && elapsedNs > (othersHaveBacklog ? STRETCH : STRETCH_ALONE) * emptyNs) {
            bytes = Math.max(minBytes, bytes / 2);
        } else if (phase > EMPTY && exhausted) {
            final boolean isCautious = visitsAfterStall == 0 && (hasRecentLoss() || plateauBytes > 0);
            final long grown = (long) bytes + (isCautious ? bytes / GROWTH_AFTER_LOSS : bytes);
            final long maxBytes = isCautious && plateauVisits > 0 ? plateauBytes : (long) maxMessages * frameLength;
            bytes = (int) Math.max(minBytes, Math.min(grown, Math.min(receiveBufferBytes, maxBytes)));
        }
        first = mayHaveBeenHeld || phase >= EMPTY;
        left = first ? bytes : PACKET;
        consumed = 0;
        passedBytes = mayHaveBeenHeld && !hasCMember ? 0 : passedBytes;
        exhausted = false;
    }

    /**
     * Records the outcome of the last visit with messages. Call it before {@link #begin}.
     *
     * @param lost whether a member lacked a message when the token reached it
     * @param overflowed whether the token or a run of messages was lost
     */
    void onFeedback(final boolean lost, final boolean overflowed) {
        final int cleanVisits = ROTATIONS - visitsAfterLoss;
        if (lost && cleanVisits > 0) {
            overflowBytes = cleanVisits >= CLEAN_VISITS ? consumed : 0;
        }
        plateauVisits = Math.max(0, plateauVisits - 1);
        visitsAfterStall = Math.max(0, visitsAfterStall - 1);
        visitsAfterLoss = lost ? ROTATIONS : Math.max(0, visitsAfterLoss - 1);
        passedBytes = hasRecentLoss() ? 0 : Math.max(passedBytes, consumed);
        if (!lost && plateauVisits == 0 && consumed / 2 > plateauBytes) {
            plateauBytes = 0;
        }
        if (lost || overflowed) {
            pacer.reset();
        }
        if (lost && overflowed) {
            bytes /= 2;
            exhausted = false;
            // A visit that was not limited by the budget says nothing about a queue.
            if (overflowBytes > bytes / 2) {
                plateauBytes = overflowBytes - overflowBytes / GROWTH_AFTER_LOSS;
                plateauVisits = ROTATIONS;
            }
            overflowBytes = 0;
        }
    }

    /**
     * Forgets what is known about the queues on the way to the members.
     *
     * @param hasCMember whether the new ring is a mixed one
     * @param tokenRetransmitMs {@code totem.token_retransmit}
     */
    void beginRing(final boolean hasCMember, final int tokenRetransmitMs, final long nowNs) {
        this.hasCMember = hasCMember;
        stallNs = tokenRetransmitMs * 1_000_000L;
        visitedNs = nowNs;
        visitsAfterStall = 0;
        passedBytes = 0;
        overflowBytes = 0;
        plateauBytes = 0;
        plateauVisits = 0;
        pacer.reset();
    }

    /**
     * Returns the nanoseconds after which this visit may continue with {@link #beginBurst}, or
     * {@link BurstPacer#END_OF_VISIT}. A visit continues only if a queue has limited its last burst. It may stretch the
     * rotation half as far as a sole sender's budget may.
     */
    long pacingDelayNs(final long maxVisitNs, final long nowNs) {
        return exhausted && plateauBytes > 0 && consumed > PACKET && !hasCMember
                ? pacer.delayNs(bytes, Math.min(maxVisitNs, STRETCH_ALONE / 2 * emptyNs), nowNs)
                : BurstPacer.END_OF_VISIT;
    }

    /** Adds a paced burst to the visit. */
    void beginBurst() {
        isFurtherBurst = true;
        left = BurstPacer.burstBytes(bytes);
        first = true;
        exhausted = false;
    }

    /** Returns whether the parts of a split packet may be sent in one burst, even if that exceeds the budget. */
    boolean allowsWholePacket() {
        return !hasRecentLoss() && !isFurtherBurst;
    }

    /** Returns whether a member has missed a message during the last measurement period of visits with messages. */
    boolean hasRecentLoss() {
        return visitsAfterLoss > 0;
    }

    /**
     * Returns whether a frame of this many bytes is likely to reach every member without losing a datagram. A ring of
     * Gatun nodes needs long frames only for bulk data. C corosync gains more from them, so a mixed ring uses any length
     * that has passed.
     */
    boolean passes(final int length) {
        return passedBytes >= (hasCMember ? Math.min(length, frameLength) : frameLength);
    }

    /**
     * Like {@link #tryConsume}, but within a quota, and also in an empty rotation. Unserved requests make the token long,
     * and the loss of long packets may be their cause.
     */
    boolean tryRetransmit(final int length, final RetransmitQuota quota) {
        if (quota == RetransmitQuota.HALF && consumed >= bytes / 2) {
            return false;
        }
        first |= length <= bytes - consumed;
        return tryConsume(length) || quota == RetransmitQuota.UNLIMITED;
    }

    /**
     * Charges a frame to the budget.
     *
     * @return false if the frame does not fit into this visit
     */
    boolean tryConsume(final int length) {
        if (length > left && !first) {
            exhausted = true;
            return false;
        }
        first = false;
        left -= length;
        consumed += isFurtherBurst ? 0 : length;
        pacer.onSent(length);
        return true;
    }
}
