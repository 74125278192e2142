package org.gatun.replica.apply;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.gatun.replica.apply.DeduplicationTable.Result;
import org.gatun.replica.apply.DeduplicationTable.Results;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.port.ReplicaHost.Worker;
import org.gatun.replica.wire.Batch;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogTail;
import org.gatun.spi.Snapshot;

/**
 * Passes work to the {@link Applier}, and its output back. The applier does the work in order, so the protocol proceeds
 * as if it were done already. Confined to events, except where a method is a task.
 */
public final class ApplierQueue {
    /** Number of ticks for which a task must wait before the applier counts as stalled. */
    private static final int STALL_TICKS = 2;

    private final Applier applier;
    private final ReplicaHost host;
    private final SubmissionTracker submissions;
    private final OutcomeComparison outcomes;
    private final Path temporaryDirectory;

    private long backlogCommands;
    private long backlogBytes;
    private int pendingRestores;
    /** Number of ticks for which the task that probes the applier has been queued, or -1 if there is none. */
    private long probeTicks = -1;

    public ApplierQueue(
            final Applier applier,
            final ReplicaHost host,
            final SubmissionTracker submissions,
            final OutcomeComparison outcomes,
            final Path temporaryDirectory) {
        this.applier = applier;
        this.host = host;
        this.submissions = submissions;
        this.outcomes = outcomes;
        this.temporaryDirectory = temporaryDirectory;
    }

    /** Queues committed entries. */
    public void apply(final List<LogEntry> entries) {
        for (final LogEntry entry : entries) {
            backlogCommands += entry.batch().count();
            backlogBytes += entry.footprint();
        }
        host.run(Worker.APPLIER, () -> entries.forEach(this::apply));
    }

    /** Part of a task. */
    private void apply(final LogEntry entry) {
        final long checksum = applier.apply(entry);
        final Batch batch = entry.batch();
        final Runnable completion = batch.replica() == submissions.replica ? completion(batch.firstNumber()) : () -> {};
        host.update(() -> {
            backlogCommands -= batch.count();
            backlogBytes -= entry.footprint();
            outcomes.onApplied(entry.end().index(), checksum);
            completion.run();
        });
    }

    /** Part of a task. Returns the event that completes this replica's applied commands from a number on. */
    private Runnable completion(final long firstNumber) {
        final Results own = applier.results(submissions.replica);
        final List<Result> results = own.from(firstNumber);
        final long first = own.next() - results.size();
        return () -> submissions.complete(first, results);
    }

    /** Queues the query of a read. */
    public void query(final SubmittedCommand read) {
        host.run(Worker.APPLIER, () -> {
            final Supplier<?> query = read.query;
            final Object result = query == null ? null : applier.run(query);
            host.update(() -> submissions.completeRead(read, result));
        });
    }

    /**
     * Queues the replacement of the state, and takes over one reference of each argument.
     *
     * @param snapshot the new state, or {@code null} to keep the initial one
     * @param entries the entries to replay after it, each preceded by {@code true}, or {@code null}
     */
    public void restore(final Snapshot snapshot, final Snapshot entries) {
        pendingRestores++;
        host.run(Worker.APPLIER, () -> {
            try (snapshot;
                    entries) {
                if (snapshot != null) {
                    final InputStream in = snapshot.open();
                    LogTail.read(in);
                    applier.restore(in);
                }
                if (entries != null) {
                    for (final DataInputStream in = new DataInputStream(entries.open()); in.readBoolean(); ) {
                        applier.apply(LogEntry.read(in));
                    }
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            final Runnable completion = completion(0);
            host.update(() -> {
                pendingRestores--;
                outcomes.onRestored();
                completion.run();
            });
        });
    }

    /**
     * Queues a snapshot. At most one of the callbacks is called, as an event.
     *
     * @param isObsolete whether the snapshot is no longer needed; thread-safe
     * @param onTaken takes over the snapshot
     */
    public void snapshot(
            final LogTail tail,
            final BooleanSupplier isObsolete,
            final Consumer<Snapshot> onTaken,
            final Consumer<Throwable> onFailure) {
        host.run(Worker.APPLIER, () -> {
            final Applier.Capture capture = isObsolete.getAsBoolean() ? null : attempt(applier::capture, onFailure);
            if (capture == null) {
                return;
            }
            final Snapshot.Source content = out -> {
                tail.write(out);
                capture.content().writeTo(out);
            };
            final Runnable write = () -> {
                final Snapshot snapshot = attempt(() -> Snapshot.of(temporaryDirectory, content), onFailure);
                if (snapshot != null) {
                    host.update(() -> onTaken.accept(snapshot));
                }
            };
            if (capture.isDetached()) {
                host.run(Worker.SNAPSHOT, write);
            } else {
                write.run();
            }
        });
    }

    /** Part of a task. Returns the result of a step of a snapshot, or reports its failure and returns {@code null}. */
    private <T> T attempt(final Callable<T> step, final Consumer<Throwable> onFailure) {
        try {
            return step.call();
        } catch (final Throwable e) {
            host.log(Level.WARNING, "cannot take a snapshot", e);
            host.update(() -> onFailure.accept(e));
            return null;
        }
    }

    /** Makes the task in progress end before its next command. */
    public void close() {
        applier.close();
    }

    public void onTick() {
        if (++probeTicks == 0) {
            host.run(Worker.APPLIER, () -> host.update(() -> probeTicks = -1));
        }
    }

    /** Returns whether a snapshot would begin late, because of a long call of another kind or a backlog. */
    public boolean isStalled() {
        return probeTicks >= STALL_TICKS && !Applier.SNAPSHOT.equals(applier.call());
    }

    public boolean isRestoring() {
        return pendingRestores > 0;
    }

    /** Returns the number of committed commands that have not been applied. */
    public long backlogCommands() {
        return backlogCommands;
    }

    public long backlogBytes() {
        return backlogBytes;
    }

    /** Describes why results are late, or returns {@code null} if the state machine is not the cause. */
    public String describeDelay() {
        final String call = applier.call();
        return call == null && backlogCommands == 0
                ? null
                : (call == null ? "the state machine's thread is busy" : "the state machine is in " + call) + ", with "
                        + backlogCommands + " committed commands left to apply";
    }
}
