package org.gatun.replica.protocol;

import java.nio.ByteBuffer;
import org.gatun.Member;
import org.gatun.replica.wire.LogPosition;

/**
 * The result of an election, as its coordinator announces it.
 *
 * @param start the position at which the epoch begins. If no epoch begins, the leader's position
 * @param leader the member with the most up-to-date log, from which the others catch up
 */
public record Decision(Outcome outcome, LogPosition start, Member leader) {
    /** The order of the constants is part of the message format. */
    public enum Outcome {
        /** An epoch continues the leader's state. */
        CONTINUE,
        /** An epoch begins a new state from the initial state machines. */
        INITIALIZE,
        /** An epoch begins a new state from the leader's, which may lack committed commands. */
        RECOVER_FROM_SURVIVOR,
        /** An epoch begins a new state from a snapshot that the leader's application has supplied. */
        RECOVER_FROM_SNAPSHOT,
        /** No epoch begins, because an absent voter may have committed commands that the others lack. */
        NO_QUORUM,
        /** No epoch begins, because the replicas that have lost their data may have been the only ones with some. */
        STATE_LOST,
        /** No epoch begins, because the members hold different states, and it is unclear which is the right one. */
        CONFLICT;

        boolean beginsEpoch() {
            return compareTo(NO_QUORUM) < 0;
        }

        boolean beginsState() {
            return beginsEpoch() && this != CONTINUE;
        }
    }

    /** Decodes a decision. Returns {@code null} if it comes from a library version with another message format. */
    static Decision get(final ByteBuffer buffer) {
        final LogPosition start = LogPosition.get(buffer);
        return start == null
                ? null
                : new Decision(
                        Outcome.values()[buffer.get()],
                        start,
                        new Member(buffer.getInt(), buffer.getInt(), buffer.getLong()));
    }

    int length() {
        return start.length() + 1 + 2 * Integer.BYTES + Long.BYTES;
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    ByteBuffer put(final ByteBuffer buffer) {
        return start.put(buffer)
                .put((byte) outcome.ordinal())
                .putInt(leader.nodeId())
                .putInt(leader.pid())
                .putLong(leader.incarnation());
    }

    /**
     * Returns whether a member at this position must catch up. If no epoch begins, members without a state get a copy,
     * so that a rolling restart does not destroy the last one.
     */
    boolean needsTransfer(final Member member, final LogPosition position) {
        return outcome.beginsEpoch()
                ? !member.equals(leader) && !position.isAt(start)
                : outcome != Outcome.CONFLICT && !position.hasState() && !start.has(LogPosition.PRISTINE);
    }
}
