package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * A replica's position in the replicated log.
 *
 * @param promised the highest epoch number that it had seen before
 * @param clockNs the reading of its {@link LogClock}
 * @param stateId the identity of its state, which is the index at which the state began, or 0 if it has none
 * @param epoch the epoch in which it last accepted entries
 * @param index the index of the last entry that it has accepted
 * @param flags a combination of this class's flags
 * @param nodesForNewState the number of nodes that its policy requires to create a state from nothing
 * @param voters the voters of its state
 */
record LogPosition(
        long promised,
        long clockNs,
        long stateId,
        Epoch epoch,
        long index,
        int flags,
        int nodesForNewState,
        VoterSet voters) {
    /** The replica knows all that its node has accepted and promised. A new process without a directory does not
     * until it joins an epoch. */
    static final int VOTING = 1;
    /** The replica has never accepted an entry or restored a snapshot. */
    static final int PRISTINE = 2;
    /** A quorum has joined the replica's epoch. */
    static final int COMMITTED = 4;
    /** The replica's state machine is stalled, or its last attempt to take a snapshot failed. */
    static final int CANNOT_SNAPSHOT = 8;
    /** The replica's state machine has thrown, and its {@link DivergenceCheck} keeps it from passing its state on. */
    static final int UNCONFIRMED = 16;
    /** The replica is UNCONFIRMED, and all voters have answered its checks without confirming it. */
    static final int UNCONFIRMABLE = 32;

    /** Format version of all messages except PREPARE, and of a replica's directory. Increment it when they change. */
    static final byte FORMAT = 7;

    /** Decodes a position. Returns {@code null} if it comes from a library version with another message format. */
    static LogPosition get(final ByteBuffer buffer) {
        return buffer.get() == FORMAT
                ? new LogPosition(
                        buffer.getLong(),
                        buffer.getLong(),
                        buffer.getLong(),
                        Epoch.get(buffer),
                        buffer.getLong(),
                        buffer.get(),
                        buffer.getInt(),
                        VoterSet.get(buffer))
                : null;
    }

    /** Returns the position at which a new state begins. */
    static LogPosition ofNewState(final long stateId, final VoterSet voters) {
        return new LogPosition(0, 0, stateId, Epoch.NONE, stateId, 0, 0, voters);
    }

    int length() {
        return 2 + 4 * Long.BYTES + Integer.BYTES + Epoch.LENGTH + voters.length();
    }

    ByteBuffer put(final ByteBuffer buffer) {
        epoch.put(buffer.put(FORMAT).putLong(promised).putLong(clockNs).putLong(stateId))
                .putLong(index)
                .put((byte) flags)
                .putInt(nodesForNewState);
        voters.put(buffer);
        return buffer;
    }

    LogPosition withFlags(final int added) {
        return new LogPosition(promised, clockNs, stateId, epoch, index, flags | added, nodesForNewState, voters);
    }

    LogPosition withVoters(final VoterSet changed) {
        return new LogPosition(promised, clockNs, stateId, epoch, index, flags, nodesForNewState, changed);
    }

    /** Returns this position as if the replica had restarted without its state, but remembered its promise. */
    LogPosition withoutState() {
        return new LogPosition(promised, clockNs, 0, Epoch.NONE, 0, 0, nodesForNewState, VoterSet.NONE);
    }

    /** Returns whether any of the given flags is set. */
    boolean has(final int flag) {
        return (flags & flag) != 0;
    }

    boolean hasState() {
        return stateId != 0;
    }

    /** Returns whether both replicas have accepted the same entries. */
    boolean isAt(final LogPosition other) {
        return epoch.equals(other.epoch) && index == other.index;
    }
}
