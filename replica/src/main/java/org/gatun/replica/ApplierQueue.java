package org.gatun.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.gatun.GatunException;
import org.gatun.StateMachine;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.DeduplicationTable.Result;
import org.gatun.replica.DivergenceCheck.Mark;

/**
 * Passes work to the {@link Applier}, and its output back. The applier does the work in order, so the protocol proceeds
 * as if it were done already. No result or snapshot leaves this class until the {@link DivergenceCheck} has confirmed
 * the state that it came from. Confined to the core's events, except where a method is a task.
 */
final class ApplierQueue {
    /** A committed entry, with the pending submission that it belongs to, or {@code null}. */
    private record Committed(LogPrefix prefix, LogEntry entry, SubmittedCommand submission) {}

    /** An output that is valid once the failures up to {@code lastFailureIndex} are confirmed. */
    private record Output(long lastFailureIndex, Runnable release, BooleanSupplier isObsolete, Runnable discard) {}

    /** The most entries whose results are passed back in one event. */
    private static final int MAX_BATCH = 64;
    /** Number of ticks for which a task must wait before the applier counts as stalled. */
    private static final int STALL_TICKS = 2;

    private final Applier applier;
    private final ReplicaHost host;
    private final SubmissionTracker submissions;
    private final Path temporaryDirectory;
    /** Called when there is a new failure, and the one of the previous call is confirmed. */
    private final Runnable onUnconfirmed;

    private final Deque<Output> withheld = new ArrayDeque<>();
    private DivergenceCheck divergence = new DivergenceCheck(Mark.NONE);
    /** The entries that have been applied. */
    private LogPrefix applied = LogPrefix.EMPTY;

    private Mark confirmed = Mark.NONE;
    /** The index of the failure for which {@link #onUnconfirmed} was last called. */
    private long checked;

    private List<Committed> batch = new ArrayList<>();
    private long backlogEntries;
    private long backlogBytes;
    private int pendingRestores;
    /** Number of ticks for which the task that probes the applier has been queued, or -1 if there is none. */
    private long probeTicks = -1;

    ApplierQueue(
            final StateMachine machine,
            final ReplicaHost host,
            final SubmissionTracker submissions,
            final Path temporaryDirectory,
            final Runnable onUnconfirmed) {
        applier = new Applier(machine);
        this.host = host;
        this.submissions = submissions;
        this.temporaryDirectory = temporaryDirectory;
        this.onUnconfirmed = onUnconfirmed;
    }

    /** Queues the last entry of a committed prefix. Call {@link #flush} before any other method. */
    void add(final LogPrefix prefix, final LogEntry entry) {
        batch.add(new Committed(prefix, entry, submissions.find(entry)));
        backlogEntries++;
        backlogBytes += entry.footprint();
        if (batch.size() == MAX_BATCH) {
            flush();
        }
    }

    void flush() {
        if (!batch.isEmpty()) {
            final List<Committed> entries = batch;
            batch = new ArrayList<>();
            host.runOnApplier(() -> apply(entries));
        }
    }

    /** A task. */
    private void apply(final List<Committed> entries) {
        final List<Runnable> effects = new ArrayList<>();
        for (final Committed one : entries) {
            final Throwable thrown = applier.apply(one.prefix.index(), one.entry);
            if (thrown != null) {
                final Mark failure = new Mark(one.prefix, applier.failures());
                effects.add(() -> divergence.onFailure(failure));
            }
            if (one.submission != null) {
                addCompletion(one.submission, thrown, effects);
            }
        }
        host.update(() -> {
            applied = entries.getLast().prefix;
            backlogEntries -= entries.size();
            entries.forEach(one -> backlogBytes -= one.entry.footprint());
            publish(effects);
        });
    }

    /** Part of a task. Runs the submission's query, and does nothing if the submission has not been applied. */
    private void addCompletion(
            final SubmittedCommand submission, final Throwable thrown, final List<Runnable> effects) {
        final Result result = applier.result(submissions.replica, submission.number);
        if (result == null) {
            return;
        }
        final GatunException failure = result.isFailure()
                ? new GatunException(
                        "the command threw " + new String(result.value(), UTF_8), CsError.FAILED_OPERATION, thrown)
                : null;
        final Supplier<?> query = submission.query;
        final Object queryResult = query == null ? null : applier.run(query);
        final Runnable completion =
                () -> submissions.complete(submission, failure == null ? result.value() : null, queryResult, failure);
        effects.add(() -> withheld.add(new Output(divergence.lastFailureIndex(), completion, () -> false, () -> {})));
    }

    private void publish(final List<Runnable> effects) {
        effects.forEach(Runnable::run);
        while (!withheld.isEmpty() && divergence.isConfirmed(withheld.peek().lastFailureIndex)) {
            withheld.poll().release.run();
        }
        if (!isConfirmed()) {
            if (divergence.isConfirmed(checked)) {
                checked = divergence.lastFailureIndex();
                onUnconfirmed.run();
            }
        } else if (!isRestoring()) {
            confirmed = new Mark(applied, divergence.failures());
        }
    }

    /**
     * Queues the replacement of the state.
     *
     * @param snapshot the new state, of which this method takes over one reference
     * @param candidates the submissions that the new state may include
     */
    void restore(final Snapshot snapshot, final List<SubmittedCommand> candidates) {
        confirmed = Mark.NONE;
        pendingRestores++;
        host.runOnApplier(() -> {
            final Mark start = restore(snapshot);
            final List<Runnable> effects = new ArrayList<>();
            candidates.forEach(submission -> addCompletion(submission, null, effects));
            onRestored(start.prefix(), new DivergenceCheck(start), effects);
        });
    }

    /** Part of a task. */
    private Mark restore(final Snapshot snapshot) {
        try (snapshot) {
            final InputStream in = snapshot.open();
            final LogPrefix prefix = LogTail.read(in).committed();
            applier.restore(in);
            return new Mark(prefix, applier.failures());
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Part of a task. */
    private void onRestored(final LogPrefix prefix, final DivergenceCheck check, final List<Runnable> effects) {
        host.update(() -> {
            pendingRestores--;
            withheld.forEach(output -> output.discard.run());
            withheld.clear();
            applied = prefix;
            divergence = check;
            checked = 0;
            publish(effects);
        });
    }

    /** Queues the replay of a stored state, whose snapshots this method takes over. */
    void replay(final DurableLogStore.Recovered stored) {
        confirmed = stored.header().confirmed();
        pendingRestores++;
        final Mark expected = confirmed;
        host.runOnApplier(() -> {
            try (Snapshot log = stored.committedEntries()) {
                final Mark start = stored.snapshot() == null ? Mark.NONE : restore(stored.snapshot());
                final DivergenceCheck check = new DivergenceCheck(start);
                final DataInputStream in = new DataInputStream(log.open());
                LogPrefix prefix = start.prefix();
                for (long i = 0; i < stored.header().committedEntries(); i++) {
                    final long index = in.readLong();
                    final LogEntry entry = LogEntry.read(in);
                    prefix = prefix.skipTo(index - 1).plus(entry);
                    if (applier.apply(index, entry) != null) {
                        check.onFailure(new Mark(prefix, applier.failures()));
                    }
                    if (index == expected.index()) {
                        check.onReplayed(expected);
                    }
                }
                onRestored(prefix, check, List.of());
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /**
     * Queues a snapshot. At most one of the callbacks is called, as an event.
     *
     * @param isObsolete whether the snapshot is no longer needed; thread-safe
     * @param onTaken takes over the snapshot
     */
    void snapshot(
            final LogTail tail,
            final BooleanSupplier isObsolete,
            final Consumer<Snapshot> onTaken,
            final Consumer<Throwable> onFailure) {
        host.runOnApplier(() -> {
            if (isObsolete.getAsBoolean()) {
                return;
            }
            final Snapshot snapshot;
            try {
                snapshot = Snapshot.of(temporaryDirectory, out -> {
                    tail.write(out);
                    applier.write(out);
                });
            } catch (final Throwable e) {
                host.onSnapshotFailure(e);
                host.update(() -> onFailure.accept(e));
                return;
            }
            host.update(() -> publish(List.of(() -> withheld.add(new Output(
                    divergence.lastFailureIndex(), () -> onTaken.accept(snapshot), isObsolete, snapshot::close)))));
        });
    }

    /** Accepts all failures, including those of the queued work, without a quorum. */
    void confirm() {
        withDivergenceCheck(DivergenceCheck::confirm);
    }

    /** Passes the check to an action, as an event, once the queued work is done. */
    void withDivergenceCheck(final Consumer<DivergenceCheck> action) {
        host.runOnApplier(() -> host.update(() -> publish(List.of(() -> action.accept(divergence)))));
    }

    /** Returns whether all exceptions of the state machine are known to be deterministic. */
    boolean isConfirmed() {
        return divergence.isConfirmed(divergence.lastFailureIndex());
    }

    /** Returns the entries up to the last one that has thrown. Valid unless the state {@link #isConfirmed}. */
    LogPrefix lastFailure() {
        return divergence.last().prefix();
    }

    /** Returns the latest state that is known to be confirmed. */
    Mark confirmed() {
        return confirmed;
    }

    /** Makes the task in progress end before its next command. */
    void close() {
        applier.close();
    }

    void onTick() {
        if (++probeTicks == 0) {
            host.runOnApplier(() -> host.update(() -> probeTicks = -1));
        }
        final List<Output> obsolete = withheld.stream()
                .filter(output -> output.isObsolete.getAsBoolean())
                .toList();
        obsolete.forEach(output -> output.discard.run());
        withheld.removeAll(obsolete);
    }

    /** Returns whether a snapshot would be late, because of a long call or a backlog. */
    boolean isStalled() {
        return probeTicks >= STALL_TICKS;
    }

    boolean isTakingSnapshot() {
        return Applier.SNAPSHOT.equals(applier.call());
    }

    boolean isRestoring() {
        return pendingRestores > 0;
    }

    /** Returns the number of committed entries that have not been applied. */
    long backlogEntries() {
        return backlogEntries;
    }

    long backlogBytes() {
        return backlogBytes;
    }

    /** Describes why results are late, or returns {@code null} if the state machine is not the cause. */
    String describeDelay() {
        final String call = applier.call();
        if (call != null || backlogEntries > 0) {
            return (call == null ? "the state machine's thread is busy" : "the state machine is in " + call) + ", with "
                    + backlogEntries + " committed commands left to apply";
        }
        return isConfirmed() ? null : "apply threw an exception, and too few replicas have confirmed that it did there";
    }
}
