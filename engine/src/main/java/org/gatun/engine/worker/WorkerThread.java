package org.gatun.engine.worker;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * A thread that runs slow tasks in order. As an agent, it runs their callbacks on the event loop. It is started by
 * {@link #start} or the first task, and inherits the priority of that caller. Both queues are lock-free, so that the
 * event loop never blocks. Tasks that must not delay each other need separate instances. Thread-safe.
 */
public final class WorkerThread implements BlockingTaskExecutor, Agent {
    private static final Logger LOG = Loggers.get("MAIN");

    private static final int SHUTDOWN_TIMEOUT_S = 2;

    private final ThreadPoolExecutor thread;
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private Runnable wake = () -> {};

    /** Creates the executor without starting its thread. */
    public WorkerThread(final String name) {
        // A daemon thread, so that a hung disk cannot block process exit.
        thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedTransferQueue<>(),
                Thread.ofPlatform().name(name).daemon().factory());
    }

    /** Sets the thread-safe action that wakes the event loop when a callback is ready. */
    public synchronized void setWake(final Runnable action) {
        wake = action;
    }

    private synchronized void wake() {
        wake.run();
    }

    /** Starts the thread eagerly, since thread creation may fail later. */
    public void start() {
        thread.prestartCoreThread();
    }

    @Override
    public void execute(final Supplier<Runnable> work, final Runnable whenFailed) {
        thread.execute(() -> {
            Runnable next = whenFailed;
            try {
                next = work.get();
            } catch (final RuntimeException | Error e) {
                LOG.error("Background task failed", e);
            }
            callbacks.add(next);
            wake();
            // On a shared CPU, SCHED_RR would let a queue of tasks delay the event loop for a whole time slice.
            Thread.yield();
        });
    }

    /** Submits a task without a callback or wake-up. An exception from it is logged. */
    public void executeDetached(final Runnable work) {
        thread.execute(() -> {
            try {
                work.run();
            } catch (final RuntimeException | Error e) {
                // An uncaught exception would terminate the thread.
                LOG.error("Background task failed", e);
            }
        });
    }

    /** Runs the oldest callback, if there is one, on the calling thread. */
    @Override
    public int doWork(final long nowNs) {
        final Runnable next = callbacks.poll();
        if (next == null) {
            return 0;
        }
        next.run();
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return callbacks.isEmpty() ? nowNs + MAX_SLEEP_NS : nowNs;
    }

    /** Stops accepting tasks. The thread exits once the submitted ones have finished. */
    public void shutdown() {
        thread.shutdown();
    }

    /** Calls {@link #shutdown} and waits up to two seconds for the thread to exit. */
    public void shutdownAndAwait() {
        shutdown();
        try {
            thread.awaitTermination(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Drops the waiting tasks. One that is running no longer wakes the event loop, whose poller may be closed. */
    public void shutdownNow() {
        setWake(() -> {});
        thread.shutdownNow();
    }
}
