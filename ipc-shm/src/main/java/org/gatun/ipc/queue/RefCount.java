package org.gatun.ipc.queue;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * A lock-free reference count for a resource that any thread may close. After {@link #close}, no new reference can be
 * taken, and the last holder frees the resource. Thread-safe.
 */
public final class RefCount {
    private static final int CLOSED = Integer.MIN_VALUE;
    /** Index of the counter. The array elements around it are padding against false sharing. */
    private static final int COUNT = 32;

    private final AtomicIntegerArray state = new AtomicIntegerArray(2 * COUNT);

    /** Creates a count with no references. */
    public RefCount() {}

    /** Creates a count with initial references, each of which must be released by one call to {@link #release}. */
    public RefCount(final int references) {
        state.set(COUNT, references);
    }

    /**
     * Takes a reference, which must be released by one call to {@link #release}.
     *
     * @return false if the resource has been closed
     */
    public boolean tryRetain() {
        int count = state.get(COUNT);
        while (count >= 0 && !state.compareAndSet(COUNT, count, count + 1)) {
            count = state.get(COUNT);
        }
        return count >= 0;
    }

    /**
     * Releases a reference.
     *
     * @return true if the resource is closed and this was the last reference
     */
    public boolean release() {
        return state.decrementAndGet(COUNT) == CLOSED;
    }

    /**
     * Prevents new references. Must be called only once.
     *
     * @return true if no reference is held
     */
    public boolean close() {
        return state.getAndAdd(COUNT, CLOSED) == 0;
    }
}
