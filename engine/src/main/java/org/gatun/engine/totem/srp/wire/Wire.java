package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Reads and writes unaligned integers in Totem frames. Frames are written little-endian and can be read in either byte
 * order, as indicated by the magic number in their header.
 */
public final class Wire {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfShort SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private Wire() {}

    public static int getInt(final MemorySegment segment, final long offset, final boolean bigEndian) {
        final int value = segment.get(INT, offset);
        return bigEndian ? Integer.reverseBytes(value) : value;
    }

    public static void putInt(final MemorySegment segment, final long offset, final int value) {
        segment.set(INT, offset, value);
    }

    public static long getLong(final MemorySegment segment, final long offset, final boolean bigEndian) {
        final long value = segment.get(LONG, offset);
        return bigEndian ? Long.reverseBytes(value) : value;
    }

    public static void putLong(final MemorySegment segment, final long offset, final long value) {
        segment.set(LONG, offset, value);
    }

    /** Writes the 12 bytes of a ring id: u32 rep, u64 seq. */
    public static void putRingId(final MemorySegment segment, final long offset, final int rep, final long seq) {
        putInt(segment, offset, rep);
        putLong(segment, offset + Integer.BYTES, seq);
    }

    public static int getShort(final MemorySegment segment, final long offset, final boolean bigEndian) {
        final short value = segment.get(SHORT, offset);
        return (bigEndian ? Short.reverseBytes(value) : value) & 0xffff;
    }

    public static void putShort(final MemorySegment segment, final long offset, final int value) {
        segment.set(SHORT, offset, (short) value);
    }

    static int getByte(final MemorySegment segment, final long offset) {
        return segment.get(ValueLayout.JAVA_BYTE, offset) & 0xff;
    }

    static void putByte(final MemorySegment segment, final long offset, final int value) {
        segment.set(ValueLayout.JAVA_BYTE, offset, (byte) value);
    }
}
