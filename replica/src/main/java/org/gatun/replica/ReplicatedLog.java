package org.gatun.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * One replica's copy of the log: the accepted entries that are not yet committed. Committed entries go to the state
 * machine, and all changes to the store. Not thread-safe.
 */
final class ReplicatedLog {
    private final ApplierQueue applier;
    private final LogStore store;
    private final Deque<LogEntry> accepted = new ArrayDeque<>();
    /** The index of the last entry that has been passed to the state machine. */
    private long committed;

    /** The number of entries that have been committed, and how many of them the stored snapshot includes. */
    private long commits;

    private long compactedCommits;

    private boolean isPristine = true;
    /** Number of times that the state has been replaced, which makes an earlier snapshot obsolete. */
    private long replacements;

    ReplicatedLog(final ApplierQueue applier, final LogStore store) {
        this.applier = applier;
        this.store = store;
    }

    /** Returns a snapshot for {@link #reset}, which the caller must close. */
    static Snapshot snapshotOf(final Path temporaryDirectory, final Snapshot.Source machineState) throws IOException {
        return Snapshot.of(temporaryDirectory, out -> {
            LogTail.EMPTY.write(out);
            Applier.writeEmptyHeader(out);
            machineState.writeTo(out);
        });
    }

    /** Continues from what the store held at the start. */
    void recover(final DurableLogStore.Recovered stored) {
        committed = stored.header().committed();
        isPristine = stored.header().position().has(LogPosition.PRISTINE);
        commits = stored.header().committedEntries();
        accepted.addAll(stored.uncommitted());
        applier.replay(stored);
    }

    /** Returns whether this log has never accepted an entry or restored a snapshot. */
    boolean isPristine() {
        return isPristine;
    }

    /** Returns the number of committed entries that the store holds. */
    long storedCommits() {
        return commits - compactedCommits;
    }

    long committed() {
        return committed;
    }

    /** Returns the index of the last accepted entry. */
    long length() {
        return committed + accepted.size();
    }

    /** Returns what a snapshot begins with if it is queued now. */
    LogTail tail() {
        return new LogTail(committed, List.copyOf(accepted));
    }

    /** Renumbers the uncommitted entries so that the last one has the given index. */
    void rebase(final long index) {
        if (index != length()) {
            final List<LogEntry> entries = List.copyOf(accepted);
            store.truncateAfter(committed);
            accepted.clear();
            committed = index - entries.size();
            accept(entries);
        }
    }

    void accept(final Collection<LogEntry> entries) {
        for (final LogEntry entry : entries) {
            isPristine = false;
            accepted.add(entry);
            store.append(length(), entry);
        }
    }

    /** Commits accepted entries up to the given index, or until none are left. */
    void commit(final long index) {
        while (committed < index && !accepted.isEmpty()) {
            commits++;
            applier.add(++committed, accepted.poll());
        }
        applier.flush();
        if (store.takeCompactionRequest()) {
            compact();
        }
    }

    /** Replaces the stored log with a snapshot. After a failure, the log keeps growing until the next attempt. */
    private void compact() {
        final long index = committed;
        final long includedCommits = commits;
        final long replacementsBefore = replacements;
        applier.snapshot(
                new LogTail(index, List.of()),
                () -> false,
                snapshot -> {
                    if (replacements == replacementsBefore) {
                        compactedCommits = includedCommits;
                        store.replaceUpTo(index, snapshot);
                        store.sync(() -> {});
                    } else {
                        snapshot.close();
                    }
                },
                failure -> {});
    }

    /**
     * Replaces the log and the state with a snapshot.
     *
     * @param tail the beginning of the snapshot
     * @param candidates the submissions that the snapshot may include
     */
    void restore(final Snapshot snapshot, final LogTail tail, final List<SubmittedCommand> candidates) {
        compactedCommits = commits;
        replacements++;
        isPristine = false;
        store.truncateAfter(tail.committed());
        store.replaceUpTo(tail.committed(), snapshot.retain());
        applier.restore(snapshot.retain(), candidates);
        committed = tail.committed();
        accepted.clear();
        accept(tail.uncommitted());
    }

    /** Replaces the state with one from {@link #snapshotOf}, and forgets all entries and results. */
    void reset(final Snapshot snapshot) {
        restore(snapshot, LogTail.EMPTY, List.of());
    }
}
