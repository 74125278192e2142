package org.gatun.engine.totem.srp.buffer;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.gatun.engine.totem.TransportListener.ReceiveBuffer;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.natives.memory.SegmentView;

/**
 * A native memory pool for queued frames. Its slot sizes double from that of a small frame, so a longer one wastes at most
 * half of its slot. The pool grows in blocks and never shrinks, so it does not allocate after warm-up. Its budget is
 * advisory: callers that can wait or drop a frame check {@link #remaining}, and the others, such as a recovery, may exceed
 * it. The arena owns the memory. Not thread-safe.
 */
public final class FramePool {
    /** Maximum frame size of any transport, in bytes. */
    public static final int FRAME_MAX = 65_536;

    /** A frame can grow at its start by its allocated length divided by this; see {@link PooledFrame#prepend}. */
    public static final int HEADROOM_DIVISOR = 32;

    /** The smallest slot size in bytes, which holds the frame of one Ethernet packet. */
    public static final int SMALL_SLOT = 1536;

    private static final int ALIGNMENT = 64;
    private static final int LARGEST_SLOT = FRAME_MAX + ALIGNMENT;
    private static final int BLOCK_BYTES = 4 * LARGEST_SLOT;
    /** The frames that are longer than a small slot. Small ones are bounded by the windows and queues that hold them. */
    private static final int LONG_FRAME_BUDGET = 1 << 11;

    private final Arena arena;
    private final SlotClass[] classes;
    private int longFrames;

    /** The slot for the next received frame, to which the pool has a reference. It is empty until it is kept. */
    private PooledFrame receiving;

    public FramePool(final Arena arena) {
        this.arena = arena;
        classes = IntStream.iterate(SMALL_SLOT, size -> size / 2 < LARGEST_SLOT, size -> 2 * size)
                .mapToObj(size -> new SlotClass(Math.min(size, LARGEST_SLOT)))
                .toArray(SlotClass[]::new);
        check(classes[0].headroom >= ReceiveBuffer.HEADROOM, "a transport stays within its slot");
        receiving = allocate(0);
    }

    /** Allocates an uninitialised frame of {@code length} bytes, at most {@link #FRAME_MAX} and one multicast header. */
    public PooledFrame allocate(final int length) {
        return slotClass(length).allocate(length);
    }

    private SlotClass slotClass(final int length) {
        check(length <= LARGEST_SLOT, "a frame fits a slot");
        int index = 0;
        while (classes[index].slotSize < length) {
            index++;
        }
        return classes[index];
    }

    /** Returns how many more frames of {@code length} bytes are within the budget. */
    public int remaining(final int length) {
        return length <= SMALL_SLOT ? Integer.MAX_VALUE : Math.max(0, LONG_FRAME_BUDGET - longFrames);
    }

    /** Returns a small slot that holds no frame. It stays valid until the next call. */
    public ReceiveBuffer receiveBuffer() {
        if (receiving.length() > 0) {
            receiving.free();
            receiving = allocate(0);
        }
        return receiving;
    }

    /** Returns a received frame as one that the caller must free. It is copied unless it is in the {@link #receiveBuffer}. */
    public PooledFrame keep(final Frame frame) {
        if (frame.segment() != receiving.segment() || frame.offset() != receiving.offset()) {
            return copyOf(frame);
        }
        receiving.wrap(frame.segment(), frame.offset(), frame.length());
        receiving.retain();
        return receiving;
    }

    private PooledFrame copyOf(final Frame frame) {
        final PooledFrame copy = allocate(frame.length());
        frame.copyTo(copy, 0, frame.length());
        return copy;
    }

    /** Moves a frame to the smallest slot that holds it, and returns the frame to use from now on. */
    public PooledFrame shrink(final PooledFrame frame) {
        if (frame.owner == slotClass(frame.length())) {
            return frame;
        }
        final PooledFrame copy = copyOf(frame);
        frame.free();
        return copy;
    }

    /** A frame that occupies a slot of the pool. It must not be pointed at other bytes. */
    public static final class PooledFrame extends Frame implements ReceiveBuffer {
        private final SlotClass owner;
        /** The offset of the slot in its block, after the headroom. */
        private final long slotOffset;

        private PooledFrame nextFree;
        private int references;
        private long queuedAfterNs;

        private PooledFrame(final SlotClass owner, final MemorySegment block, final long slotOffset) {
            super(block);
            this.owner = owner;
            this.slotOffset = slotOffset;
        }

        /** For a frame in a send queue, returns the time of the last token visit before it was queued. */
        public long queuedAfterNs() {
            return queuedAfterNs;
        }

        public void setQueuedAfterNs(final long timeNs) {
            queuedAfterNs = timeNs;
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

        /** Returns the bytes of the frame's slot, to which it can grow. */
        public int capacity() {
            return owner.slotSize;
        }

        /** Keeps the frame valid until one more call of {@link #free}. */
        public void retain() {
            check(references > 0, "a free frame is not retained");
            references++;
        }

        /** Gives up one reference. The last one returns the frame to the pool. */
        public void free() {
            check(references > 0, "a frame is freed once");
            if (--references == 0) {
                owner.release(this);
            }
        }
    }

    private final class SlotClass {
        private final int slotSize;
        private final int headroom;
        /** What a slot in use adds to {@link #longFrames}. */
        private final int weight;

        private PooledFrame firstFree;

        SlotClass(final int slotSize) {
            this.slotSize = slotSize;
            this.headroom = Math.ceilDiv(slotSize / HEADROOM_DIVISOR, ALIGNMENT) * ALIGNMENT;
            this.weight = slotSize > SMALL_SLOT ? 1 : 0;
        }

        PooledFrame allocate(final int length) {
            if (firstFree == null) {
                grow();
            }
            final PooledFrame frame = firstFree;
            firstFree = frame.nextFree;
            longFrames += weight;
            frame.references = 1;
            // The slot's old header must not decide the byte order.
            frame.wrap(frame.segment(), frame.slotOffset, 0).setLength(length);
            return frame;
        }

        void release(final PooledFrame frame) {
            longFrames -= weight;
            push(frame);
        }

        private void push(final PooledFrame frame) {
            frame.nextFree = firstFree;
            firstFree = frame;
        }

        private void grow() {
            final long stride = (long) headroom + slotSize;
            final int blockSlots = BLOCK_BYTES / slotSize;
            final MemorySegment block = arena.allocate(blockSlots * stride, ALIGNMENT);
            for (int slot = blockSlots - 1; slot >= 0; slot--) {
                push(new PooledFrame(this, block, slot * stride + headroom));
            }
        }
    }
}
