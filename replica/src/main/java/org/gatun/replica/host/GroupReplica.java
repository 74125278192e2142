package org.gatun.replica.host;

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
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.LogClock;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.log.ReplicatedLog;
import org.gatun.replica.port.Disk;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.protocol.ReplicaCore;
import org.gatun.replica.wire.VoterSet;
import org.gatun.spi.DatagramGroup;
import org.gatun.spi.DatagramListener;
import org.gatun.spi.DiskGate;
import org.gatun.spi.Snapshot;

/**
 * A {@link Replica} that runs the replication protocol over a process group. Any thread may run an event of the core,
 * in its {@link EventMonitor}. No code of the application runs in there or on the group's event thread.
 */
public final class GroupReplica implements Replica {
    /** The part of the maximum heap size that a slow state machine or disk may fill with entries. */
    private static final int HEAP_PER_BACKLOG = 8;
    /** A log of this size is replayed in about a second, so it is not worth a snapshot. */
    private static final long MIN_LOG_BYTES = 16 * 1024 * 1024;
    /** How long {@link #close} waits for a write in progress, after which the directory is unlocked. */
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    /** The same after a start that has timed out: enough for a disk that works. */
    private static final long MIN_CLOSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Called with the latency of each successful submission, in nanoseconds. */
    public final List<LongConsumer> commitListeners = new CopyOnWriteArrayList<>();

    public final String name;

    /** Guards the core, and the fields that are neither final nor volatile. */
    private final EventMonitor monitor;

    private final Gatun gatun;
    private final BooleanSupplier isInListener;
    private final Runnable onClose;
    private final ReplicaOptions options;
    private final StateMachine machine;
    private final HealthKey health;
    private final Path temporaryDirectory;
    /** The store, or {@code null} if the state is in memory only. */
    private final Disk disk;

    private final ReplicaCore core;
    private final ThreadedHost host;
    private final Thread timer =
            Thread.ofPlatform().name("gatun-replica-timer").daemon().unstarted(() -> runOrFail(this::tickUntilClosed));

    /** The state machine's initial state, or {@code null} before {@link #load}. */
    private volatile Snapshot initialState;

    private volatile DatagramGroup group;
    private boolean isStalled;
    private long stalls;

    GroupReplica(
            final Gatun gatun,
            final DiskGate gate,
            final String name,
            final StateMachine machine,
            final ReplicaOptions options,
            final BooleanSupplier isInListener,
            final Runnable onClose) {
        this.name = name;
        monitor = new EventMonitor(name);
        this.options = options;
        this.isInListener = isInListener;
        this.onClose = onClose;
        this.machine = machine;
        this.gatun = gatun;
        health = new HealthKey(gatun.keys(), name, groupName());
        temporaryDirectory = options.directory().orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
        try {
            disk = options.directory().isPresent() ? ReplicaDirectory.open(temporaryDirectory, name, gate) : null;
        } catch (final IOException e) {
            throw unusableDirectory(e);
        }
        host = new ThreadedHost(name, this::update, this::runOrFail, (number, e) -> update(() -> refuse(number, e)));
        core = new ReplicaCore(new ReplicaContext(
                machine,
                new ReplicaContext.Settings(
                        options.voterCount().orElseThrow(),
                        options.isDirectoryReplaced(),
                        options.skippedIndexes(),
                        temporaryDirectory,
                        Runtime.getRuntime().maxMemory() / HEAP_PER_BACKLOG,
                        MIN_LOG_BYTES),
                disk,
                host,
                new SecureRandom()::nextLong,
                new LogClock(
                        () -> ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
                        () -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()))));
    }

    private String groupName() {
        return "replica." + name;
    }

    private void refuse(final long number, final GatunException reason) {
        core.submissions.refuse(number, reason);
    }

    private GatunException unusableDirectory(final IOException cause) {
        return new GatunException(
                "replica " + name + " cannot use "
                        + (options.directory().isPresent() ? "its directory " : "java.io.tmpdir ") + temporaryDirectory
                        + ": " + cause,
                CsError.FAILED_OPERATION,
                cause);
    }

    /** Takes the first snapshot, and loads the directory. Blocks, and closes this replica if it fails. */
    GroupReplica load() {
        try {
            Snapshot.checkWritable(temporaryDirectory);
            initialState = ReplicatedLog.snapshotOf(temporaryDirectory, machine::snapshot);
            synchronized (monitor) {
                core.context.load();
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
    Replica start(final Deadline deadline) {
        try {
            gatun.join(groupName(), new Listener());
            timer.start();
            awaitState(deadline);
            return this;
        } catch (final RuntimeException | Error e) {
            close(Math.clamp(deadline.remainingNs(), MIN_CLOSE_TIMEOUT_NS, CLOSE_TIMEOUT_NS));
            monitor.checkNotFailed();
            throw e;
        }
    }

    private void awaitState(final Deadline deadline) {
        final ReplicaStatus status = monitor.awaitValue(deadline, this::describeDelay, () -> {
            monitor.checkOpen();
            final ReplicaStatus now = core.report().status();
            return switch (now.phase()) {
                case DISCONNECTED, ELECTING, CATCHING_UP -> null;
                default -> now;
            };
        });
        if (status.phase() == Phase.TRANSFER_FAILED) {
            throw new GatunException("replica " + name + ": " + status.description(), CsError.FAILED_OPERATION);
        }
    }

    private String describeDelay() {
        return core.report().describeDelay();
    }

    private void tickUntilClosed() {
        final Duration interval = options.stallBound().dividedBy(ReplicaContext.TICKS_PER_STALL_BOUND);
        try {
            while (!group.isClosed()) {
                Thread.sleep(interval);
                update(this::onTick);
                health.publish(status());
            }
            // This throws if the engine has been replaced with C corosync.
            group.awaitClosed();
            close();
        } catch (final InterruptedException e) {
            // The replica was closed.
        }
    }

    private void onTick() {
        core.onTick();
        final boolean wasStalled = isStalled;
        isStalled = core.submissions.hasPendingBefore(core.context.ticks - ReplicaContext.TICKS_PER_STALL_BOUND);
        if (isStalled && !wasStalled) {
            stalls++;
        }
    }

    /** Returns how often a submission began to exceed the stall bound while no other did. */
    public long stalls() {
        synchronized (monitor) {
            return stalls;
        }
    }

    public long lag() {
        synchronized (monitor) {
            return core.context.applier.backlogCommands();
        }
    }

    public Member self() {
        return group.self();
    }

    private final class Listener implements DatagramListener {
        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            update(() -> core.onMessage(from, message));
        }

        @Override
        public void onDatagram(final Member from, final ByteBuffer datagram) {
            onMessage(from, datagram);
        }

        @Override
        public void onJoin(final Group joined) {
            group = (DatagramGroup) joined;
            host.start(group);
        }

        @Override
        public void onRingEnd() {
            update(core::onRingEnd);
        }

        @Override
        public void onDisconnect() {
            update(core::onDisconnect);
        }

        @Override
        public void onView(final View view) {
            health.invalidate();
            update(() -> core.onView(view.members(), group.self()));
        }
    }

    /** Runs an event of the core, unless the replica has stopped. An exception stops the replica before the next one. */
    private void update(final Runnable event) {
        final List<SubmittedCommand> done;
        final boolean hasFailed;
        synchronized (monitor) {
            if (monitor.isStopped()) {
                return;
            }
            hasFailed = !monitor.run(event);
            done = core.submissions.drainCompleted();
        }
        complete(done);
        if (hasFailed) {
            try {
                // No event follows a failure, so this runs once, and the log no longer changes.
                host.log(
                        Level.ERROR,
                        "stopped at log index " + core.context.log.length() + ": " + monitor.describeFailure(),
                        monitor.reason().getCause());
            } finally {
                close();
            }
        }
    }

    /** The dependent actions of a submission are the application's code, so only the applier thread runs them itself. */
    private void complete(final List<SubmittedCommand> done) {
        if (host.isApplier() && !monitor.isClosed()) {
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
            if (!monitor.isClosed()) {
                task.run();
            }
        } catch (final Throwable e) {
            update(() -> monitor.fail(e));
        }
    }

    private boolean mayBlock() {
        return !isInListener.getAsBoolean() && !host.isApplier();
    }

    private void checkMayBlock() {
        if (!mayBlock()) {
            throw new IllegalStateException("blocking call from a listener or the state machine: thread="
                    + Thread.currentThread().getName());
        }
    }

    /** Passes a submission to the core as soon as it has capacity. */
    private void enqueue(final SubmittedCommand submission, final Deadline deadline, final boolean mayBlock) {
        submission.startNs = deadline.startNs();
        monitor.awaitValue(deadline, () -> "too many pending commands; " + describeDelay(), () -> {
            monitor.checkOpen();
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
        enqueue(submission, deadline, /* mayBlock= */ true);
        return awaitResult(submission, deadline);
    }

    private byte[] awaitResult(final SubmittedCommand submission, final Deadline deadline) {
        try {
            return monitor.await(submission.result, deadline, this::describeDelay);
        } catch (final GatunException e) {
            synchronized (monitor) {
                core.submissions.abandon(submission);
            }
            throw e;
        }
    }

    @Override
    @SuppressWarnings("unchecked") // The result is that of evaluate.
    public <T> T read(final Supplier<T> query, final Duration timeout) {
        final SubmittedCommand submission = new SubmittedCommand(null, () -> evaluate(query));
        commit(submission, new Deadline(timeout));
        return ((Supplier<T>) submission.queryResult).get();
    }

    @Override
    @SuppressWarnings("unchecked") // The result is that of evaluate.
    public <T> T readLocal(final Supplier<T> query, final Duration timeout) {
        checkMayBlock();
        final SubmittedCommand read = new SubmittedCommand(null, () -> evaluate(query));
        synchronized (monitor) {
            monitor.checkOpen();
            core.readLocally(read);
        }
        awaitResult(read, new Deadline(timeout));
        return ((Supplier<T>) read.queryResult).get();
    }

    @Override
    public void backup(final Path file, final Duration timeout) throws IOException {
        final Supplier<Snapshot> captured = read(() -> Backup.capture(machine, temporaryDirectory), timeout);
        try (Snapshot snapshot = captured.get()) {
            Backup.write(file, snapshot);
        }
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
        recover(Outcome.INITIALIZE, null, new Deadline(timeout));
    }

    @Override
    public void recoverFromSurvivor(final Duration timeout) {
        recover(Outcome.RECOVER_FROM_SURVIVOR, null, new Deadline(timeout));
    }

    @Override
    public void recoverFromSnapshot(final InputStream snapshot, final Duration timeout) {
        final Deadline deadline = new Deadline(timeout);
        checkMayBlock();
        try (Snapshot raw = Snapshot.take(temporaryDirectory, snapshot::transferTo)) {
            // The recovery overwrites all surviving copies, so it must not begin with a snapshot that is unusable.
            final Throwable refusal = readLocal(() -> tryRestore(raw), timeout);
            if (refusal != null) {
                throw new GatunException("cannot restore the snapshot: " + refusal, CsError.FAILED_OPERATION, refusal);
            }
            try (Snapshot copy = ReplicatedLog.snapshotOf(temporaryDirectory, raw.open()::transferTo)) {
                recover(Outcome.RECOVER_FROM_SNAPSHOT, copy, deadline);
            }
        }
    }

    /** A query. Restores a snapshot and then the former state, and returns what the first has thrown, or {@code null}. */
    private Throwable tryRestore(final Snapshot candidate) {
        try (Snapshot former = Snapshot.take(temporaryDirectory, machine::snapshot)) {
            try {
                machine.restore(candidate.open());
                return null;
            } catch (final Throwable e) {
                return e;
            } finally {
                try {
                    machine.restore(former.open());
                } catch (final Throwable e) {
                    update(() -> monitor.fail(e));
                }
            }
        }
    }

    @Override
    public void recoverEmpty(final Duration timeout) {
        recover(Outcome.RECOVER_FROM_SNAPSHOT, initialState, new Deadline(timeout));
    }

    private void recover(final Outcome outcome, final Snapshot snapshot, final Deadline deadline) {
        checkMayBlock();
        final long[] stateId = {0};
        update(() -> stateId[0] = core.recover(outcome, snapshot == null ? null : snapshot.retain()));
        try {
            awaitReady(deadline);
        } catch (final GatunException e) {
            update(core::cancelRecovery);
            throw e;
        }
        if (snapshot != null && status().stateId() != stateId[0]) {
            throw new GatunException(
                    "replica " + name
                            + " has an intact state, which was not replaced. To replace it, stop all replicas,"
                            + " start them with empty directories, and recover before a new state is created",
                    CsError.EXIST);
        }
    }

    @Override
    public void changeVoters(final Set<Integer> nodeIds, final Duration timeout) {
        if (nodeIds.isEmpty()) {
            throw new IllegalArgumentException("there must be at least one voter");
        }
        final Deadline deadline = new Deadline(timeout);
        // Catch up first, so that a loss that is already repaired is not reported below.
        awaitReady(deadline);
        final VoterSet wanted = VoterSet.of(nodeIds);
        synchronized (monitor) {
            monitor.checkOpen();
            if (core.requestedVoters() != null) {
                throw new GatunException("replica " + name + " is already changing its voters", CsError.BUSY);
            }
            core.requestVoters(wanted);
        }
        try {
            monitor.awaitValue(deadline, () -> core.report().describeDelay(wanted), () -> {
                monitor.checkOpen();
                if (core.report().status().phase() == Phase.STATE_LOST) {
                    throw core.report().loss();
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
        synchronized (monitor) {
            return monitor.isStopped()
                    ? core.report()
                            .status(
                                    monitor.hasFailed() ? Phase.FAILED : Phase.CLOSED,
                                    monitor.reason().getMessage())
                    : core.report().status();
        }
    }

    @Override
    public void awaitClosed(final Duration timeout) {
        checkMayBlock();
        monitor.awaitStopped(new Deadline(timeout));
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT_NS);
    }

    private void close(final long timeoutNs) {
        List<SubmittedCommand> pending = List.of();
        synchronized (monitor) {
            if (monitor.close()) {
                core.submissions.rejectAll(monitor.reason());
                pending = core.submissions.drainCompleted();
                core.close();
                if (initialState != null) {
                    initialState.close();
                }
                host.shutdown(monitor.hasFailed() ? () -> {} : core.context.store::close, this::closeDisk);
            }
        }
        complete(pending);
        if (group != null) {
            group.close();
            health.publish(status());
        }
        health.close();
        onClose.run();
        host.awaitTermination(timeoutNs);
        timer.interrupt();
    }

    private void closeDisk() {
        if (disk != null) {
            disk.close();
        }
    }
}
