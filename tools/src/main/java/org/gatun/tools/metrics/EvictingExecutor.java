package org.gatun.tools.metrics;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Runs the task of each connection on a virtual thread, and interrupts the oldest to stay within a limit. The interrupt closes
 * its connection, so clients that stall in the middle of a request can neither fill the heap nor lock others out.
 * Thread-safe.
 */
final class EvictingExecutor implements Executor, AutoCloseable {
    private final int maxThreads;
    private final SequencedSet<Thread> threads = new LinkedHashSet<>();
    /** Also counts the evicted threads that have not exited yet, so that a flood cannot pile them up. */
    private final Semaphore capacity;

    EvictingExecutor(final int maxThreads) {
        this.maxThreads = maxThreads;
        capacity = new Semaphore(maxThreads + 1, true);
    }

    @Override
    public void execute(final Runnable task) {
        capacity.acquireUninterruptibly();
        start(task);
    }

    private synchronized void start(final Runnable task) {
        if (threads.size() == maxThreads) {
            threads.removeFirst().interrupt();
        }
        threads.add(Thread.ofVirtual().start(() -> {
            try {
                task.run();
            } finally {
                onExit();
            }
        }));
    }

    private synchronized void onExit() {
        threads.remove(Thread.currentThread());
        capacity.release();
    }

    /** Interrupts all running tasks. */
    @Override
    public synchronized void close() {
        threads.forEach(Thread::interrupt);
    }
}
