package org.gatun.tools.metrics;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;

/**
 * Runs each HTTP exchange on a virtual thread, and interrupts the oldest to stay within a limit. The interrupt closes
 * its connection, so clients that stall in the middle of a request can neither fill the heap nor lock others out.
 * Thread-safe.
 */
final class EvictingExecutor implements Executor, AutoCloseable {
    private final int maxThreads;
    private final SequencedSet<Thread> threads = new LinkedHashSet<>();

    EvictingExecutor(final int maxThreads) {
        this.maxThreads = maxThreads;
    }

    @Override
    public synchronized void execute(final Runnable exchange) {
        if (threads.size() == maxThreads) {
            threads.removeFirst().interrupt();
        }
        threads.add(Thread.ofVirtual().start(() -> {
            try {
                exchange.run();
            } finally {
                onExit();
            }
        }));
    }

    private synchronized void onExit() {
        threads.remove(Thread.currentThread());
    }

    /** Interrupts all running exchanges. */
    @Override
    public synchronized void close() {
        threads.forEach(Thread::interrupt);
    }
}
