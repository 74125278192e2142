package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.natives.memory.SegmentView;

/**
 * A reusable view of one Totem frame. Fields are addressed by their offset in the frame, and are in the byte order that
 * its {@link TotemHeader} declares. The caller must check them against {@link #length}. Not thread-safe.
 */
public class Frame {
    private final SegmentView view = new SegmentView();
    private long offset;
    private int length;
    private boolean bigEndian;

    /** Creates a view of no bytes. */
    public Frame() {}

    /** Creates an empty little-endian frame at the start of a buffer. */
    public Frame(final MemorySegment buffer) {
        view.wrap(buffer);
    }

    /**
     * Points this view at the given bytes, which need not be a valid frame, and reads their byte order. It is
     * little-endian if they have no header yet.
     */
    public final Frame wrap(final MemorySegment bytes, final long frameOffset, final int frameLength) {
        view.wrap(bytes);
        offset = frameOffset;
        length = frameLength;
        bigEndian = frameLength >= TotemHeader.LENGTH && view.getShort(frameOffset) == TotemHeader.SWAPPED_MAGIC;
        return this;
    }

    /** Points this view at the frame that another one carries from the given field to its end. */
    public final Frame wrapContent(final Frame outer, final int field) {
        return wrap(outer.segment(), outer.offset + field, outer.length - field);
    }

    /** Returns the view of {@link #segment}, which the caller must not point at other bytes. */
    public final SegmentView view() {
        return view;
    }

    public final MemorySegment segment() {
        return view.segment();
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
        return length >= TotemHeader.LENGTH
                && getShort(0) == TotemHeader.MAGIC
                && getByte(TotemHeader.VERSION_FIELD) == TotemHeader.VERSION;
    }

    public final boolean isBigEndian() {
        return bigEndian;
    }

    public final int type() {
        return getByte(TotemHeader.TYPE);
    }

    public final int nodeId() {
        return getInt(TotemHeader.NODE_ID);
    }

    public final int getByte(final int field) {
        return view.getByte(offset + field) & 0xff;
    }

    public final int getShort(final int field) {
        final short value = view.getShort(offset + field);
        return (bigEndian ? Short.reverseBytes(value) : value) & 0xffff;
    }

    public final int getInt(final int field) {
        final int value = view.getInt(offset + field);
        return bigEndian ? Integer.reverseBytes(value) : value;
    }

    public final long getLong(final int field) {
        final long value = view.getLong(offset + field);
        return bigEndian ? Long.reverseBytes(value) : value;
    }

    final void putByte(final int field, final int value) {
        view.putByte(offset + field, (byte) value);
    }

    public final void putShort(final int field, final int value) {
        view.putShort(offset + field, bigEndian ? Short.reverseBytes((short) value) : (short) value);
    }

    public final void putInt(final int field, final int value) {
        view.putInt(offset + field, bigEndian ? Integer.reverseBytes(value) : value);
    }

    public final void putLong(final int field, final long value) {
        view.putLong(offset + field, bigEndian ? Long.reverseBytes(value) : value);
    }

    protected final void putBytes(final int field, final SegmentView from, final long fromOffset, final int count) {
        view.putBytes(offset + field, from, fromOffset, count);
    }

    /** Writes the 12 bytes of a ring id: u32 rep, u64 seq. */
    public final void putRingId(final int field, final int rep, final long seq) {
        putInt(field, rep);
        putLong(field + Integer.BYTES, seq);
    }

    /** Writes a little-endian {@link TotemHeader}. */
    public final void putHeader(final int type, final int encapsulated, final int nodeId) {
        bigEndian = false;
        putInt(
                0,
                TotemHeader.MAGIC
                        | TotemHeader.VERSION << (Byte.SIZE * TotemHeader.VERSION_FIELD)
                        | type << (Byte.SIZE * TotemHeader.TYPE));
        putByte(TotemHeader.ENCAPSULATION, encapsulated);
        putInt(TotemHeader.NODE_ID, nodeId);
        putInt(TotemTransport.TARGET_NODE_ID, 0);
    }

    /** Returns whether a field holds the given ring id. */
    public final boolean hasRingId(final int field, final int rep, final long seq) {
        return getInt(field) == rep && getLong(field + Integer.BYTES) == seq;
    }

    /** Copies the first {@code count} bytes of this frame to the given position in another. */
    public final void copyTo(final Frame target, final int position, final int count) {
        target.view.putBytes(target.offset + position, view, offset, count);
        if (position == 0) {
            target.bigEndian = bigEndian;
        }
    }
}
