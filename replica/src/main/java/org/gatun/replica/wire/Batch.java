package org.gatun.replica.wire;

import java.nio.ByteBuffer;

/**
 * Consecutive commands of one replica, which are multicast, stored and voted for together.
 *
 * @param replica the id of the replica that submitted them
 * @param firstNumber the first one's sequence number at that replica, starting at 1
 * @param firstPending the lowest sequence number whose result that replica still needs
 * @param count the number of commands. A batch without any only orders reads, and is not stored
 * @param commands each command after its length as an int, or {@link #NO_OP} alone
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record Batch(long replica, long firstNumber, long firstPending, int count, byte[] commands) {
    public static final Batch EMPTY = new Batch(0, 0, 0, 0, new byte[0]);
    /** The length that stands for a command which the engine has refused. */
    public static final int NO_OP = -1;

    private static final int HEADER_LENGTH = 3 * Long.BYTES + 2 * Integer.BYTES;

    public static Batch get(final ByteBuffer buffer) {
        final Batch batch = new Batch(
                buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getInt(), new byte[buffer.getInt()]);
        buffer.get(batch.commands);
        return batch;
    }

    int length() {
        return HEADER_LENGTH + commands.length;
    }

    ByteBuffer put(final ByteBuffer buffer) {
        return buffer.putLong(replica)
                .putLong(firstNumber)
                .putLong(firstPending)
                .putInt(count)
                .putInt(commands.length)
                .put(commands);
    }

    /** Returns a running checksum after this batch. The header determines the commands, so it suffices. */
    public long updateChecksum(final long checksum) {
        return mix(mix(mix(mix(checksum, replica), firstNumber), count), commands.length);
    }

    /** Adds a value to a running checksum, by Fibonacci hashing. */
    public static long mix(final long checksum, final long value) {
        return Long.rotateLeft((checksum ^ value) * 0x9E3779B97F4A7C15L, 29);
    }
}
