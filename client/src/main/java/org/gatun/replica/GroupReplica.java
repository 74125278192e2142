package org.gatun.replica;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.ipc.api.CsError;

/**
 * A {@link Replica} that runs the replication protocol over a process group. The group listener never blocks on
 * backpressure; blocking sends run on separate threads.
 */
public final class GroupReplica implements Replica {
    /** Interval in milliseconds at which the sender thread checks whether the session was closed. */
    private static final long CLOSE_CHECK_INTERVAL_MS = 100;

    /** Interval between protocol ticks. Only a hung replica takes this long to respond. */
    private static final long TICK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    /** Maximum size in bytes of a message that is offered on the calling thread. Longer ones take too long to send. */
    private static final int MAX_INLINE_BYTES = 16 * 1024;

    private final BlockingQueue<ByteBuffer> outbox = new LinkedBlockingQueue<>();
    /** Number of queued or in-progress sends, which later messages must not overtake. */
    private final AtomicInteger queuedSends = new AtomicInteger();
    /** Guards the core and the state machine. */
    private final Object lock = new Object();

    private final ListenerDispatcher dispatcher;
    private final ReplicaCore core;
    private final Thread sender = Thread.ofVirtual().name("gatun-replica").unstarted(this::sendAll);
    private volatile Group group;
    /** Time of the last view or tick, from {@code System.nanoTime()}. */
    private volatile long lastTickNs;

    private Throwable failure;

    private GroupReplica(final ListenerDispatcher dispatcher, final StateMachine machine, final PartitionPolicy rule) {
        this.dispatcher = dispatcher;
        core = new ReplicaCore(
                machine,
                rule,
                new ReplicaCore.MessageSender() {
                    @Override
                    public void send(final ByteBuffer message) {
                        if (queuedSends.get() > 0 || !tryOffer(message)) {
                            queuedSends.incrementAndGet();
                            outbox.add(message);
                        }
                    }

                    @Override
                    public void sendChunks(final List<ByteBuffer> parts) {
                        Thread.ofVirtual().name("gatun-replica-state").start(() -> sendAll(parts));
                    }
                },
                new SecureRandom()::nextLong);
    }

    /**
     * Creates a replica and joins its group.
     *
     * @param dispatcher the event loop of {@code gatun}
     */
    public static Replica start(
            final Gatun gatun,
            final ListenerDispatcher dispatcher,
            final String name,
            final StateMachine machine,
            final PartitionPolicy rule) {
        final GroupReplica replica = new GroupReplica(dispatcher, machine, rule);
        gatun.join(name, replica.new Listener());
        replica.sender.start();
        return replica;
    }

    private void sendAll() {
        try {
            while (!group.isClosed()) {
                final ByteBuffer message = outbox.poll(CLOSE_CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
                if (message != null) {
                    send(message);
                    queuedSends.decrementAndGet();
                }
                if (System.nanoTime() - lastTickNs > TICK_INTERVAL_NS) {
                    lastTickNs = System.nanoTime();
                    runLocked(core::onTick);
                }
            }
        } catch (final InterruptedException e) {
            // The replica was closed, so this thread ends.
        } catch (final RuntimeException | Error e) {
            fail(e);
        }
        failPending();
    }

    private void sendAll(final List<ByteBuffer> messages) {
        try {
            messages.forEach(this::send);
        } catch (final RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Tries the fast path: a non-blocking send on the calling thread. */
    private boolean tryOffer(final ByteBuffer message) {
        try {
            return message.remaining() <= MAX_INLINE_BYTES && group.offer(message);
        } catch (final GatunException e) {
            return false;
        }
    }

    private void send(final ByteBuffer message) {
        try {
            group.send(message);
        } catch (final GatunException e) {
            // If the engine or the group is gone, the message is obsolete, because a new view will follow.
            if (e.error() != CsError.BAD_HANDLE && e.error() != CsError.INTERRUPT && e.error() != CsError.LIBRARY) {
                if (ReplicaCore.isCommand(message)) {
                    runLocked(() -> core.reject(message, e));
                } else {
                    fail(e);
                }
            }
        }
    }

    private final class Listener implements GroupListener {
        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            update(() -> core.message(from, message));
        }

        @Override
        public void onJoin(final Group joined) {
            group = joined;
        }

        @Override
        public void onDisconnect() {
            update(core::disconnect);
        }

        @Override
        public void onView(final View view) {
            lastTickNs = System.nanoTime();
            update(() -> core.view(view, group.self()));
        }
    }

    private void update(final Runnable event) {
        try {
            runLocked(event);
        } catch (final RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    /**
     * Runs an action under the lock, then completes finished submissions outside it, because their callbacks may run
     * arbitrary code.
     */
    private void runLocked(final Runnable event) {
        final List<SubmittedCommand> done;
        synchronized (lock) {
            event.run();
            done = core.drainCompleted();
        }
        done.forEach(SubmittedCommand::complete);
    }

    /**
     * Records a failure and leaves the group, so that other replicas neither count on this one nor receive its possibly
     * inconsistent state.
     */
    private void fail(final Throwable reason) {
        synchronized (lock) {
            failure = reason;
        }
        close();
    }

    /** Fails all pending submissions. */
    private void failPending() {
        runLocked(() -> core.rejectAll(reason()));
    }

    private GatunException reason() {
        return failure == null
                ? new GatunException("replica " + group.name() + " is closed", CsError.BAD_HANDLE)
                : new GatunException(
                        "replica " + group.name() + " has failed: " + failure, CsError.FAILED_OPERATION, failure);
    }

    private SubmittedCommand enqueue(final byte[] command) {
        final SubmittedCommand submission;
        synchronized (lock) {
            submission = core.submit(command);
        }
        if (group.isClosed()) {
            // The thread that closed the replica may have missed this submission.
            failPending();
        }
        return submission;
    }

    @Override
    public CompletableFuture<byte[]> submitAsync(final byte[] command) {
        return enqueue(command.clone()).result;
    }

    @Override
    public byte[] submit(final byte[] command) {
        return submit(command, FOREVER);
    }

    @Override
    public byte[] submit(final byte[] command, final Duration timeout) {
        return await(command.clone(), timeout);
    }

    private byte[] await(final byte[] command, final Duration timeout) {
        dispatcher.checkNotInListener();
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        final long startNs = System.nanoTime();
        final SubmittedCommand submission = enqueue(command);
        try {
            pollFor(submission, timeoutNs);
            return submission.result.get(timeoutNs - (System.nanoTime() - startNs), TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw new GatunException(
                    "replica " + group.name()
                            + ": timed out. At first start a replica must be running on every node; after that, on a "
                            + "majority. Current members: " + group.view().members(),
                    CsError.TIMEOUT);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatunException("interrupted", CsError.INTERRUPT, e);
        } catch (final ExecutionException e) {
            throw (GatunException) e.getCause();
        } finally {
            synchronized (lock) {
                core.abandon(submission);
            }
        }
    }

    /**
     * Polls until the submission completes. Suppresses the replica's own failure, which is reported through the result
     * instead.
     */
    private void pollFor(final SubmittedCommand submission, final long timeoutNs) {
        try {
            dispatcher.pollFor(submission.result, timeoutNs);
        } catch (final RuntimeException | Error e) {
            synchronized (lock) {
                if (e != failure) {
                    throw e;
                }
            }
        }
    }

    @Override
    public <T> T read(final Supplier<T> query) {
        return read(query, FOREVER);
    }

    @Override
    public <T> T read(final Supplier<T> query, final Duration timeout) {
        await(null, timeout);
        synchronized (lock) {
            if (failure != null) {
                throw reason();
            }
            return query.get();
        }
    }

    @Override
    public void close() {
        group.close();
        sender.interrupt();
        failPending();
    }
}
