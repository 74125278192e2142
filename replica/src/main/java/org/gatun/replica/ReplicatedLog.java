package org.gatun.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * One replica's copy of the log: the accepted entries that are not yet committed. Committed entries go to the state
 * machine, and all changes to the store. Not thread-safe.
 */
final class ReplicatedLog {
    private final ApplierQueue applier;
    private final LogStore store;
    private final Deque<LogEntry> accepted = new ArrayDeque<>();
    /** The entries that have been passed to the state machine. */
    private LogPrefix committed = LogPrefix.EMPTY;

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

    LogPrefix committed() {
        return committed;
    }

    /** Returns the index of the last accepted entry. */
    long length() {
        return committed.index() + accepted.size();
    }

    /** Returns what a snapshot begins with if it is queued now. */
    LogTail tail() {
        return new LogTail(committed, List.copyOf(accepted));
    }

    /** Renumbers the uncommitted entries so that the last one has the given index. */
    void rebase(final long index) {
        if (index != length()) {
            final List<LogEntry> entries = List.copyOf(accepted);
            store.truncateAfter(committed.index());
            accepted.clear();
            committed = committed.skipTo(index - entries.size());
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
        while (committed.index() < index && !accepted.isEmpty()) {
            commits++;
            committed = committed.plus(accepted.peek());
            applier.add(committed, accepted.poll());
        }
        applier.flush();
        if (store.takeCompactionRequest()) {
            compact();
        }
    }

    /**
     * Commits the entries that another replica of this state has committed, provided that this log has all of them.
     *
     * @return true if they are committed here
     */
    boolean commitIfAccepted(final LogPrefix theirs) {
        LogPrefix own = committed;
        for (final Iterator<LogEntry> entries = accepted.iterator();
                own.index() < theirs.index() && entries.hasNext(); ) {
            own = own.plus(entries.next());
        }
        if (own.equals(theirs)) {
            commit(theirs.index());
        }
        return theirs.index() <= committed.index();
    }

    /** Replaces the stored log with a snapshot. After a failure, the log keeps growing until the next attempt. */
    private void compact() {
        final long index = committed.index();
        final long includedCommits = commits;
        final long replacementsBefore = replacements;
        applier.snapshot(
                new LogTail(committed, List.of()),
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
        store.truncateAfter(tail.committed().index());
        store.replaceUpTo(tail.committed().index(), snapshot.retain());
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
