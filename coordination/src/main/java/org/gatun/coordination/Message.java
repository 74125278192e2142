package org.gatun.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * A message in the group that all processes of a store join. It begins with {@link #MAGIC} and a byte for its kind.
 *
 * <p>A host offers a new random <i>connection</i> at each view. Each process of its node then sends all its pending calls
 * in order, and the host ignores calls on other connections. So a lost message never leaves a gap among the calls.
 */
sealed interface Message {
    /** "STO" and the version. */
    int MAGIC = 0x53544f01;

    /** A host is ready for calls. */
    record Offer(long connection) implements Message {}

    /** A process has a call for its node's host. */
    record Forward(long connection, Call call) implements Message {}

    /** A process no longer needs the reply to a call. */
    record Cancel(long client, long number) implements Message {}

    /** A host has the reply to a call. */
    record Response(long client, long number, Reply reply) implements Message {}

    /** A host names the voters, and the sessions whose processes are not in its view. */
    record Census(List<Integer> voters, List<String> suspects) implements Message {}

    default void write(final DataOutputStream out) throws IOException {
        switch (this) {
            case Offer offer -> writeHeader(out, 1, offer.connection);
            case Forward forward -> {
                writeHeader(out, 2, forward.connection);
                forward.call.write(out);
            }
            case Cancel cancel -> writeHeader(out, 3, cancel.client, cancel.number);
            case Response response -> {
                writeHeader(out, 4, response.client, response.number);
                response.reply.write(out);
            }
            case Census census -> {
                writeHeader(out, 5);
                Wire.writeList(out, census.voters, (node, data) -> data.writeInt(node));
                Wire.writeList(out, census.suspects, (key, data) -> data.writeUTF(key));
            }
        }
    }

    private static void writeHeader(final DataOutputStream out, final int kind, final long... fields)
            throws IOException {
        out.writeInt(MAGIC);
        out.writeByte(kind);
        for (final long field : fields) {
            out.writeLong(field);
        }
    }

    static Message read(final DataInputStream in) throws IOException {
        return switch (in.readInt() == MAGIC ? in.readByte() : 0) {
            case 1 -> new Offer(in.readLong());
            case 2 -> new Forward(in.readLong(), Call.read(in));
            case 3 -> new Cancel(in.readLong(), in.readLong());
            case 4 -> new Response(in.readLong(), in.readLong(), Reply.read(in));
            case 5 ->
                new Census(Wire.readList(in, DataInputStream::readInt), Wire.readList(in, data -> data.readUTF()));
            default -> throw new IOException("unknown kind of message");
        };
    }
}
