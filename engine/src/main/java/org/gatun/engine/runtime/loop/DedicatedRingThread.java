package org.gatun.engine.runtime.loop;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.runtime.queue.RingQueues;

/** Runs the ring on its own thread ({@code threading: dedicated}). */
public final class DedicatedRingThread implements RingThread {
    private static final long ALIVE_CHECK_MS = 100;

    private final Poller poller = new Poller();
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final DutyCycleTracker cycles = new DutyCycleTracker();
    private final Runnable wakeServices;
    private final Runnable configureThread;
    private AgentLoop loop;
    private Thread thread;
    private volatile RuntimeException failure;

    /**
     * Creates the ring's side without starting its thread.
     *
     * @param wakeServices wakes the service thread
     * @param configureThread sets the scheduling policy of the calling thread
     */
    public DedicatedRingThread(final Runnable wakeServices, final Runnable configureThread) {
        this.wakeServices = wakeServices;
        this.configureThread = configureThread;
    }

    @Override
    public Poller poller() {
        return poller;
    }

    @Override
    public DutyCycleTracker cycles() {
        return cycles;
    }

    @Override
    public void wakeRing() {
        poller.wake();
    }

    @Override
    public void wakeServices() {
        wakeServices.run();
    }

    @Override
    public List<Agent> serviceThreadAgents(final RingQueues queues, final ServiceAgent services, final RingAgent ring) {
        return List.of(new DeliveryAgent(queues), services);
    }

    @Override
    public void start(final RingAgent ring, final Idle idle, final Runnable onStart, final Runnable onFailure) {
        loop = new AgentLoop(poller, idle, cycles, this::runTasks, ring);
        // A daemon thread: the ring is useless once the service thread has exited, for whatever reason.
        final FutureTask<Void> start = new FutureTask<>(
                () -> {
                    configureThread.run();
                    onStart.run();
                },
                null);
        thread = Thread.ofPlatform().name("gatun-ring").daemon().start(() -> {
            start.run();
            if (start.state() != Future.State.SUCCESS) {
                return;
            }
            try {
                loop.run();
            } catch (final RuntimeException e) {
                failure = e;
                onFailure.run();
            } catch (final Error e) {
                failure = new IllegalStateException("ring thread failed: " + e, e);
                onFailure.run();
            }
        });
        try {
            start.get();
        } catch (final ExecutionException e) {
            throw unwrap(e);
        } catch (final InterruptedException e) {
            throw new IllegalStateException("the service thread was interrupted unexpectedly", e);
        }
    }

    private static RuntimeException unwrap(final ExecutionException e) {
        return e.getCause() instanceof final RuntimeException cause
                ? cause
                : new IllegalStateException(
                        "ring thread failed: " + e.getCause().getMessage(), e.getCause());
    }

    /**
     * Runs a task on the ring thread before its next work, and waits for completion. Returns without running it if the
     * ring thread has failed. Exceptions from the task are rethrown, as in shared threading mode.
     */
    @Override
    public void execute(final Runnable task) {
        final FutureTask<Void> future = new FutureTask<>(task, null);
        tasks.add(future);
        poller.wake();
        while (thread.isAlive()) {
            try {
                future.get(ALIVE_CHECK_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (final TimeoutException e) {
                continue;
            } catch (final ExecutionException e) {
                throw unwrap(e);
            } catch (final InterruptedException e) {
                throw new IllegalStateException("the service thread was interrupted unexpectedly", e);
            }
        }
    }

    @Override
    public void awaitTermination() {
        joinThread();
        if (failure != null) {
            throw failure;
        }
    }

    private void joinThread() {
        try {
            thread.join();
        } catch (final InterruptedException e) {
            throw new IllegalStateException("the service thread was interrupted unexpectedly", e);
        }
    }

    /** Stops the ring thread, regardless of how the services ended, and closes its poller. */
    public void close() {
        if (thread != null) {
            stop();
            joinThread();
        }
        poller.close();
    }

    @Override
    public void stop() {
        loop.stop();
    }

    private int runTasks(final long nowNs) {
        int work = 0;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            work++;
        }
        return work;
    }
}
