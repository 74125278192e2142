package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The header and the kinds of the replicas' messages; see section 9 of {@code docs/PROTOCOL.md}. */
final class ReplicaMessages {
    /**
     * The kind of message that starts an election. Its format is the same in all versions, as are the kind and epoch
     * fields of the other messages; see {@link LogPosition#get}.
     */
    static final byte PREPARE = 1;

    static final byte PROMISE = 2;
    static final byte INSTALL_SNAPSHOT = 3;
    static final byte COMMAND = 4;
    static final byte ACCEPTED = 5;
    static final byte DECISION = 6;
    static final byte ECHO = 7;
    static final byte TRANSFER_FAILED = 8;
    static final byte LOSS_CHECK = 9;
    static final byte KEEPALIVE = 10;
    static final byte FAILURE_CHECK = 11;
    static final byte FAILURE_REPORT = 12;

    /** "grpl" in ASCII. A message that starts with anything else is not from a replica. */
    private static final int MAGIC = 0x6772706C;

    private static final int KIND_OFFSET = Integer.BYTES;
    /** Length of the header that precedes a message's log entries or epoch. */
    private static final int HEADER_LENGTH = KIND_OFFSET + 1;

    private ReplicaMessages() {}

    /** Returns a buffer with a header and an epoch, and with capacity for {@code length} more bytes. */
    static ByteBuffer allocate(final byte kind, final Epoch epoch, final int length) {
        return epoch.put(header(kind, Epoch.LENGTH + length));
    }

    static ByteBuffer command(final List<LogEntry> entries) {
        return endWith(header(COMMAND, length(entries)), entries);
    }

    static ByteBuffer accepted(
            final Epoch epoch,
            final long vote,
            final long proposal,
            final long checksum,
            final List<LogEntry> attached) {
        final ByteBuffer message = allocate(ACCEPTED, epoch, 3 * Long.BYTES + length(attached));
        return endWith(message.putLong(vote).putLong(proposal).putLong(checksum), attached);
    }

    private static int length(final List<LogEntry> entries) {
        int length = 0;
        for (final LogEntry entry : entries) {
            length += Integer.BYTES + entry.length();
        }
        return length;
    }

    private static ByteBuffer endWith(final ByteBuffer message, final List<LogEntry> entries) {
        entries.forEach(entry -> entry.put(message.putInt(entry.length())));
        return message.flip();
    }

    /** Consumes the entries with which a message ends. */
    static List<LogEntry> getEntries(final ByteBuffer message) {
        final List<LogEntry> entries = new ArrayList<>();
        while (message.hasRemaining()) {
            entries.add(getEntry(message));
        }
        return entries;
    }

    private static LogEntry getEntry(final ByteBuffer message) {
        final int length = message.getInt();
        final LogEntry entry = LogEntry.get(message.slice(message.position(), length));
        message.position(message.position() + length);
        return entry;
    }

    private static ByteBuffer header(final byte kind, final int length) {
        return ByteBuffer.allocate(HEADER_LENGTH + length).putInt(MAGIC).put(kind);
    }

    /** Consumes the header and returns the kind, or 0 if the message is not from a replica. */
    static byte getKind(final ByteBuffer message) {
        return message.remaining() < HEADER_LENGTH + Epoch.LENGTH || message.getInt() != MAGIC ? 0 : message.get();
    }

    /** Returns whether a message is a command, the only kind that a replica can fail to send and still continue. */
    static boolean isCommand(final ByteBuffer message) {
        return message.get(KIND_OFFSET) == COMMAND;
    }

    /** Returns the first log entry of a whole command message. */
    static LogEntry entryOf(final ByteBuffer command) {
        return getEntry(command.slice(HEADER_LENGTH, command.limit() - HEADER_LENGTH));
    }
}
