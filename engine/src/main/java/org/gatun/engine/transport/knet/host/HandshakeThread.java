package org.gatun.engine.transport.knet.host;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.engine.transport.knet.crypto.HandshakeExecutor;

/**
 * The thread that computes handshakes. It inherits the priority of the ring thread, because a node cannot join without
 * it. Both queues are lock-free, so that the ring thread never blocks. The methods are confined to the ring thread.
 */
final class HandshakeThread implements HandshakeExecutor, AutoCloseable {
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedTransferQueue<>(),
            Thread.ofPlatform().name("handshake").daemon().factory());
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private Runnable wake = () -> {};

    /** Sets the thread-safe action that wakes the ring thread. */
    synchronized void setWake(final Runnable action) {
        wake = action;
    }

    private synchronized void wake() {
        wake.run();
    }

    /** Starts the thread eagerly, since thread creation may fail later. */
    void start() {
        thread.prestartCoreThread();
    }

    @Override
    public void execute(final Supplier<Runnable> work) {
        thread.execute(() -> {
            callbacks.add(work.get());
            wake();
            // On a shared CPU, SCHED_RR would let a queue of tasks delay the ring thread for a whole time slice.
            Thread.yield();
        });
    }

    /** Runs the callbacks of the finished tasks, of which each peer has at most two, and returns their number. */
    int doWork() {
        int work = 0;
        for (Runnable callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
            callback.run();
            work++;
        }
        return work;
    }

    /** Stops the thread. A task that is still running no longer wakes the ring thread, whose poller may be closed. */
    @Override
    public void close() {
        setWake(() -> {});
        thread.shutdownNow();
    }
}
