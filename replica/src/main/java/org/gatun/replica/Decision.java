package org.gatun.replica;

import java.nio.ByteBuffer;
import org.gatun.Member;

/**
 * The result of an election, as its coordinator announces it.
 *
 * @param start the position at which the epoch begins. If no epoch begins, the leader's position
 */
record Decision(Outcome outcome, LogPosition start, Member leader) {
    /** The order of the constants is part of the message format. */
    enum Outcome {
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
        /** No epoch begins, because the replicas that have restarted may have been the only ones with some commands. */
        STATE_LOST;

        boolean beginsEpoch() {
            return this != NO_QUORUM && this != STATE_LOST;
        }
    }

    /** Decodes a decision. Returns {@code null} if it comes from a library version with another message format. */
    static Decision get(final ByteBuffer buffer) {
        final LogPosition start = LogPosition.get(buffer);
        return start == null
                ? null
                : new Decision(Outcome.values()[buffer.get()], start, new Member(buffer.getInt(), buffer.getInt()));
    }

    int length() {
        return start.length() + 1 + 2 * Integer.BYTES;
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    ByteBuffer put(final ByteBuffer buffer) {
        return start.put(buffer)
                .put((byte) outcome.ordinal())
                .putInt(leader.nodeId())
                .putInt(leader.pid());
    }

    /**
     * Returns whether a member at this position must get the leader's snapshot. If no epoch begins, members without a
     * state get a copy, so that a rolling restart does not destroy the last one.
     */
    boolean needsSnapshot(final Member member, final LogPosition position) {
        return switch (outcome) {
            case CONTINUE -> !position.isAt(start);
            case INITIALIZE -> !position.has(LogPosition.PRISTINE);
            case RECOVER_FROM_SURVIVOR, RECOVER_FROM_SNAPSHOT -> !member.equals(leader);
            case NO_QUORUM, STATE_LOST ->
                !position.hasState() && !start.has(LogPosition.PRISTINE | LogPosition.UNCONFIRMED);
        };
    }
}
