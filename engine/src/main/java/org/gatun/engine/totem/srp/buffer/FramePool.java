package org.gatun.engine.totem.srp.buffer;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.Packet;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.natives.memory.SegmentView;

/**
 * A native memory pool for queued frames, with two slot sizes. The pool grows in blocks and never shrinks, so it does not
 * allocate after warm-up. Its budget is advisory: callers that can wait or drop a frame check {@link #remaining}, and the
 * others, such as a recovery, may exceed it. The arena owns the memory. Not thread-safe.
 */
public final class FramePool {
    /** Maximum frame size of any transport, in bytes. */
    public static final int FRAME_MAX = 65_536;

    /** A frame can grow at its start by its allocated length divided by this; see {@link PooledFrame#prepend}. */
    public static final int HEADROOM_DIVISOR = 32;

    private static final int ALIGNMENT = 64;
    private static final int SMALL_SLOT = 1536;
    private static final int LARGE_SLOT = FRAME_MAX + 64;
    private static final int SMALL_BUDGET = 1 << 16;
    private static final int LARGE_BUDGET = 1 << 11;

    private final SlotClass small;
    private final SlotClass large;

    public FramePool(final Arena arena) {
        small = new SlotClass(arena, SMALL_SLOT, SMALL_BUDGET, 512);
        large = new SlotClass(arena, LARGE_SLOT, LARGE_BUDGET, 16);
    }

    /** Allocates an uninitialised frame of {@code length} bytes, at most {@link #FRAME_MAX} and one multicast header. */
    public PooledFrame allocate(final int length) {
        check(length <= LARGE_SLOT, "a frame fits a slot");
        return slotClass(length).allocate(length);
    }

    private SlotClass slotClass(final int length) {
        return length <= SMALL_SLOT ? small : large;
    }

    /** Returns how many more frames of {@code length} bytes are within the budget. */
    public int remaining(final int length) {
        return Math.max(0, slotClass(length).remaining);
    }

    /**
     * Moves a frame to the slot size that {@link #allocate} chooses for {@code capacity} bytes, unless it has that size.
     * Its length stays the same, and must not exceed the capacity.
     *
     * @return the frame to use from now on
     */
    public PooledFrame resize(final PooledFrame frame, final int capacity) {
        if (frame.owner == slotClass(capacity)) {
            return frame;
        }
        final PooledFrame copy = allocate(capacity);
        copy.setLength(frame.length());
        frame.copyTo(copy, 0, frame.length());
        frame.free();
        return copy;
    }

    /** A frame that occupies a slot of the pool. It must not be pointed at other bytes. A multicast is also a packet. */
    public static final class PooledFrame extends Frame implements Packet {
        private final SlotClass owner;
        /** The offset of the slot in its block, after the headroom. */
        private final long slotOffset;

        private PooledFrame nextFree;
        private int references;

        private PooledFrame(final SlotClass owner, final MemorySegment block, final long slotOffset) {
            super(block);
            this.owner = owner;
            this.slotOffset = slotOffset;
        }

        /** Adds uninitialised bytes before the frame. It is little-endian afterwards. */
        public void prepend(final int count) {
            check(offset() - count >= slotOffset - owner.headroom, "a frame stays within its slot");
            final int length = length() + count;
            wrap(segment(), offset() - count, 0).setLength(length);
        }

        /** Copies bytes to the end of the frame. */
        public void append(final SegmentView from, final long fromOffset, final int count) {
            check(offset() + length() + count <= slotOffset + owner.slotSize, "a frame stays within its slot");
            putBytes(length(), from, fromOffset, count);
            setLength(length() + count);
        }

        @Override
        public long payloadOffset() {
            return offset() + McastMessage.LENGTH;
        }

        @Override
        public int payloadLength() {
            return length() - McastMessage.LENGTH;
        }

        @Override
        public void retain() {
            check(references > 0, "a free frame is not retained");
            references++;
        }

        /** Gives up one reference. The last one returns the frame to the pool. */
        @Override
        public void free() {
            check(references > 0, "a frame is freed once");
            if (--references == 0) {
                owner.remaining++;
                owner.push(this);
            }
        }
    }

    private static final class SlotClass {
        private final Arena arena;
        private final int slotSize;
        private final int headroom;
        private final int blockSlots;
        /** The budget less the slots in use, which may be negative. */
        private int remaining;

        private PooledFrame firstFree;

        SlotClass(final Arena arena, final int slotSize, final int budget, final int blockSlots) {
            this.arena = arena;
            this.slotSize = slotSize;
            this.headroom = Math.ceilDiv(slotSize / HEADROOM_DIVISOR, ALIGNMENT) * ALIGNMENT;
            this.remaining = budget;
            this.blockSlots = blockSlots;
        }

        PooledFrame allocate(final int length) {
            if (firstFree == null) {
                grow();
            }
            final PooledFrame frame = firstFree;
            firstFree = frame.nextFree;
            remaining--;
            frame.references = 1;
            // The slot's old header must not decide the byte order.
            frame.wrap(frame.segment(), frame.slotOffset, 0).setLength(length);
            return frame;
        }

        void push(final PooledFrame frame) {
            frame.nextFree = firstFree;
            firstFree = frame;
        }

        private void grow() {
            final long stride = (long) headroom + slotSize;
            final MemorySegment block = arena.allocate(blockSlots * stride, ALIGNMENT);
            for (int slot = blockSlots - 1; slot >= 0; slot--) {
                push(new PooledFrame(this, block, slot * stride + headroom));
            }
        }
    }
}
