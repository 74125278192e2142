package org.gatun.replica.wire;

import java.nio.ByteBuffer;

/** The header and the kinds of the replicas' messages; see section 9 of {@code docs/PROTOCOL.md}. */
public final class ReplicaMessages {
    /**
     * The kind of message that starts an election. Its format is the same in all versions, as are the kind and epoch
     * fields of the other messages; see {@link LogPosition#get}.
     */
    public static final byte PREPARE = 1;

    public static final byte PROMISE = 2;
    public static final byte TRANSFER_REQUEST = 3;
    public static final byte COMMAND = 4;
    public static final byte VOTE = 5;
    public static final byte DECISION = 6;
    public static final byte ECHO = 7;
    public static final byte TRANSFER_STATUS = 8;
    public static final byte LOSS_CHECK = 9;
    public static final byte KEEPALIVE = 10;
    public static final byte FETCH = 11;
    public static final byte CHUNK = 12;

    /** "grpl" in ASCII. A message that starts with anything else is not from a replica. */
    private static final int MAGIC = 0x6772706C;

    private static final int KIND_OFFSET = Integer.BYTES;
    private static final int HEADER_LENGTH = KIND_OFFSET + 1 + Epoch.LENGTH;
    private static final int BATCH_OFFSET = HEADER_LENGTH + 2 * Long.BYTES;

    private ReplicaMessages() {}

    /** Returns a buffer with a header, and with capacity for {@code length} more bytes. */
    public static ByteBuffer allocate(final byte kind, final Epoch epoch, final int length) {
        return epoch.put(
                ByteBuffer.allocate(HEADER_LENGTH + length).putInt(MAGIC).put(kind));
    }

    /** Returns a whole message that consists of longs. */
    public static ByteBuffer of(final byte kind, final Epoch epoch, final long... fields) {
        final ByteBuffer message = allocate(kind, epoch, fields.length * Long.BYTES);
        for (final long field : fields) {
            message.putLong(field);
        }
        return message.flip();
    }

    public static ByteBuffer command(
            final Epoch epoch, final long committed, final long lastOrdinal, final Batch batch) {
        final ByteBuffer message = allocate(COMMAND, epoch, BATCH_OFFSET - HEADER_LENGTH + batch.length());
        return batch.put(message.putLong(committed).putLong(lastOrdinal)).flip();
    }

    /** Consumes the header up to the epoch and returns the kind, or 0 if the message is not from a replica. */
    public static byte getKind(final ByteBuffer message) {
        return message.remaining() < HEADER_LENGTH || message.getInt() != MAGIC ? 0 : message.get();
    }

    /** Returns whether a message is a command, the only kind that a replica can fail to send and still continue. */
    public static boolean isCommand(final ByteBuffer message) {
        return message.get(KIND_OFFSET) == COMMAND;
    }

    /** Returns the batch of a whole command message. */
    public static Batch batchOf(final ByteBuffer command) {
        return Batch.get(command.slice(BATCH_OFFSET, command.limit() - BATCH_OFFSET));
    }
}
