package org.gatun.coordination.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import org.gatun.ReplicaStatus.Phase;
import org.jspecify.annotations.Nullable;

/** A message between the mailboxes of a store's clients and servers. It begins with {@link #MAGIC} and a byte for its kind. */
public sealed interface Message {
    /** "STO" and the version. */
    int MAGIC = 0x53544f02;

    int VERSION_MASK = 0xff;

    /** A client looks for a server. It gets a {@link Report} at once, and an {@link Offer} if the server works. */
    record Probe() implements Message {}

    /** A server describes itself. */
    record Report(int nodeId, Phase phase, String description, Set<Integer> voters, Duration lease)
            implements Message {}

    /** A server has completed a linearizable read since a probe, or has learnt that the state is lost. */
    record Offer(Position position, long stallBoundNs) implements Message {}

    /**
     * A part of a {@link Call} or a {@link Response}, or only credit; see {@link Channel}.
     *
     * @param sent the bytes that the sender has sent on the channel before
     * @param received the bytes that it has received
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    record Frame(long channel, long sent, long received, boolean isLast, byte[] bytes) implements Message {}

    /** The sender has closed a channel. */
    record Reset(long channel) implements Message {}

    /**
     * Any message of another version of this protocol. A server replies with its own {@link #MAGIC} alone, which every version
     * understands in this way.
     */
    record OtherVersion(int version) implements Message {
        /** Describes the mismatch between the sender and this side, with the remedy. */
        public String describe(final String sender, final String self) {
            return "the protocol has version " + version + " in " + sender + ", but version " + (MAGIC & VERSION_MASK)
                    + " in " + self + ". Upgrade the side with the lower version, as the changelog describes";
        }
    }

    /** Returns the name of a store's group, which is also that of its replicas. */
    static String groupOf(final String store) {
        return "store." + store;
    }

    default byte[] encode() {
        return Wire.encode(this, Message::write);
    }

    private void write(final DataOutputStream out) throws IOException {
        switch (this) {
            case OtherVersion other -> out.writeInt((MAGIC & ~VERSION_MASK) | other.version);
            case Probe _ -> writeHeader(out, 2);
            case Report server -> {
                writeHeader(out, 3);
                out.writeInt(server.nodeId());
                out.writeUTF(server.phase().name());
                out.writeUTF(Wire.truncate(server.description()));
                Wire.writeNodes(server.voters(), out);
                out.writeLong(server.lease().toMillis());
            }
            case Offer offer -> writeHeader(out, 4, offer.position.state(), offer.position.index(), offer.stallBoundNs);
            case Frame frame -> {
                writeHeader(out, 5, frame.channel, frame.sent, frame.received);
                out.writeBoolean(frame.isLast);
                out.write(frame.bytes);
            }
            case Reset reset -> writeHeader(out, 6, reset.channel);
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

    /** Returns {@code null} for a message of another program or an unknown kind, which must not stop this process. */
    static @Nullable Message decode(final ByteBuffer bytes) {
        try {
            return Wire.decode(bytes, Message::read);
        } catch (final UncheckedIOException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Message read(final DataInputStream in) throws IOException {
        final int magic = in.readInt();
        if (magic != MAGIC && (magic & ~VERSION_MASK) == (MAGIC & ~VERSION_MASK)) {
            return new OtherVersion(magic & VERSION_MASK);
        }
        return switch (magic == MAGIC ? in.readByte() : 0) {
            case 2 -> new Probe();
            case 3 ->
                new Report(
                        in.readInt(),
                        Phase.valueOf(in.readUTF()),
                        in.readUTF(),
                        Wire.readNodes(in),
                        Duration.ofMillis(in.readLong()));
            case 4 -> new Offer(Position.read(in), in.readLong());
            case 5 ->
                new Frame(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean(),
                        Wire.readBytes(in, in.available()));
            case 6 -> new Reset(in.readLong());
            default -> throw new IOException("unknown kind of message");
        };
    }
}
