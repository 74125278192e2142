package org.gatun.engine.totem.srp.buffer;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * A native memory pool for queued frames, with two slot sizes. A frame is identified by an int handle. The pool grows
 * in blocks up to a fixed limit and never shrinks, so it does not allocate after warm-up. The arena owns the memory.
 * Not thread-safe.
 */
public final class FramePool {
    /** The handle that refers to no frame. */
    public static final int NONE = -1;
    /** Maximum frame size of any transport, in bytes. */
    public static final int FRAME_MAX = 65_536;

    private static final int SMALL_SLOT = 1536;
    private static final int LARGE_SLOT = FRAME_MAX + 64;
    private static final int SMALL_LIMIT = 1 << 16;
    private static final int LARGE_LIMIT = 1 << 11;
    /** Large slots reserved for the next frames to be delivered. Without them, a full pool could never drain. */
    private static final int LARGE_RESERVE = 64;

    private static final int LARGE = 1 << 20;

    private final SlotClass small;
    private final SlotClass large;

    public FramePool(final Arena arena) {
        small = new SlotClass(arena, SMALL_SLOT, SMALL_LIMIT, 512);
        large = new SlotClass(arena, LARGE_SLOT, LARGE_LIMIT, 16);
    }

    /**
     * Allocates an uninitialised frame of {@code length} bytes.
     *
     * @return the handle, or {@link #NONE} if the frame is too long or no unreserved slot is free
     */
    public int allocate(final int length) {
        return length > SMALL_SLOT && large.remaining() <= LARGE_RESERVE ? NONE : allocateUrgent(length);
    }

    /** Like {@link #allocate}, but may use the reserved slots. Intended for the next message to be delivered. */
    public int allocateUrgent(final int length) {
        if (length <= SMALL_SLOT) {
            return small.allocate(length);
        }
        if (length > LARGE_SLOT) {
            return NONE;
        }
        final int slot = large.allocate(length);
        return slot == NONE ? NONE : slot | LARGE;
    }

    /** Returns how many more frames of {@code length} bytes {@link #allocate} can provide. */
    public int remaining(final int length) {
        return length <= SMALL_SLOT ? small.remaining() : Math.max(0, large.remaining() - LARGE_RESERVE);
    }

    public void free(final int handle) {
        of(handle).free(handle & ~LARGE);
    }

    public MemorySegment segment(final int handle) {
        return of(handle).segment(handle & ~LARGE);
    }

    public long offset(final int handle) {
        return of(handle).offset(handle & ~LARGE);
    }

    public int length(final int handle) {
        return of(handle).lengths[handle & ~LARGE];
    }

    public void setLength(final int handle, final int length) {
        of(handle).lengths[handle & ~LARGE] = length;
    }

    /**
     * Moves a frame from a large slot to a small one if it fits.
     *
     * @return the handle to use from now on
     */
    public int compact(final int handle) {
        if ((handle & LARGE) == 0 || length(handle) > SMALL_SLOT) {
            return handle;
        }
        final int length = length(handle);
        final int copy = small.allocate(length);
        if (copy == NONE) {
            return handle;
        }
        copy(handle, copy, 0, length);
        free(handle);
        return copy;
    }

    /** Copies the first {@code length} bytes of one frame to the given position in another. */
    public void copy(final int from, final int to, final int position, final int length) {
        MemorySegment.copy(segment(from), offset(from), segment(to), offset(to) + position, length);
    }

    private SlotClass of(final int handle) {
        return (handle & LARGE) == 0 ? small : large;
    }

    private static final class SlotClass {
        private final Arena arena;
        private final int slotSize;
        private final int limit;
        private final int blockSlots;
        private final int blockShift;
        private MemorySegment[] blocks = new MemorySegment[0];
        private int[] lengths = new int[0];
        private int[] free = new int[0];
        private boolean[] inUse = new boolean[0];
        private int freeCount;

        SlotClass(final Arena arena, final int slotSize, final int limit, final int blockSlots) {
            this.arena = arena;
            this.slotSize = slotSize;
            this.limit = limit;
            this.blockSlots = blockSlots;
            this.blockShift = Integer.numberOfTrailingZeros(blockSlots);
        }

        int allocate(final int length) {
            if (freeCount == 0 && !grow()) {
                return NONE;
            }
            final int slot = free[--freeCount];
            lengths[slot] = length;
            inUse[slot] = true;
            return slot;
        }

        void free(final int slot) {
            check(inUse[slot], "a frame is freed once");
            inUse[slot] = false;
            free[freeCount++] = slot;
        }

        MemorySegment segment(final int slot) {
            return blocks[slot >>> blockShift];
        }

        long offset(final int slot) {
            return (long) (slot & blockSlots - 1) * slotSize;
        }

        int remaining() {
            return freeCount + limit - lengths.length;
        }

        private boolean grow() {
            final int slots = lengths.length;
            if (slots == limit) {
                return false;
            }
            blocks = Arrays.copyOf(blocks, blocks.length + 1);
            blocks[blocks.length - 1] = arena.allocate((long) blockSlots * slotSize, 64);
            lengths = Arrays.copyOf(lengths, slots + blockSlots);
            inUse = Arrays.copyOf(inUse, slots + blockSlots);
            free = Arrays.copyOf(free, slots + blockSlots);
            for (int slot = slots + blockSlots - 1; slot >= slots; slot--) {
                free[freeCount++] = slot;
            }
            return true;
        }
    }
}
