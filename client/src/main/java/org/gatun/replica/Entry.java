package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * A command in the replicated log.
 *
 * @param replica the id of the replica that submitted it
 * @param number its sequence number at that replica, starting at 1
 * @param firstWanted the lowest sequence number whose result that replica still needs
 * @param command the command, or {@code null} for a no-op, which serves as a read barrier
 */
record Entry(long replica, long number, long firstWanted, byte[] command) {
    private static final int HEAD = 3 * Long.BYTES + 1;

    int length() {
        return HEAD + (command == null ? 0 : command.length);
    }

    void put(final ByteBuffer buffer) {
        buffer.putLong(replica).putLong(number).putLong(firstWanted).put((byte)(command == null ? 0 : 1));
        if (command != null) {
            buffer.put(command);
        }
    }

    /** Decodes an entry that extends to the end of the buffer. */
    static Entry get(final ByteBuffer buffer) {
        final long replica = buffer.getLong();
        final long number = buffer.getLong();
        final long firstWanted = buffer.getLong();
        final boolean isCommand = buffer.get() != 0;
        final byte[] command = new byte[buffer.remaining()];
        buffer.get(command);
        return new Entry(replica, number, firstWanted, isCommand ? command : null);
    }

    /** Returns the running checksum of a log after this entry has been appended. */
    long addTo(final long sum) {
        return Long.rotateLeft((sum ^ replica) * 0x9E3779B97F4A7C15L + number, 29);
    }
}
