package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.Marshal;

/**
 * Reads the fields of a response or event, and checks that they lie within it. Offsets are from the start of the
 * message. Reusable, so that reading a number does not allocate. Not thread-safe.
 */
final class MessageReader {
    /** Thrown if a message is shorter than its fields, or is otherwise invalid. */
    static final class MalformedException extends CsException {
        private static final long serialVersionUID = 1L;

        private MalformedException(final String operation) {
            super(operation, CsError.MESSAGE_ERROR);
        }
    }

    private String operation = "";
    private MemorySegment segment = MemorySegment.NULL;
    private long start;
    private int length;

    /** Selects a message. Exceptions name the given operation. */
    MessageReader wrap(final String name, final MemorySegment bytes, final long offset, final int size) {
        operation = name;
        segment = bytes;
        start = offset;
        length = size;
        return this;
    }

    MalformedException malformed() {
        return new MalformedException(operation);
    }

    int length() {
        return length;
    }

    MemorySegment segment() {
        return segment;
    }

    /** Returns the position of a field of {@code size} bytes in {@link #segment}. */
    long locate(final long offset, final long size) throws MalformedException {
        if (size < 0 || size > length - offset) {
            throw malformed();
        }
        return start + offset;
    }

    int getU8(final long offset) throws MalformedException {
        return Marshal.getU8(segment, locate(offset, 1));
    }

    int getInt(final long offset) throws MalformedException {
        return Marshal.getInt(segment, locate(offset, Integer.BYTES));
    }

    long getLong(final long offset) throws MalformedException {
        return Marshal.getLong(segment, locate(offset, Long.BYTES));
    }

    RingId getRingId(final long offset) throws MalformedException {
        return Marshal.getRingId(segment, locate(offset, 2 * Long.BYTES));
    }

    String getText(final long offset, final int capacity) throws MalformedException {
        return Marshal.getText(segment, locate(offset, capacity), capacity);
    }

    String getName(final long offset) throws MalformedException {
        return Marshal.getName(segment, locate(offset, Marshal.NAME_LENGTH));
    }

    byte[] getBytes(final long offset, final long size) throws MalformedException {
        return segment.asSlice(locate(offset, size), size).toArray(ValueLayout.JAVA_BYTE);
    }

    int[] getInts(final long offset, final int count) throws MalformedException {
        final long size = (long) count * Integer.BYTES;
        return segment.asSlice(locate(offset, size), size).toArray(ValueLayout.JAVA_INT_UNALIGNED);
    }

    /** Decodes the element of a list that begins at an offset. */
    interface Decoder<T> {
        T decode(long offset) throws MalformedException;
    }

    /** Returns an immutable list of consecutive elements of {@code size} bytes each. */
    <T> List<T> getList(final long offset, final int count, final int size, final Decoder<T> decoder)
            throws MalformedException {
        locate(offset, (long) count * size);
        final List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(decoder.decode(offset + (long) i * size));
        }
        return List.copyOf(list);
    }
}
