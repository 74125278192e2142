package org.gatun.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * An operation on a store.
 *
 * @param key a key or a prefix
 * @param argument the revision that the key must have, 0 if it must be absent, or {@link #ANY}; but see {@link Op}
 * @param session the key of the session that is to own the key, or the empty string
 * @param guard a key without which a write fails, or the empty string
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
record Request(Op op, String key, long argument, String session, byte[] value, String guard) {
    static final long ANY = -1;

    /** The operations. Their ordinals are stored and sent. */
    enum Op {
        PUT,
        DELETE,
        /** Adds the argument to a decimal value. */
        ADD,
        GET,
        LIST,
        /** Waits for changes under a prefix after the revision in the argument. */
        WATCH,
        /** Waits until the key is gone. Returns what then precedes the key in {@code session}, or fails without that. */
        AWAIT,
        /** Creates a key in the queue of a lock, and returns the one that precedes it. */
        ENQUEUE;

        boolean isWrite() {
            return this == PUT || this == DELETE || this == ADD || this == ENQUEUE;
        }

        boolean waitsForAChange() {
            return this == WATCH || this == AWAIT;
        }
    }

    Request(final Op op, final String key, final long argument) {
        this(op, key, argument, "", Wire.EMPTY);
    }

    Request(final Op op, final String key, final long argument, final String session, final byte[] value) {
        this(op, key, argument, session, value, "");
    }

    Request guardedBy(final String required) {
        return new Request(op, key, argument, session, value, required);
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    void write(final DataOutputStream out) throws IOException {
        out.writeByte(op.ordinal());
        out.writeUTF(key);
        out.writeLong(argument);
        out.writeUTF(session);
        out.writeInt(value.length);
        out.write(value);
        out.writeUTF(guard);
    }

    static Request read(final DataInputStream in) throws IOException {
        return new Request(
                Wire.readEnum(in, Op.values()),
                in.readUTF(),
                in.readLong(),
                in.readUTF(),
                Wire.readBytes(in, in.readInt()),
                in.readUTF());
    }
}
