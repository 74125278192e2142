package org.gatun.engine.totem.srp.buffer;

import java.lang.foreign.MemorySegment;

/** A bounded FIFO queue for the control messages and tokens that a node sends to itself. Not thread-safe. */
public final class LoopbackQueue {
    private static final int CAPACITY = 256;

    private final FramePool frames;
    private final FrameQueue queue = new FrameQueue(CAPACITY);

    public LoopbackQueue(final FramePool frames) {
        this.frames = frames;
    }

    /**
     * Copies a frame into the queue. If the queue is full, the frame is dropped as on a network, and the protocol
     * retransmits it.
     */
    public void add(final MemorySegment bytes, final long offset, final int length) {
        if (queue.isFull()) {
            return;
        }
        final int handle = frames.allocate(length);
        if (handle != FramePool.NONE) {
            MemorySegment.copy(bytes, offset, frames.segment(handle), frames.offset(handle), length);
            queue.add(handle);
        }
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Removes the oldest frame and returns its handle, which the caller must free. */
    public int remove() {
        return queue.remove();
    }
}
