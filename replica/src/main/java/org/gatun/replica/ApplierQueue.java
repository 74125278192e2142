package org.gatun.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.StateMachine;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.DeduplicationTable.Result;

/**
 * Passes work to the {@link Applier}, and its results to the submitters. The applier does the work in order, so the
 * protocol proceeds as if it were done already. Confined to the core's events, except where a method is a task.
 */
final class ApplierQueue {
    /** A committed entry, with the pending submission that it belongs to, or {@code null}. */
    private record Committed(long index, LogEntry entry, SubmittedCommand submission) {}

    /** The outcome of a submission. It is valid if the failures up to {@link #lastFailure} were deterministic. */
    private static final class Completion {
        private final SubmittedCommand submission;
        private byte[] response;
        private GatunException failure;
        private long lastFailure;

        private Completion(final SubmittedCommand submission) {
            this.submission = submission;
        }
    }

    /** The most entries whose results are passed back in one event. */
    private static final int MAX_BATCH = 64;
    /** Number of ticks in one call after which the state machine counts as stalled. */
    private static final int STALL_TICKS = 2;
    /** Number of ticks after which a first snapshot is presumed to hang: 60 times the stall bound. */
    private static final int SNAPSHOT_TICKS = 60 * ReplicaCore.TICKS_PER_STALL_BOUND;

    private final Applier applier;
    private final ReplicaHost host;
    private final SubmissionTracker submissions;
    private final Path temporaryDirectory;
    private final Deque<Completion> unconfirmed = new ArrayDeque<>();
    private DivergenceCheck divergence = new DivergenceCheck(0, Failures.NONE);
    /** Called when a state that was trusted has had a failure. */
    private final Runnable onUnconfirmed;

    private List<Committed> batch = new ArrayList<>();
    private long backlogEntries;
    private long backlogBytes;
    private int pendingRestores;

    /** The call that was in progress at the last tick, and the number of ticks that it had outlasted. */
    private Applier.Call call;

    private long callTicks;
    private long longestSnapshotTicks;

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

    /** Queues a committed entry. Call {@link #flush} before any other method. */
    void add(final long index, final LogEntry entry) {
        batch.add(new Committed(index, entry, submissions.find(entry)));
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
            final RuntimeException thrown = applier.apply(one.index, one.entry);
            if (thrown != null) {
                effects.add(() -> divergence.onFailure(one.index));
            }
            if (one.submission != null) {
                addCompletion(one.submission, thrown, effects);
            }
        }
        host.update(() -> {
            backlogEntries -= entries.size();
            entries.forEach(one -> backlogBytes -= one.entry.footprint());
            publish(effects);
        });
    }

    /** Part of a task. Runs the submission's query, and does nothing if the submission has not been applied. */
    private void addCompletion(
            final SubmittedCommand submission, final RuntimeException thrown, final List<Runnable> effects) {
        final Result result = applier.result(submissions.replica, submission.number);
        if (result == null) {
            return;
        }
        final Completion completion = new Completion(submission);
        if (result.isFailure()) {
            completion.failure = new GatunException(
                    "the command threw " + new String(result.value(), UTF_8), CsError.FAILED_OPERATION, thrown);
        } else {
            completion.response = result.value();
        }
        final Runnable query = submission.takeQuery();
        if (query != null) {
            applier.run(query);
        }
        effects.add(() -> {
            completion.lastFailure = divergence.lastFailure();
            unconfirmed.add(completion);
        });
    }

    private void publish(final List<Runnable> effects) {
        final boolean wasConfirmed = isConfirmed();
        effects.forEach(Runnable::run);
        while (!unconfirmed.isEmpty() && divergence.isConfirmed(unconfirmed.peek().lastFailure)) {
            final Completion completion = unconfirmed.poll();
            submissions.complete(completion.submission, completion.response, completion.failure);
        }
        if (wasConfirmed && !isConfirmed()) {
            onUnconfirmed.run();
        }
    }

    /**
     * Queues the replacement of the state.
     *
     * @param snapshot the new state, of which this method takes over one reference
     * @param candidates the submissions that the new state may include
     */
    void restore(final Snapshot snapshot, final List<SubmittedCommand> candidates) {
        pendingRestores++;
        host.runOnApplier(() -> {
            final List<Runnable> effects = new ArrayList<>();
            try (snapshot) {
                final InputStream in = snapshot.open();
                final long index = LogTail.read(in).committed();
                applier.restore(in);
                final DivergenceCheck restored = new DivergenceCheck(index, applier.failures());
                effects.add(() -> divergence = restored);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            candidates.forEach(submission -> addCompletion(submission, null, effects));
            host.update(() -> {
                pendingRestores--;
                unconfirmed.clear();
                publish(effects);
            });
        });
    }

    /**
     * Queues a snapshot. One of the callbacks is called as an event.
     *
     * @param isObsolete checked on the applier thread before the snapshot begins; if true, no callback is called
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
            } catch (final IOException | RuntimeException | Error e) {
                host.onSnapshotFailure(e);
                host.update(() -> onFailure.accept(e));
                return;
            }
            host.update(() -> onTaken.accept(snapshot));
        });
    }

    /** Passes the failures to the consumer, as an event, once the queued work is done. */
    void reportFailures(final Consumer<Failures> report) {
        host.runOnApplier(() -> host.update(() -> report.accept(divergence.failures())));
    }

    /** Queues a {@linkplain DivergenceCheck#onReport report} for an index that has been queued. */
    void onReport(final Member from, final long index, final Failures theirs, final VoterSet voters) {
        reportFailures(own -> publish(List.of(() -> divergence.onReport(from, index, theirs, voters))));
    }

    /** Returns whether all exceptions of the state machine are known to be deterministic. */
    boolean isConfirmed() {
        return divergence.isConfirmed(divergence.lastFailure());
    }

    void onTick() {
        final Applier.Call current = applier.call();
        if (current != call && isIn(Applier.Call.SNAPSHOT)) {
            longestSnapshotTicks = Math.max(longestSnapshotTicks, callTicks);
        }
        callTicks = current != null && current == call ? callTicks + 1 : 0;
        call = current;
    }

    private boolean isIn(final String method) {
        return call != null && call.method().equals(method);
    }

    /** Returns whether the state machine has been in one call for a while. */
    boolean isStalled() {
        return callTicks >= STALL_TICKS && call == applier.call();
    }

    /** Returns whether a queued snapshot can be expected. Taking one may be slow, but other calls should not be. */
    boolean isMakingProgress() {
        return !isStalled()
                || isIn(Applier.Call.SNAPSHOT) && callTicks < Math.max(SNAPSHOT_TICKS, 2 * longestSnapshotTicks);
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
        final Applier.Call current = applier.call();
        if (current != null || backlogEntries > 0) {
            return (current == null
                            ? "the state machine's thread is busy"
                            : "the state machine is in " + current.method())
                    + ", with " + backlogEntries + " committed commands left to apply";
        }
        return isConfirmed() ? null : "apply threw an exception, and too few replicas have confirmed that it did there";
    }
}
