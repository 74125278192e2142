package org.gatun.replica;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.ipc.api.CsError;

/**
 * A {@link Replica} that runs the replication protocol over a process group. Any thread may run an event of the core,
 * under one lock. No code of the application runs under that lock or on the group's event thread.
 */
final class GroupReplica implements Replica {
    /** The part of the maximum heap size that a slow state machine or disk may fill with entries. */
    private static final int HEAP_PER_BACKLOG = 8;
    /** A log of this size is replayed in about a second, so it is not worth a snapshot. */
    private static final long MIN_LOG_BYTES = 16 * 1024 * 1024;
    /** How long {@link #close} waits for a write in progress, after which the directory is unlocked. */
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    /** The same after a start that has timed out: enough for a disk that works. */
    private static final long MIN_CLOSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Called with the latency of each successful submission, in nanoseconds. */
    final List<LongConsumer> commitListeners = new CopyOnWriteArrayList<>();

    final String name;

    /** Guards the core, and the fields that are neither final nor volatile. */
    private final Object lock = new Object();

    private final BooleanSupplier isInListener;
    private final Runnable onClose;
    private final ReplicaOptions options;
    private final PartitionPolicy policy;
    private final Path temporaryDirectory;
    /** The store, or {@code null} if the state is in memory only. */
    private final KeyValueStore disk;

    private final ReplicaCore core;
    /** The state machine's initial state. */
    private final Snapshot initialState;

    private final Outbox outbox = new Outbox();
    private final TaskThread applier = new TaskThread("gatun-replica-applier");
    private final TaskThread storage = new TaskThread("gatun-replica-storage");
    private final Thread sender = daemon("gatun-replica-sender", () -> outbox.drain(this::send));
    private final Thread timer = daemon("gatun-replica-timer", this::tickUntilClosed);

    private volatile Group group;
    /** Written under the lock. Once it is set, the core handles no more events. */
    private volatile boolean isClosed;

    private Throwable failure;
    /** Completed after the next event, for threads that wait for a condition; {@code null} if there are none. */
    private CompletableFuture<Void> nextEvent;

    /** The task that the current message has left, or {@code null}. Confined to the event thread. */
    private Runnable afterMessage;

    private boolean isStalled;
    private long stalls;

    GroupReplica(
            final String name,
            final StateMachine machine,
            final ReplicaOptions options,
            final BooleanSupplier isInListener,
            final Runnable onClose) {
        this.name = name;
        this.options = options;
        this.isInListener = isInListener;
        this.onClose = onClose;
        policy = options.policy().orElseThrow();
        temporaryDirectory = options.directory().orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
        try {
            disk = options.directory().isPresent() ? ReplicaDirectory.open(temporaryDirectory, name) : null;
        } catch (final IOException e) {
            throw unusableDirectory(e);
        }
        try {
            Snapshot.checkWritable(temporaryDirectory);
            initialState = snapshotOf(machine::snapshot);
        } catch (final IOException e) {
            closeDisk();
            throw unusableDirectory(e);
        } catch (final RuntimeException | Error e) {
            closeDisk();
            throw e;
        }
        core = new ReplicaCore(
                machine,
                new ReplicaCore.Settings(
                        policy, temporaryDirectory, Runtime.getRuntime().maxMemory() / HEAP_PER_BACKLOG, MIN_LOG_BYTES),
                disk,
                new Host(),
                new SecureRandom()::nextLong,
                new LogClock(() -> ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()), System::nanoTime));
    }

    private Thread daemon(final String threadName, final Runnable body) {
        return Thread.ofPlatform().name(threadName).daemon().unstarted(() -> runOrFail(body));
    }

    private GatunException unusableDirectory(final IOException cause) {
        return new GatunException(
                "replica " + name + " cannot use "
                        + (options.directory().isPresent() ? "its directory " : "java.io.tmpdir ") + temporaryDirectory
                        + ": " + cause,
                CsError.FAILED_OPERATION,
                cause);
    }

    private Snapshot snapshotOf(final Snapshot.Source source) {
        try {
            return ReplicatedLog.snapshotOf(temporaryDirectory, source);
        } catch (final IOException e) {
            throw new GatunException("cannot take a snapshot: " + e, CsError.FAILED_OPERATION, e);
        }
    }

    private final class Host implements ReplicaHost {
        @Override
        public void send(final ByteBuffer message) {
            outbox.add(group, message);
        }

        @Override
        public void sendSnapshot(final SnapshotSender transfer, final Snapshot snapshot) {
            daemon("gatun-replica-transfer", () -> transfer.send(snapshot, GroupReplica.this::send))
                    .start();
        }

        @Override
        public void runOnApplier(final Runnable task) {
            applier.execute(() -> runOrFail(task));
        }

        @Override
        public void runOnStorage(final Runnable task) {
            storage.execute(() -> runOrFail(task));
        }

        @Override
        public void runAfterMessage(final Runnable task) {
            afterMessage = task;
        }

        @Override
        public void update(final Runnable event) {
            GroupReplica.this.update(event);
        }

        @Override
        public void onSnapshotFailure(final Throwable cause) {
            System.getLogger(Replica.class.getName()).log(Level.WARNING, "Cannot take a snapshot of " + name, cause);
        }
    }

    /** Loads the directory. Blocks, and closes this replica if it fails. */
    GroupReplica load() {
        try {
            synchronized (lock) {
                core.load();
            }
            return this;
        } catch (final IOException e) {
            close();
            throw unusableDirectory(e);
        } catch (final RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Joins the group, and waits until this replica has the state or knows that none is available. */
    Replica start(final Gatun gatun, final Deadline deadline) {
        try {
            gatun.join("replica." + name, new Listener());
            sender.start();
            timer.start();
            awaitState(deadline);
            return this;
        } catch (final RuntimeException | Error e) {
            close(Math.clamp(deadline.remainingNs(), MIN_CLOSE_TIMEOUT_NS, CLOSE_TIMEOUT_NS));
            synchronized (lock) {
                if (failure != null) {
                    throw reason();
                }
            }
            throw e;
        }
    }

    private void awaitState(final Deadline deadline) {
        final ReplicaStatus status = awaitValue(deadline, core::describeDelay, () -> {
            checkOpen();
            final ReplicaStatus now = core.status();
            return switch (now.phase()) {
                case DISCONNECTED, ELECTING, CATCHING_UP -> null;
                default -> now;
            };
        });
        if (status.phase() == Phase.TRANSFER_FAILED) {
            throw new GatunException("replica " + name + ": " + status.description(), CsError.FAILED_OPERATION);
        }
    }

    private void tickUntilClosed() {
        final Duration interval = options.stallBound().dividedBy(ReplicaCore.TICKS_PER_STALL_BOUND);
        try {
            while (!group.isClosed()) {
                Thread.sleep(interval);
                update(this::onTick);
            }
            close();
        } catch (final InterruptedException e) {
            // The replica was closed.
        }
    }

    private void onTick() {
        core.onTick();
        final boolean wasStalled = isStalled;
        isStalled = core.isStalled();
        if (isStalled && !wasStalled) {
            stalls++;
        }
    }

    /** Returns how often a submission began to exceed the stall bound while no other did. */
    long stalls() {
        synchronized (lock) {
            return stalls;
        }
    }

    long lag() {
        synchronized (lock) {
            return core.lag();
        }
    }

    Member self() {
        return group.self();
    }

    private void send(final ByteBuffer message) {
        try {
            group.send(message);
        } catch (final GatunException e) {
            // If the engine or the group is gone, the message is obsolete, because a new view will follow.
            if (e.error() != CsError.BAD_HANDLE && e.error() != CsError.INTERRUPT && e.error() != CsError.LIBRARY) {
                if (!ReplicaMessages.isCommand(message)) {
                    throw e;
                }
                update(() ->
                        core.submissions.reject(ReplicaMessages.entryOf(message).number(), e));
            }
        }
    }

    private final class Listener implements GroupListener {
        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            update(() -> core.message(from, message));
            final Runnable task = afterMessage;
            afterMessage = null;
            if (task != null) {
                runOrFail(task);
            }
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
            update(() -> core.view(view, group.self()));
        }
    }

    /** Runs an event of the core, unless the replica is closed. An exception stops the replica before the next one. */
    private void update(final Runnable event) {
        final List<SubmittedCommand> done;
        final CompletableFuture<Void> waiters;
        final boolean hasFailed;
        synchronized (lock) {
            if (isClosed || failure != null) {
                return;
            }
            try {
                event.run();
            } catch (final RuntimeException | Error e) {
                failure = e;
            }
            hasFailed = failure != null;
            done = core.submissions.drainCompleted();
            waiters = takeWaiters();
        }
        complete(done, waiters);
        if (hasFailed) {
            close();
        }
    }

    private CompletableFuture<Void> takeWaiters() {
        final CompletableFuture<Void> waiters = nextEvent;
        nextEvent = null;
        return waiters;
    }

    /** The dependent actions of a submission are the application's code, so only the applier thread runs them itself. */
    private void complete(final List<SubmittedCommand> done, final CompletableFuture<Void> waiters) {
        if (waiters != null) {
            waiters.complete(null);
        }
        if (applier.isCurrent() && !isClosed) {
            done.forEach(this::complete);
        } else if (!done.isEmpty()) {
            Thread.ofPlatform().name("gatun-replica-failures").daemon().start(() -> done.forEach(this::complete));
        }
    }

    private void complete(final SubmittedCommand submission) {
        if (submission.failure == null && submission.command != null) {
            commitListeners.forEach(listener -> listener.accept(System.nanoTime() - submission.startNs));
        }
        submission.complete();
    }

    /**
     * Runs a task, unless the replica is closed. After an exception the replica leaves the group, so that others
     * neither count on it nor receive its possibly inconsistent state.
     */
    private void runOrFail(final Runnable task) {
        try {
            if (!isClosed) {
                task.run();
            }
        } catch (final Throwable e) {
            update(() -> failure = e);
        }
    }

    private boolean mayBlock() {
        return !isInListener.getAsBoolean() && !applier.isCurrent();
    }

    private void checkMayBlock() {
        if (!mayBlock()) {
            throw new IllegalStateException("blocking call from a listener or the state machine: thread="
                    + Thread.currentThread().getName());
        }
    }

    /** Called under the lock. */
    private void checkOpen() {
        if (isClosed || failure != null) {
            throw reason();
        }
    }

    private GatunException reason() {
        return failure == null
                ? new GatunException("replica " + name + " is closed", CsError.BAD_HANDLE)
                : new GatunException("replica " + name + " has failed: " + failure, CsError.FAILED_OPERATION, failure);
    }

    /** Passes a submission to the core as soon as it has capacity. */
    private void enqueue(final SubmittedCommand submission, final Deadline deadline, final boolean mayBlock) {
        submission.startNs = deadline.startNs();
        awaitValue(deadline, () -> "too many pending commands; " + core.describeDelay(), () -> {
            checkOpen();
            if (core.submissions.isFull() && !mayBlock) {
                throw new GatunException("replica " + name + ": too many pending commands", CsError.TRY_AGAIN);
            }
            return core.submissions.isFull() ? null : core.submit(submission);
        });
    }

    @Override
    public CompletableFuture<byte[]> submitAsync(final byte[] command, final Duration timeout) {
        final SubmittedCommand submission = new SubmittedCommand(command.clone(), null);
        try {
            enqueue(submission, new Deadline(timeout), mayBlock());
            return submission.result;
        } catch (final GatunException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public byte[] submit(final byte[] command, final Duration timeout) {
        return commit(new SubmittedCommand(command.clone(), null), new Deadline(timeout));
    }

    private byte[] commit(final SubmittedCommand submission, final Deadline deadline) {
        checkMayBlock();
        enqueue(submission, deadline, true);
        try {
            return await(submission.result, deadline, core::describeDelay);
        } catch (final GatunException e) {
            synchronized (lock) {
                core.submissions.abandon(submission);
            }
            throw e;
        }
    }

    /** Evaluates a condition under the lock, now and after each event, until it returns a value. */
    private <T> T awaitValue(final Deadline deadline, final Supplier<String> cause, final Supplier<T> condition) {
        while (true) {
            final CompletableFuture<Void> event;
            synchronized (lock) {
                final T value = condition.get();
                if (value != null) {
                    return value;
                }
                event = nextEvent == null ? new CompletableFuture<>() : nextEvent;
                nextEvent = event;
                if (deadline.remainingNs() <= 0) {
                    throw timedOut(cause);
                }
            }
            await(event, deadline, cause);
        }
    }

    /** Waits for a future. The cause of a timeout is evaluated under the lock. */
    private <T> T await(final CompletableFuture<T> future, final Deadline deadline, final Supplier<String> cause) {
        try {
            return future.get(deadline.remainingNs(), TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw timedOut(cause);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatunException("interrupted", CsError.INTERRUPT, e);
        } catch (final ExecutionException e) {
            throw (GatunException) e.getCause();
        }
    }

    private GatunException timedOut(final Supplier<String> cause) {
        synchronized (lock) {
            return new GatunException("replica " + name + " timed out: " + cause.get(), CsError.TIMEOUT);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // The result is that of evaluate.
    public <T> T read(final Supplier<T> query, final Duration timeout) {
        final SubmittedCommand submission = new SubmittedCommand(null, () -> evaluate(query));
        commit(submission, new Deadline(timeout));
        return ((Supplier<T>) submission.queryResult).get();
    }

    /** Runs a query, and returns a supplier that returns its result or throws its exception. */
    private static <T> Supplier<T> evaluate(final Supplier<T> query) {
        try {
            final T result = query.get();
            return () -> result;
        } catch (final Throwable e) {
            return () -> {
                throw e;
            };
        }
    }

    @Override
    public void awaitReady(final Duration timeout) {
        awaitReady(new Deadline(timeout));
    }

    private void awaitReady(final Deadline deadline) {
        commit(new SubmittedCommand(null, null), deadline);
    }

    @Override
    public void initialize(final Duration timeout) {
        choose(new Deadline(timeout), core::initialize);
    }

    @Override
    public void recoverFromSurvivor(final Duration timeout) {
        choose(new Deadline(timeout), () -> core.recover(null));
    }

    @Override
    public void recoverFromSnapshot(final InputStream snapshot, final Duration timeout) {
        final Deadline deadline = new Deadline(timeout);
        checkMayBlock();
        try (Snapshot copy = snapshotOf(snapshot::transferTo)) {
            choose(deadline, () -> core.recover(copy.retain()));
        }
    }

    @Override
    public void recoverEmpty(final Duration timeout) {
        choose(new Deadline(timeout), () -> core.recover(initialState.retain()));
    }

    private void choose(final Deadline deadline, final Runnable choice) {
        checkMayBlock();
        update(choice);
        try {
            awaitReady(deadline);
        } catch (final GatunException e) {
            update(core::cancelChoice);
            throw e;
        }
    }

    @Override
    public void changeVoters(final Set<Integer> nodeIds, final Duration timeout) {
        if (nodeIds.isEmpty() || !Election.requiresMajority(policy)) {
            throw new IllegalArgumentException("voters need a majority policy and at least one node: " + nodeIds);
        }
        final Deadline deadline = new Deadline(timeout);
        // Catch up first, so that a loss that is already repaired is not reported below.
        awaitReady(deadline);
        final VoterSet wanted = VoterSet.majorityOf(nodeIds);
        synchronized (lock) {
            checkOpen();
            if (core.requestedVoters() != null) {
                throw new GatunException("replica " + name + " is already changing its voters", CsError.BUSY);
            }
            core.requestVoters(wanted);
        }
        try {
            awaitValue(deadline, () -> core.describeDelay(wanted), () -> {
                checkOpen();
                if (core.status().phase() == Phase.STATE_LOST) {
                    throw core.loss();
                }
                return wanted.equals(core.requestedVoters()) ? null : true;
            });
        } finally {
            update(() -> {
                if (wanted.equals(core.requestedVoters())) {
                    core.requestVoters(null);
                }
            });
        }
    }

    @Override
    public ReplicaStatus status() {
        synchronized (lock) {
            return isClosed || failure != null
                    ? core.status(failure == null ? Phase.CLOSED : Phase.FAILED, reason().getMessage())
                    : core.status();
        }
    }

    @Override
    public void awaitClosed(final Duration timeout) {
        checkMayBlock();
        awaitValue(new Deadline(timeout), () -> "it is still running", () -> {
            if (failure != null) {
                throw reason();
            }
            return isClosed ? true : null;
        });
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT_NS);
    }

    private void close(final long timeoutNs) {
        List<SubmittedCommand> pending = List.of();
        final CompletableFuture<Void> waiters;
        synchronized (lock) {
            if (!isClosed) {
                isClosed = true;
                core.submissions.rejectUpTo(Long.MAX_VALUE, reason());
                pending = core.submissions.drainCompleted();
                core.close();
                initialState.close();
                applier.shutdown();
                if (disk != null) {
                    storage.execute(this::closeDisk);
                }
                storage.shutdown();
            }
            waiters = takeWaiters();
        }
        complete(pending, waiters);
        if (group != null) {
            group.close();
        }
        onClose.run();
        storage.awaitTermination(timeoutNs);
        sender.interrupt();
        timer.interrupt();
    }

    private void closeDisk() {
        if (disk != null) {
            disk.close();
        }
    }
}
