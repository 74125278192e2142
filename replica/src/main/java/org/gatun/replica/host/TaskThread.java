package org.gatun.replica.host;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A daemon thread that runs tasks in order. It starts with the first task. Thread-safe. */
final class TaskThread {
    private final ExecutorService executor;
    private volatile Thread thread;

    TaskThread(final String name) {
        // A platform thread, because the application's virtual threads could keep a virtual one from running.
        executor = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> thread = Thread.ofPlatform().name(name).daemon().unstarted(task),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Queues a task, or discards it after {@link #shutdown}. */
    void execute(final Runnable task) {
        executor.execute(task);
    }

    boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    /** Lets the thread exit after the queued tasks. */
    void shutdown() {
        executor.shutdown();
    }

    /** Waits for the thread to exit, unless it is the calling thread. An interrupt stays set, and ends the wait. */
    void awaitTermination(final long timeoutNs) {
        try {
            if (!isCurrent()) {
                executor.awaitTermination(timeoutNs, TimeUnit.NANOSECONDS);
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
