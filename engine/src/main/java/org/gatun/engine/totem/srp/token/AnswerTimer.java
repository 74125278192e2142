package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.srp.ordering.AcknowledgementTable;
import org.gatun.engine.totem.srp.state.RingContext;

/**
 * Finds the members that acknowledge a message of this node <i>late</i>: after twice the time that a quorum has taken, which is
 * what a request for a number would cost. Distance and loss both cause that. It times one message at once, and needs no timer.
 * Confined to the ring thread; does not allocate.
 */
final class AnswerTimer {
    private enum State {
        STOPPED,
        AWAITING_QUORUM,
        AWAITING_REST
    }

    /** Scheduling may add this much, but no more than the quorum's time again. */
    private static final long SLACK_MAX_NS = 1_000_000;

    private final RingContext ring;
    private final AcknowledgementTable table;
    private State state = State.STOPPED;
    private int seq;
    private long sentNs;
    private long deadlineNs;
    // One bit for each position in the ring, modulo 64.
    private long unanswered;
    private long late;

    AnswerTimer(final RingContext ring, final AcknowledgementTable table) {
        this.ring = ring;
        this.table = table;
    }

    void beginRing() {
        state = State.STOPPED;
        late = 0;
    }

    /** Times a message that requests acknowledgements, unless an earlier one still lacks some. */
    void onSent(final int messageSeq, final long nowNs) {
        if (state == State.STOPPED) {
            state = State.AWAITING_QUORUM;
            seq = messageSeq;
            sentNs = nowNs;
        }
    }

    /** Call after each frame that may have acknowledged the message. */
    void update(final long nowNs) {
        if (state == State.AWAITING_REST && nowNs - deadlineNs > 0) {
            late |= unanswered;
            state = State.STOPPED;
        } else if (state == State.AWAITING_QUORUM && table.isHeldByQuorum(seq, ring.myId)) {
            final long quorumNs = nowNs - sentNs;
            deadlineNs = nowNs + quorumNs + Math.min(quorumNs, SLACK_MAX_NS);
            state = State.AWAITING_REST;
        }
        if (state == State.AWAITING_REST) {
            unanswered = 0;
            for (int member = 0; member < ring.members().size(); member++) {
                final boolean hasAnswered =
                        ring.members().get(member) == ring.myId || table.hasAcknowledged(member, seq);
                unanswered |= hasAnswered ? 0 : 1L << member;
            }
            state = unanswered == 0 ? State.STOPPED : state;
        }
    }

    /** Returns the members that have been late since the last call, in the form of the token's field. */
    long takeLate() {
        final long result = late;
        late = 0;
        return result;
    }
}
