package org.gatun.replica;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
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
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.ListenerDispatcher;

/**
 * A {@link Replica} that runs the replication protocol over a process group. The group listener never blocks on
 * backpressure; blocking sends run on separate threads.
 */
final class GroupReplica implements Replica {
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
    private final Runnable onClose;
    private final PartitionPolicy policy;
    private final ReplicaCore core;
    /** The state machine's initial state. */
    private final Snapshot initialState;

    private final Thread sender = Thread.ofVirtual().name("gatun-replica").unstarted(this::sendAll);
    private volatile Group group;
    /** Time of the last view or tick, from {@code System.nanoTime()}. */
    private volatile long lastTickNs;

    private Throwable failure;
    /** Completed after the next event, for threads that wait for a condition; {@code null} if there are none. */
    private CompletableFuture<Void> nextEvent;

    GroupReplica(
            final ListenerDispatcher dispatcher,
            final StateMachine machine,
            final PartitionPolicy rule,
            final Runnable onClose) {
        this.dispatcher = dispatcher;
        this.onClose = onClose;
        policy = rule;
        initialState = snapshotOf(machine::snapshot);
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
                    public void sendSnapshot(final SnapshotSender transfer, final Snapshot snapshot) {
                        Thread.ofVirtual()
                                .name("gatun-replica-state")
                                .start(() -> transfer.send(snapshot, GroupReplica.this::send));
                    }

                    @Override
                    public void onSnapshotFailure(final Throwable cause) {
                        System.getLogger(Replica.class.getName())
                                .log(Level.WARNING, "Cannot take a snapshot of " + group.name(), cause);
                    }
                },
                new SecureRandom()::nextLong,
                new LogClock(() -> ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()), System::nanoTime));
    }

    private static Snapshot snapshotOf(final Snapshot.Source source) {
        try {
            return Snapshot.of(source);
        } catch (final IOException e) {
            throw new GatunException("cannot take a snapshot: " + e, CsError.FAILED_OPERATION, e);
        }
    }

    /** Joins the group, and waits until this replica has the state or knows that none is available. */
    Replica start(final Gatun gatun, final String groupName) {
        try {
            gatun.join(groupName, new Listener());
        } catch (final RuntimeException | Error e) {
            release();
            throw e;
        }
        sender.start();
        try {
            awaitState();
            return this;
        } catch (final RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void awaitState() {
        final ReplicaStatus status = awaitValue(FOREVER, () -> {
            final ReplicaStatus now = status();
            return switch (now.phase()) {
                case DISCONNECTED, ELECTING, CATCHING_UP -> null;
                default -> now;
            };
        });
        if (status.phase() == Phase.TRANSFER_FAILED) {
            throw new GatunException("replica " + group.name() + ": " + status.description(), CsError.FAILED_OPERATION);
        }
        checkOpen();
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
        release();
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
                if (ReplicaMessages.isCommand(message)) {
                    runLocked(() -> core.submissions.reject(
                            ReplicaMessages.entryOf(message).number(), e));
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
        final CompletableFuture<Void> waiters;
        synchronized (lock) {
            event.run();
            done = core.submissions.drainCompleted();
            waiters = nextEvent;
            nextEvent = null;
        }
        done.forEach(SubmittedCommand::complete);
        if (waiters != null) {
            waiters.complete(null);
        }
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

    private void failPending() {
        runLocked(() -> core.submissions.rejectUpTo(Long.MAX_VALUE, reason()));
    }

    /** Releases the snapshots. */
    private void release() {
        synchronized (lock) {
            core.close();
            initialState.close();
        }
    }

    private void checkNotInListener() {
        if (dispatcher.isInListener()) {
            throw new IllegalStateException("blocking call from a listener could deadlock: thread="
                    + Thread.currentThread().getName());
        }
    }

    private void checkOpen() {
        synchronized (lock) {
            if (group.isClosed()) {
                throw reason();
            }
        }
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
        try {
            awaitCapacity();
        } catch (final GatunException e) {
            return CompletableFuture.failedFuture(e);
        }
        return enqueue(command.clone()).result;
    }

    private void awaitCapacity() {
        final boolean mayBlock =
                !dispatcher.isInListener() && Thread.currentThread() != sender && !Thread.holdsLock(lock);
        awaitValue(FOREVER, () -> {
            if (core.submissions.isFull() && !mayBlock) {
                throw new GatunException("replica " + group.name() + ": too many pending commands", CsError.TRY_AGAIN);
            }
            return core.submissions.isFull() ? null : true;
        });
    }

    @Override
    public byte[] submit(final byte[] command, final Duration timeout) {
        return commit(command.clone(), timeout);
    }

    private byte[] commit(final byte[] command, final Duration timeout) {
        checkNotInListener();
        final SubmittedCommand submission = enqueue(command);
        try {
            return await(submission.result, TimeUnit.NANOSECONDS.convert(timeout));
        } finally {
            synchronized (lock) {
                core.submissions.abandon(submission);
            }
        }
    }

    /** Evaluates a condition under the lock, now and after each event, until it returns a value. */
    private <T> T awaitValue(final Duration timeout, final Supplier<T> condition) {
        final long startNs = System.nanoTime();
        while (true) {
            final CompletableFuture<Void> event;
            synchronized (lock) {
                final T value = condition.get();
                if (value != null) {
                    return value;
                }
                checkOpen();
                event = nextEvent == null ? new CompletableFuture<>() : nextEvent;
                nextEvent = event;
            }
            await(event, TimeUnit.NANOSECONDS.convert(timeout) - (System.nanoTime() - startNs));
        }
    }

    private <T> T await(final CompletableFuture<T> future, final long timeoutNs) {
        final long startNs = System.nanoTime();
        try {
            pollFor(future, timeoutNs);
            return future.get(timeoutNs - (System.nanoTime() - startNs), TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw new GatunException(
                    "replica " + group.name() + " timed out: " + status().description(), CsError.TIMEOUT);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatunException("interrupted", CsError.INTERRUPT, e);
        } catch (final ExecutionException e) {
            throw (GatunException) e.getCause();
        }
    }

    /** Polls until the future completes. The replica's own failure is reported through the result, not thrown. */
    private void pollFor(final CompletableFuture<?> future, final long timeoutNs) {
        try {
            dispatcher.pollFor(future, timeoutNs);
        } catch (final RuntimeException | Error e) {
            synchronized (lock) {
                if (e != failure) {
                    throw e;
                }
            }
        }
    }

    @Override
    public <T> T read(final Supplier<T> query, final Duration timeout) {
        commit(null, timeout);
        synchronized (lock) {
            if (failure != null) {
                throw reason();
            }
            return query.get();
        }
    }

    @Override
    public void awaitReady(final Duration timeout) {
        commit(null, timeout);
    }

    @Override
    public void initialize() {
        choose(core::initialize);
    }

    @Override
    public void recoverFromSurvivor() {
        choose(() -> core.recover(null));
    }

    @Override
    public void recoverFromSnapshot(final InputStream snapshot) {
        checkNotInListener();
        final Snapshot copy = snapshotOf(snapshot::transferTo);
        choose(() -> {
            if (group.isClosed()) {
                copy.close();
            } else {
                core.recover(copy);
            }
        });
    }

    @Override
    public void recoverEmpty() {
        choose(() -> {
            checkOpen();
            core.recover(snapshotOf(out -> initialState.open().transferTo(out)));
        });
    }

    private void choose(final Runnable choice) {
        checkNotInListener();
        runLocked(choice);
        awaitReady();
    }

    @Override
    public void changeVoters(final Set<Integer> nodeIds, final Duration timeout) {
        checkNotInListener();
        if (nodeIds.isEmpty() || !Election.requiresMajority(policy)) {
            throw new IllegalArgumentException("voters need a majority policy and at least one node: " + nodeIds);
        }
        final long startNs = System.nanoTime();
        // Catch up first, so that a loss that is already repaired is not reported below.
        awaitReady(timeout);
        final VoterSet wanted = VoterSet.majorityOf(nodeIds);
        runLocked(() -> {
            if (core.requestedVoters() != null) {
                throw new GatunException("replica " + group.name() + " is already changing its voters", CsError.BUSY);
            }
            core.requestVoters(wanted);
        });
        try {
            awaitValue(timeout.minusNanos(System.nanoTime() - startNs), () -> {
                if (status().phase() == Phase.STATE_LOST) {
                    throw core.loss();
                }
                return wanted.equals(core.requestedVoters()) ? null : true;
            });
        } finally {
            runLocked(() -> {
                if (wanted.equals(core.requestedVoters())) {
                    core.requestVoters(null);
                }
            });
        }
    }

    @Override
    public ReplicaStatus status() {
        synchronized (lock) {
            return group.isClosed() || failure != null
                    ? core.status(failure == null ? Phase.CLOSED : Phase.FAILED, reason().getMessage())
                    : core.status();
        }
    }

    @Override
    public void awaitClosed() {
        checkNotInListener();
        awaitValue(FOREVER, () -> {
            if (failure != null) {
                throw reason();
            }
            return group.isClosed() ? true : null;
        });
    }

    @Override
    public void close() {
        group.close();
        sender.interrupt();
        failPending();
        onClose.run();
    }
}
