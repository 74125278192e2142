package org.gatun.engine.totem.srp.buffer;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.util.Arrays;

/**
 * A sliding window of 16,384 consecutive message sequence numbers. Each slot is empty or holds a frame, and counts how
 * often its message was missed. Owns the frames that it holds. Not thread-safe.
 */
public final class SortQueue {
    /** Window size in sequence numbers. */
    public static final int SIZE = 16_384;

    private static final int MASK = SIZE - 1;

    private final FramePool store;
    private final int[] handles = new int[SIZE];
    private final int[] misses = new int[SIZE];
    private int head;

    public SortQueue(final FramePool store, final int head) {
        this.store = store;
        this.head = head;
        Arrays.fill(handles, FramePool.NONE);
    }

    public boolean inRange(final int seq) {
        return Integer.compareUnsigned(seq - head, SIZE) < 0;
    }

    /**
     * Returns the frame with the given sequence number, or {@link FramePool#NONE} if it is missing or out of range.
     */
    public int get(final int seq) {
        return inRange(seq) ? handles[seq & MASK] : FramePool.NONE;
    }

    public boolean contains(final int seq) {
        return get(seq) != FramePool.NONE;
    }

    /**
     * Stores a frame under a sequence number in range. Any previous frame is freed: only the token's owner may assign
     * that number.
     */
    public void put(final int seq, final int handle) {
        check(inRange(seq), "a stored message is within the window");
        check(handle != FramePool.NONE, "a stored message has a frame");
        drop(seq);
        handles[seq & MASK] = handle;
    }

    /** Empties the slot of a sequence number in range and transfers ownership of its frame to the caller. */
    public void take(final int seq) {
        check(contains(seq), "a message that is taken is present");
        handles[seq & MASK] = FramePool.NONE;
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
        final int handle = handles[seq & MASK];
        if (handle != FramePool.NONE) {
            store.free(handle);
            handles[seq & MASK] = FramePool.NONE;
        }
        misses[seq & MASK] = 0;
    }
}
