package org.gatun.replica.wire;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * What a replica reports in an election, and keeps in its directory.
 *
 * @param promised the highest epoch number that it had seen before
 * @param clockUs the reading of its {@code LogClock}
 * @param directory the random id of its directory. A replica in memory has a negative one, which ends with it
 * @param epoch the epoch that it has last joined
 * @param index the last index of its log
 * @param flags a combination of this class's flags
 * @param voterCount the number of nodes that its options require to create a state from nothing
 * @param votes the last vote that it has seen from each voter's directory
 */
public record LogPosition(
        long promised,
        long clockUs,
        long directory,
        StateIdentity state,
        Epoch epoch,
        long index,
        int flags,
        int voterCount,
        VoterSet voters,
        Map<Long, Progress> votes) {
    /** The application has allowed this directory to replace the one with which its node has voted. */
    public static final int REPLACEMENT = 1;
    /** The replica has never accepted a command or restored a snapshot. */
    public static final int PRISTINE = 2;
    /** The replica knows that its epoch became active. */
    public static final int ACTIVE = 4;

    /** Format version of all messages except PREPARE, and of a replica's directory. Increment it when they change. */
    static final byte FORMAT = 9;

    /** Decodes a position. Returns {@code null} if it comes from a library version with another message format. */
    public static LogPosition get(final ByteBuffer buffer) {
        return buffer.get() == FORMAT
                ? new LogPosition(
                        buffer.getLong(),
                        buffer.getLong(),
                        buffer.getLong(),
                        StateIdentity.get(buffer),
                        Epoch.get(buffer),
                        buffer.getLong(),
                        buffer.get(),
                        buffer.getInt(),
                        VoterSet.get(buffer),
                        Progress.getAll(buffer))
                : null;
    }

    public int length() {
        return 2
                + 4 * Long.BYTES
                + state.length()
                + Epoch.LENGTH
                + Integer.BYTES
                + voters.length()
                + Progress.length(votes);
    }

    public ByteBuffer put(final ByteBuffer buffer) {
        state.put(buffer.put(FORMAT).putLong(promised).putLong(clockUs).putLong(directory));
        epoch.put(buffer).putLong(index).put((byte) flags).putInt(voterCount);
        voters.put(buffer);
        return Progress.putAll(buffer, votes);
    }

    public LogPosition with(final VoterSet newVoters, final Map<Long, Progress> newVotes) {
        return new LogPosition(
                promised, clockUs, directory, state, epoch, index, flags, voterCount, newVoters, newVotes);
    }

    public boolean has(final int flag) {
        return (flags & flag) != 0;
    }

    public boolean hasState() {
        return state.id() != 0;
    }

    public Progress progress() {
        return new Progress(epoch.number(), index);
    }

    /** Returns whether both replicas have the same log. */
    public boolean isAt(final LogPosition other) {
        return state.id() == other.state.id() && epoch.equals(other.epoch) && index == other.index;
    }
}
