package org.gatun.engine.totem.srp.buffer;

import static org.gatun.engine.totem.RingCorruptionError.check;

/** A bounded FIFO queue of frame handles. It reports being full one entry before its capacity. Not thread-safe. */
public final class FrameQueue {
    private final int[] handles;
    private int head;
    private int size;

    public FrameQueue(final int capacity) {
        this.handles = new int[capacity];
    }

    public int capacity() {
        return handles.length;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public boolean isFull() {
        return size >= handles.length - 1;
    }

    public void add(final int handle) {
        if (size == handles.length) {
            throw new IllegalStateException("queue overrun: capacity=" + handles.length);
        }
        int tail = head + size;
        if (tail >= handles.length) {
            tail -= handles.length;
        }
        handles[tail] = handle;
        size++;
    }

    /** Returns the head of the queue without removing it. The queue must not be empty. */
    public int first() {
        check(size > 0, "the frame queue is not empty");
        return handles[head];
    }

    public int remove() {
        final int handle = first();
        head = head + 1 == handles.length ? 0 : head + 1;
        size--;
        return handle;
    }

    public void clear(final FramePool store) {
        while (size > 0) {
            store.free(remove());
        }
    }
}
