package org.gatun.natives.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.Reference;
import java.nio.ByteOrder;
import java.util.Objects;
import org.gatun.natives.abi.Platform;

/**
 * A reusable view of a segment, for the message path. Integers are little-endian, and need no alignment unless the
 * access is ordered or atomic. Offsets and lengths are in bytes. Errors are those of {@link MemorySegment#get}, with
 * one exception: <b>the view does not notice that its segment has been closed, or is confined to another thread.</b>
 * The owner of the segment must ensure that no use of a view follows or overlaps the close.
 *
 * <p>C1 compiles each access to a segment into a kilobyte of code with several virtual calls, unless the segment is a
 * constant. A view therefore caches the address and size, and uses one constant segment that spans the address space.
 * The model is Agrona's {@code UnsafeBuffer}, which would require a JVM option from every program that embeds Gatun.
 *
 * <p>Allocation-free. Several threads may share a view that is no longer re-pointed with {@link #wrap}.
 */
public final class SegmentView {
    /** The address space, or {@code null} without native access. No segment is then {@linkplain #isDirect direct}. */
    @SuppressWarnings("restricted")
    private static final MemorySegment ALL =
            Platform.hasNativeAccess() ? MemorySegment.NULL.reinterpret(Long.MAX_VALUE) : null;

    private static final VarHandle BYTE = handle(ValueLayout.JAVA_BYTE);
    private static final VarHandle SHORT = handle(ValueLayout.JAVA_SHORT_UNALIGNED);
    private static final VarHandle INT = handle(ValueLayout.JAVA_INT_UNALIGNED);
    private static final VarHandle LONG = handle(ValueLayout.JAVA_LONG_UNALIGNED);
    private static final VarHandle ALIGNED_INT = handle(ValueLayout.JAVA_INT);
    private static final VarHandle ALIGNED_LONG = handle(ValueLayout.JAVA_LONG);
    private static final VarHandle ARRAY_LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The JDK copies longer ranges. Under C1 that is a native call, which takes as long as a loop over these. */
    private static final int LOOP_COPY_MAX = 256;

    private MemorySegment segment = MemorySegment.NULL;
    private long address;
    /** The size of a native, writable segment. For any other it is -1, which leaves every access to the JDK. */
    private long directSize;

    static {
        if (ALL != null) {
            linkHandles();
        }
    }

    /** The daemon compiles these methods as soon as the class is initialized, and C1 inlines only linked handles. */
    private static void linkHandles() {
        try (Arena arena = Arena.ofConfined()) {
            final byte[] array = new byte[Long.BYTES + 1];
            final SegmentView view = new SegmentView(arena.allocate(2L * array.length, Long.BYTES));
            view.getBytes(0, array, array.length);
            view.putBytes(0, array, array.length);
            view.putBytes(array.length, view, 0, array.length);
            view.putShort(0, view.getShort(0));
            view.putInt(0, view.getInt(0));
            view.putIntRelease(0, view.getIntVolatile(0));
            view.getAndSetInt(0, 0);
            view.compareAndSetLong(0, view.getLongVolatile(0), view.getAndAddLong(0, 0));
        }
    }

    /** Creates a view of an empty segment. */
    public SegmentView() {}

    public SegmentView(final MemorySegment segment) {
        rebind(segment);
    }

    private static VarHandle handle(final ValueLayout layout) {
        return layout.withOrder(ByteOrder.LITTLE_ENDIAN).varHandle().withInvokeExactBehavior();
    }

    /** Points this view at a native or heap segment, and returns it. It costs one comparison if nothing changes. */
    public SegmentView wrap(final MemorySegment other) {
        if (other != segment) {
            rebind(other);
        }
        return this;
    }

    private void rebind(final MemorySegment other) {
        segment = other;
        address = other.address();
        directSize = ALL != null
                        && other.isNative()
                        && !other.isReadOnly()
                        && other.scope().isAlive()
                ? other.byteSize()
                : -1;
    }

    public MemorySegment segment() {
        return segment;
    }

    /** Returns whether {@link #address} accepts a range. */
    public boolean isDirect(final long offset, final long length) {
        return offset >= 0 && length >= 0 && length <= directSize - offset;
    }

    /**
     * Returns the address of a range, for a native call. The caller must keep this view reachable until that returns.
     *
     * @throws IllegalArgumentException if the segment is on the heap or read-only
     */
    public long address(final long offset, final long length) {
        if (!isDirect(offset, length)) {
            throw notDirect(offset, length);
        }
        return address + offset;
    }

    private RuntimeException notDirect(final long offset, final long length) {
        Objects.checkFromIndexSize(offset, length, segment.byteSize());
        return new IllegalArgumentException("an open, writable, native segment is required: segment=" + segment);
    }

    public byte getByte(final long offset) {
        if (offset < 0 || offset > directSize - Byte.BYTES) {
            return (byte) getChecked(offset, Byte.BYTES);
        }
        final byte value = (byte) BYTE.get(ALL, address + offset);
        Reference.reachabilityFence(this);
        return value;
    }

    public void putByte(final long offset, final byte value) {
        if (offset < 0 || offset > directSize - Byte.BYTES) {
            putChecked(offset, Byte.BYTES, value);
            return;
        }
        BYTE.set(ALL, address + offset, value);
        Reference.reachabilityFence(this);
    }

    public short getShort(final long offset) {
        if (offset < 0 || offset > directSize - Short.BYTES) {
            return (short) getChecked(offset, Short.BYTES);
        }
        final short value = (short) SHORT.get(ALL, address + offset);
        Reference.reachabilityFence(this);
        return value;
    }

    public void putShort(final long offset, final short value) {
        if (offset < 0 || offset > directSize - Short.BYTES) {
            putChecked(offset, Short.BYTES, value);
            return;
        }
        SHORT.set(ALL, address + offset, value);
        Reference.reachabilityFence(this);
    }

    public int getInt(final long offset) {
        if (offset < 0 || offset > directSize - Integer.BYTES) {
            return (int) getChecked(offset, Integer.BYTES);
        }
        final int value = (int) INT.get(ALL, address + offset);
        Reference.reachabilityFence(this);
        return value;
    }

    public void putInt(final long offset, final int value) {
        if (offset < 0 || offset > directSize - Integer.BYTES) {
            putChecked(offset, Integer.BYTES, value);
            return;
        }
        INT.set(ALL, address + offset, value);
        Reference.reachabilityFence(this);
    }

    public long getLong(final long offset) {
        if (offset < 0 || offset > directSize - Long.BYTES) {
            return getChecked(offset, Long.BYTES);
        }
        final long value = (long) LONG.get(ALL, address + offset);
        Reference.reachabilityFence(this);
        return value;
    }

    public void putLong(final long offset, final long value) {
        if (offset < 0 || offset > directSize - Long.BYTES) {
            putChecked(offset, Long.BYTES, value);
            return;
        }
        LONG.set(ALL, address + offset, value);
        Reference.reachabilityFence(this);
    }

    private long getChecked(final long offset, final int size) {
        return switch (size) {
            case Byte.BYTES -> (byte) BYTE.get(segment, offset);
            case Short.BYTES -> (short) SHORT.get(segment, offset);
            case Integer.BYTES -> (int) INT.get(segment, offset);
            default -> (long) LONG.get(segment, offset);
        };
    }

    private void putChecked(final long offset, final int size, final long value) {
        switch (size) {
            case Byte.BYTES -> BYTE.set(segment, offset, (byte) value);
            case Short.BYTES -> SHORT.set(segment, offset, (short) value);
            case Integer.BYTES -> INT.set(segment, offset, (int) value);
            default -> LONG.set(segment, offset, value);
        }
    }

    /** Copies a range to the start of an array. */
    public void getBytes(final long offset, final byte[] to, final int length) {
        if (length > LOOP_COPY_MAX || !isDirect(offset, length)) {
            MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, to, 0, length);
            return;
        }
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            ARRAY_LONG.set(to, at, getLong(offset + at));
        }
        for (; at < length; at++) {
            to[at] = getByte(offset + at);
        }
    }

    /** Copies the first {@code length} bytes of an array to an offset. */
    public void putBytes(final long offset, final byte[] from, final int length) {
        if (length > LOOP_COPY_MAX || !isDirect(offset, length)) {
            MemorySegment.copy(from, 0, segment, ValueLayout.JAVA_BYTE, offset, length);
            return;
        }
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            putLong(offset + at, (long) ARRAY_LONG.get(from, at));
        }
        for (; at < length; at++) {
            putByte(offset + at, from[at]);
        }
    }

    /** Copies a range of a view to an offset. The ranges may overlap. */
    public void putBytes(final long offset, final SegmentView from, final long fromOffset, final int length) {
        final long source = from.address + fromOffset;
        final long target = address + offset;
        if (!isDirect(offset, length) || !from.isDirect(fromOffset, length)) {
            MemorySegment.copy(from.segment, fromOffset, segment, offset, length);
        } else if (length > LOOP_COPY_MAX || (source < target && target < source + length)) {
            MemorySegment.copy(ALL, source, ALL, target, length);
        } else {
            copyInLoop(source, target, length);
        }
        Reference.reachabilityFence(from);
        Reference.reachabilityFence(this);
    }

    private static void copyInLoop(final long source, final long target, final int length) {
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            LONG.set(ALL, target + at, (long) LONG.get(ALL, source + at));
        }
        for (; at < length; at++) {
            BYTE.set(ALL, target + at, (byte) BYTE.get(ALL, source + at));
        }
    }

    // The remaining methods have the memory effects of the VarHandle methods of the same names. They need a native
    // segment.

    public int getIntVolatile(final long offset) {
        try {
            return (int) ALIGNED_INT.getVolatile(ALL, address(offset, Integer.BYTES));
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    public void putIntRelease(final long offset, final int value) {
        try {
            ALIGNED_INT.setRelease(ALL, address(offset, Integer.BYTES), value);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    public void putIntVolatile(final long offset, final int value) {
        putIntRelease(offset, value);
        VarHandle.fullFence();
    }

    /**
     * Like the other atomic updates, this crashes the JVM instead of throwing if it is interpreted and the segment's file
     * has been truncated. Never use it in place of a store.
     */
    public int getAndSetInt(final long offset, final int value) {
        try {
            return (int) ALIGNED_INT.getAndSet(ALL, address(offset, Integer.BYTES), value);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    public int getAndAddInt(final long offset, final int delta) {
        try {
            return (int) ALIGNED_INT.getAndAdd(ALL, address(offset, Integer.BYTES), delta);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    public long getLongVolatile(final long offset) {
        try {
            return (long) ALIGNED_LONG.getVolatile(ALL, address(offset, Long.BYTES));
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    public long getAndAddLong(final long offset, final long delta) {
        try {
            return (long) ALIGNED_LONG.getAndAdd(ALL, address(offset, Long.BYTES), delta);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    public boolean compareAndSetLong(final long offset, final long expected, final long value) {
        try {
            return ALIGNED_LONG.compareAndSet(ALL, address(offset, Long.BYTES), expected, value);
        } finally {
            Reference.reachabilityFence(this);
        }
    }
}
