package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;

/**
 * A reusable view of one Totem frame. Fields are addressed by their offset in the frame, and are in the byte order that
 * its {@link TotemHeader} declares. The caller must check them against {@link #length}. Not thread-safe.
 */
public class Frame {
    private MemorySegment segment = MemorySegment.NULL;
    private long offset;
    private int length;
    private boolean bigEndian;

    /**
     * Points this view at the given bytes, which need not be a valid frame, and reads their byte order. It is
     * little-endian if they have no header yet.
     */
    public final Frame wrap(final MemorySegment bytes, final long frameOffset, final int frameLength) {
        segment = bytes;
        offset = frameOffset;
        length = frameLength;
        bigEndian = frameLength >= TotemHeader.LENGTH && TotemHeader.isBigEndian(bytes, frameOffset);
        return this;
    }

    /** Points this view at the frame that another one carries from the given field to its end. */
    public final Frame wrapContent(final Frame outer, final int field) {
        return wrap(outer.segment, outer.offset + field, outer.length - field);
    }

    public final MemorySegment segment() {
        return segment;
    }

    /** Returns the offset of the frame in {@link #segment}. */
    public final long offset() {
        return offset;
    }

    public final int length() {
        return length;
    }

    public final void setLength(final int frameLength) {
        length = frameLength;
    }

    /** Returns whether the frame starts with a header of the supported version. */
    public final boolean isValid() {
        return TotemHeader.isValid(segment, offset, length);
    }

    public final boolean isBigEndian() {
        return bigEndian;
    }

    public final int type() {
        return TotemHeader.type(segment, offset);
    }

    public final int nodeId() {
        return getInt(TotemHeader.NODE_ID);
    }

    public final int getByte(final int field) {
        return Wire.getByte(segment, offset + field);
    }

    public final int getShort(final int field) {
        return Wire.getShort(segment, offset + field, bigEndian);
    }

    public final int getInt(final int field) {
        return Wire.getInt(segment, offset + field, bigEndian);
    }

    public final long getLong(final int field) {
        return Wire.getLong(segment, offset + field, bigEndian);
    }

    final void putInt(final int field, final int value) {
        Wire.putInt(segment, offset + field, bigEndian ? Integer.reverseBytes(value) : value);
    }

    /** Returns whether a field holds the given ring id. */
    public final boolean hasRingId(final int field, final int rep, final long seq) {
        return getInt(field) == rep && getLong(field + Integer.BYTES) == seq;
    }

    /** Copies the first {@code count} bytes of this frame to the given position in another. */
    public final void copyTo(final Frame target, final int position, final int count) {
        MemorySegment.copy(segment, offset, target.segment, target.offset + position, count);
        if (position == 0) {
            target.bigEndian = bigEndian;
        }
    }
}
