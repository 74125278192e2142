package org.gatun.coordination.wire;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Encodes and decodes in the formats of {@link java.io.DataOutput}. A list is its length and then its elements. */
public final class Wire {
    public static final byte[] EMPTY = {};

    private static final int MAX_TEXT_LENGTH = 8192;

    @FunctionalInterface
    public interface Writer<T> {
        void write(T value, DataOutputStream out) throws IOException;
    }

    @FunctionalInterface
    public interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private Wire() {}

    public static <T> byte[] encode(final T value, final Writer<T> writer) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(value, new DataOutputStream(bytes));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Decodes an array-backed buffer from its position on. */
    public static <T> T decode(final ByteBuffer bytes, final Reader<T> reader) {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(
                    bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining())));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static <T> void writeList(final DataOutputStream out, final Collection<T> values, final Writer<T> writer)
            throws IOException {
        out.writeInt(values.size());
        for (final T value : values) {
            writer.write(value, out);
        }
    }

    public static <T> List<T> readList(final DataInputStream in, final Reader<T> reader) throws IOException {
        final List<T> values = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            values.add(reader.read(in));
        }
        return values;
    }

    public static void writeNodes(final Set<Integer> nodes, final DataOutputStream out) throws IOException {
        writeList(out, new TreeSet<>(nodes), (node, data) -> data.writeInt(node));
    }

    public static Set<Integer> readNodes(final DataInputStream in) throws IOException {
        return Set.copyOf(readList(in, DataInputStream::readInt));
    }

    /** Shortens a description so that it fits into any message. */
    public static String truncate(final String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH));
    }

    /** Reads a constant from its ordinal. */
    public static <T> T readEnum(final DataInputStream in, final T[] constants) throws IOException {
        final int ordinal = in.readUnsignedByte();
        if (ordinal >= constants.length) {
            throw new IOException("unknown code, perhaps from a later release: " + ordinal);
        }
        return constants[ordinal];
    }

    public static byte[] readBytes(final DataInputStream in, final int length) throws IOException {
        if (length > 0 && length <= in.available()) {
            final byte[] whole = new byte[length];
            in.readFully(whole);
            return whole;
        }
        // This allocates only as much as is really there.
        final byte[] bytes = length > 0 ? in.readNBytes(length) : EMPTY;
        if (bytes.length != length) {
            throw new EOFException("truncated value: length=" + length);
        }
        return bytes;
    }
}
