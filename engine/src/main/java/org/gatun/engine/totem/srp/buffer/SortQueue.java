package org.gatun.engine.totem.srp.buffer;

import static org.gatun.engine.totem.RingCorruptionError.check;

import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;

/**
 * A sliding window of 16,384 consecutive message sequence numbers. Each slot is empty or holds a frame, and counts how
 * often its message was missed. Owns the frames that it holds. Not thread-safe.
 */
public final class SortQueue {
    /** Window size in sequence numbers. */
    public static final int SIZE = 16_384;

    private static final int MASK = SIZE - 1;

    private final PooledFrame[] frames = new PooledFrame[SIZE];
    private final int[] misses = new int[SIZE];
    /** One bit for each slot, set while it holds a skip. */
    private final long[] skips = new long[SIZE / Long.SIZE];

    private int head;

    public SortQueue(final int head) {
        this.head = head;
    }

    public boolean inRange(final int seq) {
        return Integer.compareUnsigned(seq - head, SIZE) < 0;
    }

    /** Returns the frame with the given sequence number, or null if it is missing or out of range. */
    public PooledFrame get(final int seq) {
        return inRange(seq) ? frames[seq & MASK] : null;
    }

    public boolean contains(final int seq) {
        return get(seq) != null;
    }

    /**
     * Stores a frame under a sequence number in range. Any previous frame is freed: only the member that holds the token or a
     * reservation for that number may assign it.
     */
    public void put(final int seq, final PooledFrame frame) {
        check(inRange(seq), "a stored message is within the window");
        check(frame != null, "a stored message has a frame");
        drop(seq);
        frames[seq & MASK] = frame;
    }

    /** Empties the slot of a sequence number in range and transfers ownership of its frame to the caller. */
    public void take(final int seq) {
        check(contains(seq), "a message that is taken is present");
        empty(seq);
    }

    /** Records that a stored frame is a skip. */
    public void markSkip(final int seq) {
        check(contains(seq), "a skip is stored before it is reported");
        skips[(seq & MASK) / Long.SIZE] |= 1L << seq;
    }

    /** Returns a mask with bit i set if {@code base + i} is a stored skip. The base must be a multiple of 64. */
    public long skips(final int base) {
        final int freed = Math.max(0, head - base);
        return inRange(base + Long.SIZE - 1) ? skips[(base & MASK) / Long.SIZE] & -1L << freed : 0;
    }

    /** Returns the miss count of a sequence number in range that has no frame yet. */
    public int misses(final int seq) {
        return misses[seq & MASK];
    }

    /** Increments and returns the miss count of a sequence number in range. */
    public int miss(final int seq) {
        check(inRange(seq), "a missing message is within the window");
        return ++misses[seq & MASK];
    }

    /** Frees all frames up to and including {@code seq}, which must be in range, and advances the window. */
    public void release(final int seq) {
        while (inRange(seq)) {
            drop(head);
            head++;
        }
    }

    /** Empties the window and moves it to {@code newHead}. */
    public void reset(final int newHead) {
        for (int i = 0; i < SIZE; i++) {
            drop(i);
        }
        head = newHead;
    }

    private void drop(final int seq) {
        final PooledFrame frame = frames[seq & MASK];
        if (frame != null) {
            frame.free();
            empty(seq);
        }
        misses[seq & MASK] = 0;
    }

    private void empty(final int seq) {
        frames[seq & MASK] = null;
        skips[(seq & MASK) / Long.SIZE] &= ~(1L << seq);
    }
}
