package org.gatun.replica;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A command in the replicated log.
 *
 * @param replica the id of the replica that submitted it
 * @param number its sequence number at that replica, starting at 1
 * @param firstPending the lowest sequence number whose result that replica still needs
 * @param command the command, or {@code null} for a no-op, which serves as a read barrier
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and the command is not copied.
record LogEntry(long replica, long number, long firstPending, byte[] command) {
    private static final int HEADER_LENGTH = 3 * Long.BYTES + 1;

    /** The approximate heap usage of a queued entry without its command, in bytes. */
    static final int OVERHEAD_BYTES = 128;

    /** Returns the approximate heap usage in bytes. */
    long footprint() {
        return (long) OVERHEAD_BYTES + length();
    }

    byte[] toBytes() {
        return put(ByteBuffer.allocate(length())).array();
    }

    int length() {
        return HEADER_LENGTH + (command == null ? 0 : command.length);
    }

    ByteBuffer put(final ByteBuffer buffer) {
        buffer.putLong(replica).putLong(number).putLong(firstPending).put((byte) (command == null ? 0 : 1));
        return command == null ? buffer : buffer.put(command);
    }

    /** Reads an entry that is preceded by its length. */
    static LogEntry read(final DataInputStream in) throws IOException {
        return get(ByteBuffer.wrap(in.readNBytes(in.readInt())));
    }

    /** Decodes an entry that extends to the end of the buffer. */
    static LogEntry get(final ByteBuffer buffer) {
        final long replica = buffer.getLong();
        final long number = buffer.getLong();
        final long firstPending = buffer.getLong();
        final boolean isCommand = buffer.get() != 0;
        final byte[] command = new byte[buffer.remaining()];
        buffer.get(command);
        return new LogEntry(replica, number, firstPending, isCommand ? command : null);
    }

    /** Returns the running checksum of a log after this entry. The header determines the command, so it suffices. */
    long updateChecksum(final long checksum) {
        return mix(mix(mix(checksum, replica), command == null ? -number : number), firstPending);
    }

    /** Adds a value to a running checksum, by Fibonacci hashing. */
    static long mix(final long checksum, final long value) {
        return Long.rotateLeft((checksum ^ value) * 0x9E3779B97F4A7C15L, 29);
    }
}
