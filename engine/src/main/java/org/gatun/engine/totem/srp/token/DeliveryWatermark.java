package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.RingProgress;
import org.gatun.engine.totem.RingProgress.Obstacle;
import org.gatun.engine.totem.srp.ordering.McastSender;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.TokenState;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * Keeps a watermark: the time before which all messages were sent that the ring has provably delivered. It advances only
 * on evidence, so a stall needs no rule of its own to be noticed. It does not affect the protocol.
 *
 * <p>A token has passed every member since its previous visit. What they had queued by then is therefore numbered up to
 * its seq, or counted in its backlog. That time and that number are a <em>checkpoint</em>, which becomes the watermark once
 * all members have the number. The backlog counts packets, which may need several numbers, so only a sender's own
 * watermark is exact for a long queue. Confined to the ring thread; does not allocate at a visit.
 */
public final class DeliveryWatermark {
    /** The checkpoints for one token timeout. Their distance is the resolution of the watermark. */
    private static final int CAPACITY = 32;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final McastSender sender;
    private final long[] timesNs = new long[CAPACITY];
    private final int[] seqs = new int[CAPACITY];
    private int oldest;
    private int size;
    private long watermarkNs;
    private long visitNs;
    private int lastAru;
    private int laggingMember;
    /** The backlog of the last token if that was of a recovery, and otherwise 0. */
    private int unrecovered;

    DeliveryWatermark(final RingContext ring, final ReceiveWindow receiveWindow, final McastSender sender) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.sender = sender;
    }

    /** Starts the watermark. No message is older than the engine. */
    public void start(final long nowNs) {
        watermarkNs = nowNs;
        visitNs = nowNs;
    }

    /** Evaluates an accepted token, before its visit begins. */
    void onToken(final OrfToken token, final long nowNs) {
        // A sender would have cancelled the hold.
        final boolean wasHeld = ring.lastToken.state() == TokenState.HOLD_EXPECTED;
        final long heldNs =
                wasHeld ? Math.min(nowNs - visitNs, ring.parameters().hold() * 1_000_000L) : 0;
        final long timeNs = sender.numberedBefore(visitNs + heldNs);
        visitNs = nowNs;
        laggingMember = token.aru == lastAru ? token.aruAddr : 0;
        lastAru = token.aru;
        unrecovered = ring.state() == RingState.RECOVERY ? Math.max(0, token.backlog) : 0;
        ring.counters.stalls.onToken(nowNs, ring.state() == RingState.OPERATIONAL ? laggingMember : 0);
        if (ring.state() != RingState.OPERATIONAL || !sender.isSynchronised()) {
            size = 0;
            return;
        }
        final int reached = SequenceNumbers.min(receiveWindow.safeEnd(), receiveWindow.highDelivered());
        final int seq = token.seq + Math.max(0, token.backlog);
        if (reached == seq) {
            size = 0;
            watermarkNs = timeNs;
            return;
        }
        for (; size > 0 && SequenceNumbers.lessOrEqual(seqs[oldest], reached); size--) {
            watermarkNs = timesNs[oldest];
            oldest = (oldest + 1) % CAPACITY;
        }
        final long distanceNs = ring.parameters().token() * 1_000_000L / CAPACITY;
        if (size == 0 || (size < CAPACITY && timeNs - timesNs[(oldest + size - 1) % CAPACITY] >= distanceNs)) {
            timesNs[(oldest + size) % CAPACITY] = timeNs;
            seqs[(oldest + size++) % CAPACITY] = seq;
        }
        // A member counts its backlog before it sends, so a later token may give a lower bound.
        for (int i = 0; i < size; i++) {
            seqs[(oldest + i) % CAPACITY] = SequenceNumbers.min(seq, seqs[(oldest + i) % CAPACITY]);
        }
    }

    /** Returns the age of the watermark, and what keeps it from advancing. */
    public RingProgress progress(final long nowNs) {
        final long lagNs = Math.max(0, nowNs - watermarkNs);
        final int recovered = receiveWindow.aru() - ring.firstSeq();
        if (ring.state() == RingState.RECOVERY && (recovered > 0 || unrecovered > 0)) {
            return new RingProgress(lagNs / 1_000_000, Obstacle.RECOVERY, 0, recovered, unrecovered);
        }
        final Obstacle obstacle;
        if (ring.state() != RingState.OPERATIONAL) {
            obstacle = Obstacle.MEMBERSHIP;
        } else if (2 * (nowNs - visitNs) > lagNs) {
            obstacle = Obstacle.TOKEN;
        } else if (laggingMember != 0) {
            obstacle = Obstacle.RETRANSMISSION;
        } else {
            obstacle = sender.isSynchronised() ? Obstacle.BACKLOG : Obstacle.SYNCHRONISATION;
        }
        return new RingProgress(lagNs / 1_000_000, obstacle, obstacle == Obstacle.RETRANSMISSION ? laggingMember : 0);
    }
}
