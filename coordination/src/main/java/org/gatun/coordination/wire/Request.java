package org.gatun.coordination.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * An operation on a store. {@link Op} says where a field has another meaning.
 *
 * @param key a key or a prefix
 * @param argument the revision that the key must have, 0 if it must be absent, {@link #PRESENT} or {@link #ANY}
 * @param session the key of the session that is to own the key, or the empty string
 * @param guard a key without which a write fails, or the empty string
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record Request(Op op, String key, long argument, String session, byte[] value, String guard) {
    public static final long ANY = -1;
    public static final long PRESENT = -2;
    public static final Request PING = new Request(Op.PING, "", 0);

    /** The greatest {@linkplain KeyValue#footprint footprint} of the writes of a transaction. */
    public static final int MAX_TRANSACTION_BYTES = 2 * 1024 * 1024;

    private static final long WRITE_OVERHEAD_BYTES = 512;

    /** How an operation is executed. */
    public enum Kind {
        /** A command that takes effect at most once, in the order of its client's writes. */
        WRITE,
        /** A command that is harmless when it is repeated or late, and may therefore overtake waiting writes. */
        URGENT,
        /** A linearizable read. */
        READ,
        /** A read whose reply waits for a change. */
        WAIT,
        /** An operation of one server that is neither a command nor a query. It may take long. */
        ADMIN
    }

    /** The operations. Their ordinals are stored and sent. */
    public enum Op {
        PUT(Kind.WRITE),
        DELETE(Kind.WRITE),
        /** Adds the argument to a decimal value. */
        ADD(Kind.WRITE),
        /** Applies all puts and deletions in the value, or none. */
        TRANSACTION(Kind.WRITE),
        /** Creates a key in the queue of a lock, and returns the one that precedes it. */
        ENQUEUE(Kind.WRITE),
        /** Creates a session, and returns its lease in milliseconds. The server supplies that as the argument. */
        OPEN(Kind.WRITE),
        /** Makes all further renewals of a session fail. */
        REVOKE(Kind.WRITE),
        /** Deletes the sessions with a prefix, because their client closes. */
        RELEASE(Kind.WRITE),
        /** Restarts the lease of a session, like {@link #OPEN}. */
        RENEW(Kind.URGENT),
        /** Deletes a session, unless it has been renewed after the index in the argument. */
        EXPIRE(Kind.URGENT),
        /** Deletes the sessions with a prefix, because their process has exited. */
        EXIT(Kind.URGENT),
        /** Sets the quota of the node in the key, and forgets those of nodes that the value does not list. */
        SET_QUOTA(Kind.URGENT),
        GET(Kind.READ),
        /** Returns the page after the key in {@code session}, at the revision in the argument or at {@link #ANY}. */
        LIST(Kind.READ),
        /** Returns a page of the changes after the revision in the argument, which may be empty. */
        CHANGES(Kind.READ),
        /** Returns a revision up to which the connection's earlier watches have no change, unless they have a reply. */
        PING(Kind.READ),
        /** Returns the size, the quota and the longest lease, as three longs in the value of an entry. */
        USAGE(Kind.READ),
        /** Like {@link #CHANGES}, but waits for one. */
        WATCH(Kind.WAIT),
        /** Waits until the key is gone. Returns what then precedes the key in {@code session}, or fails without that. */
        AWAIT(Kind.WAIT),
        /** Withdraws the call with the same number. It has no reply. */
        CANCEL(Kind.ADMIN),
        CREATE(Kind.ADMIN),
        RECOVER(Kind.ADMIN),
        /** Adds the value to the backup that is to be restored, at the offset in the argument. */
        UPLOAD(Kind.ADMIN),
        /** Restores the uploaded backup, whose length is the argument. */
        RESTORE(Kind.ADMIN),
        /** Makes the nodes in the value the voters. */
        CHANGE_VOTERS(Kind.ADMIN),
        /** Returns the request that holds the lock whose queue has this prefix. */
        HOLDER(Kind.READ);

        private final Kind kind;

        Op(final Kind kind) {
            this.kind = kind;
        }
    }

    public Request(final Op op, final String key, final long argument) {
        this(op, key, argument, "", Wire.EMPTY);
    }

    public Request(final Op op, final String key, final long argument, final String session, final byte[] value) {
        this(op, key, argument, session, value, "");
    }

    public static Request ofNodes(final Op op, final String key, final long argument, final Set<Integer> nodes) {
        return new Request(op, key, argument, "", Wire.encode(nodes, Wire::writeNodes));
    }

    public static Request page(final String prefix, final long revision, final String afterKey) {
        return new Request(Op.LIST, prefix, revision, afterKey, Wire.EMPTY);
    }

    public static Request await(final String predecessor, final String waiter) {
        return new Request(Op.AWAIT, predecessor, 0, waiter, Wire.EMPTY);
    }

    public Set<Integer> nodes() {
        return Wire.decode(ByteBuffer.wrap(value), Wire::readNodes);
    }

    /** Returns whether the condition of a write holds, given the revision of its key or 0. */
    public boolean accepts(final long revision) {
        return argument == ANY || argument == revision || (argument == PRESENT && revision != 0);
    }

    public Kind kind() {
        return op.kind;
    }

    /** Returns whether a working server responds at once. */
    public boolean isPrompt() {
        return kind() != Kind.WAIT && kind() != Kind.ADMIN;
    }

    /** Returns what this request counts in a window of writes. Its overhead also limits the number of cached replies. */
    public long windowBytes() {
        return kind() == Kind.WRITE ? WRITE_OVERHEAD_BYTES + key.length() + value.length : 0;
    }

    public Request guardedBy(final String required) {
        return new Request(op, key, argument, session, value, required);
    }

    public Request withArgument(final long other) {
        return new Request(op, key, other, session, value, guard);
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    public void write(final DataOutputStream out) throws IOException {
        out.writeByte(op.ordinal());
        out.writeUTF(key);
        out.writeLong(argument);
        out.writeUTF(session);
        out.writeInt(value.length);
        out.write(value);
        out.writeUTF(guard);
    }

    public static Request read(final DataInputStream in) throws IOException {
        return new Request(
                Wire.readEnum(in, Op.values()),
                in.readUTF(),
                in.readLong(),
                in.readUTF(),
                Wire.readBytes(in, in.readInt()),
                in.readUTF());
    }
}
