package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * A replica's position in the replicated log.
 *
 * @param promised the highest epoch number that it had seen before
 * @param epoch the epoch in which it last accepted entries
 * @param index the total number of entries that it has accepted
 * @param voters the voters of its state
 */
record LogPosition(long promised, Epoch epoch, long index, VoterSet voters) {
    /** Format version of all messages except PREPARE. Increment it when they change. */
    private static final byte FORMAT = 1;

    /**
     * Decodes a position. Returns {@code null} if it comes from a library version with an incompatible message format.
     */
    static LogPosition get(final ByteBuffer buffer) {
        return buffer.get() == FORMAT
                ? new LogPosition(buffer.getLong(), Epoch.get(buffer), buffer.getLong(), VoterSet.get(buffer))
                : null;
    }

    int length() {
        return 1 + 2 * Long.BYTES + Epoch.LENGTH + voters.length();
    }

    ByteBuffer put(final ByteBuffer buffer) {
        epoch.put(buffer.put(FORMAT).putLong(promised)).putLong(index);
        voters.put(buffer);
        return buffer;
    }

    /** Returns whether the replica knows what it has accepted and promised. A newly started process does not. */
    boolean hasState() {
        return !epoch.equals(Epoch.NONE);
    }

    /** Returns whether both replicas have accepted the same entries. */
    boolean isAt(final LogPosition other) {
        return epoch.equals(other.epoch) && index == other.index;
    }
}
