package org.gatun.bench.stress;

import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Reuses fixtures that are too expensive to create for each of jcstress's millions of trials. Thread-safe. */
public final class Pool<T> {
    private final Queue<T> idle = new ConcurrentLinkedQueue<>();
    private final Callable<T> factory;

    public Pool(final Callable<T> factory) {
        this.factory = factory;
    }

    /** Returns an idle fixture, or a new one. */
    public T acquire() {
        final T fixture = idle.poll();
        try {
            return fixture != null ? fixture : factory.call();
        } catch (final Exception e) {
            throw new IllegalStateException("cannot create a fixture", e);
        }
    }

    public void release(final T fixture) {
        idle.add(fixture);
    }
}
