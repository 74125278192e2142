package org.gatun.engine.runtime.loop;

import java.lang.foreign.Arena;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.runtime.queue.CommandQueue;
import org.gatun.engine.runtime.queue.DeliveryQueue;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.pg.MessageUnpacker;
import org.gatun.engine.totem.pg.PacketListener;

/**
 * Runs the ring on its own thread ({@code threading: dedicated}), connected to the services by a queue in each
 * direction. Methods are called on the service thread unless noted otherwise.
 */
public final class DedicatedRingThread implements Executor {
    /** The maximum number of messages and commands taken from the services per duty cycle. */
    private static final int MULTICASTS_PER_CYCLE = 256;
    /** The maximum number of ring events delivered to the services per duty cycle. */
    private static final int EVENTS_PER_CYCLE = 256;

    private static final long ALIVE_CHECK_MS = 100;
    private static final long SERVICES_BEHIND_PAUSE_NS = 50_000;

    private final Poller poller = new Poller();
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final DutyCycleTracker cycles = new DutyCycleTracker();
    private final Arena arena;
    private final DeliveryQueue deliveries;
    private final MessageUnpacker services;
    private CommandQueue multicasts;
    private AgentLoop loop;
    private Thread thread;
    private volatile RuntimeException failure;

    /**
     * Creates the ring's side without starting its thread.
     *
     * @param arena a shared arena that owns the queue buffers
     * @param wakeServices wakes the service thread
     * @param services receives the ring's packets on the service thread
     */
    public DedicatedRingThread(final Arena arena, final Runnable wakeServices, final MessageUnpacker services) {
        this.arena = arena;
        this.services = services;
        this.deliveries = new DeliveryQueue(arena, wakeServices);
    }

    /** Returns the poller for the ring's file descriptors. */
    public Poller poller() {
        return poller;
    }

    /** Returns the duty cycle statistics of the ring thread. */
    public DutyCycleTracker cycles() {
        return cycles;
    }

    /** Returns the listener through which the group layer delivers to the services. */
    public PacketListener deliveries() {
        return deliveries;
    }

    /**
     * Returns a proxy of the group layer for use on the service thread. Call once, after the layer is bound to its
     * ring.
     */
    public TotemGroupSender serviceProxy(final GroupLayer groups) {
        multicasts = new CommandQueue(
                arena,
                poller::wake,
                groups.localNodeId(),
                groups.bytesPerUnit(),
                groups.maximumBytes(),
                groups.capacity(),
                () -> services.onSynchronisation(false));
        return multicasts;
    }

    /** Returns the agent that delivers ring events to the services on their thread. */
    public Agent deliveryAgent() {
        return new DeliveryAgent();
    }

    /**
     * Starts the ring thread and waits until it is initialized.
     *
     * @param owner the ring agent's owner number in {@link #poller()}
     * @param onStart runs first on the new thread; this method rethrows its exceptions
     * @param onFailure runs last on that thread if the ring fails, after which {@link #awaitTermination} throws
     */
    public void start(
            final RingAgent ring,
            final GroupLayer groups,
            final int owner,
            final Idle idle,
            final Runnable onStart,
            final Runnable onFailure) {
        final QueuedRingAgent agent = new QueuedRingAgent(ring, groups);
        poller.owner(owner, agent);
        loop = new AgentLoop(poller, idle, cycles, agent);
        // A daemon thread: the ring is useless once the service thread has exited, for whatever reason.
        final FutureTask<Void> start = new FutureTask<>(onStart, null);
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

    /**
     * Waits for the ring thread to exit after it was {@linkplain #stop stopped} or has failed.
     *
     * @throws RuntimeException the exception that the thread failed with
     */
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

    /** Stops the ring thread's loop after the current cycle. Thread-safe. */
    public void stop() {
        loop.stop();
    }

    /** Wraps the ring agent and services its queues. Confined to the ring thread. */
    private final class QueuedRingAgent implements Agent, Poller.Source {
        private final RingAgent ring;
        private final GroupLayer groups;
        private long lastPolled = -1;

        QueuedRingAgent(final RingAgent ring, final GroupLayer groups) {
            this.ring = ring;
            this.groups = groups;
        }

        @Override
        public void onReady(final long data, final int events, final long nowNs) {
            if (isBehind()) {
                // Apply backpressure: unread datagrams stay in the socket and keep the descriptor ready.
                LockSupport.parkNanos(SERVICES_BEHIND_PAUSE_NS);
                return;
            }
            // Take pending multicasts first, so that they are sent during this token visit.
            takeMulticasts();
            ring.onReady(data, events, nowNs);
        }

        @Override
        public int doWork(final long nowNs) {
            int work = 0;
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
                work++;
            }
            isBehind();
            work += takeMulticasts() + ring.doWork(nowNs);
            multicasts.publishCapacity(groups.freeUnits());
            return work;
        }

        @Override
        public long nextDeadlineNs(final long nowNs) {
            if (!tasks.isEmpty() || multicasts.published() != lastPolled) {
                return nowNs;
            }
            final long next = ring.nextDeadlineNs(nowNs);
            final long retry = nowNs + SERVICES_BEHIND_PAUSE_NS;
            return deliveries.isBacklogged() && retry - next < 0 ? retry : next;
        }

        private boolean isBehind() {
            deliveries.drainBacklog();
            return deliveries.isBacklogged();
        }

        private int takeMulticasts() {
            final long published = multicasts.published();
            final int count =
                    multicasts.poll(groups, deliveries.configurations(), MULTICASTS_PER_CYCLE, groups::isSynchronising);
            // Messages blocked by a full send queue wait for the token, so do not poll for them again.
            lastPolled = count < MULTICASTS_PER_CYCLE ? published : -1;
            return count;
        }
    }

    /** Delivers ring events to the services. Confined to the service thread. */
    private final class DeliveryAgent implements Agent {
        @Override
        public int doWork(final long nowNs) {
            return deliveries.poll(services, EVENTS_PER_CYCLE, multicasts::configurationReported);
        }

        @Override
        public long nextDeadlineNs(final long nowNs) {
            return deliveries.isEmpty() ? nowNs + AgentLoop.MAX_SLEEP_NS : nowNs;
        }
    }
}
