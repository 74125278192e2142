package org.gatun.replica.log;

import static org.gatun.replica.port.ReplicaFailure.check;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.gatun.replica.apply.Applier;
import org.gatun.replica.apply.ApplierQueue;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.LogTail;
import org.gatun.spi.Snapshot;

/**
 * One replica's copy of the log. Committed entries go to the state machine, and all changes to the store. The latest
 * committed entries stay on the heap, for replicas that catch up. Confined to events.
 */
public final class ReplicatedLog {
    /** The number of epochs with entries after which a diverged replica is no longer recognized. */
    private static final int MAX_EPOCHS = 1000;

    private final ApplierQueue applier;
    private final LogStore store;
    private final long maxRetainedBytes;
    private final Deque<LogEntry> retained = new ArrayDeque<>();
    private final Deque<LogEntry> uncommitted = new ArrayDeque<>();
    /** See {@link LogTail#epochs}. */
    private NavigableMap<Long, Long> epochs = new TreeMap<>(Map.of(0L, 0L));
    /** The entries before the retained ones. */
    private LogPrefix base = LogPrefix.EMPTY;

    private LogPrefix committed = LogPrefix.EMPTY;
    private long retainedBytes;
    private boolean isPristine = true;

    ReplicatedLog(final ApplierQueue applier, final LogStore store, final long maxRetainedBytes) {
        this.applier = applier;
        this.store = store;
        this.maxRetainedBytes = maxRetainedBytes;
    }

    /** Returns a snapshot for {@link #install}, which the caller must close. Its position is a placeholder. */
    public static Snapshot snapshotOf(final Path temporaryDirectory, final Snapshot.Source machineState) {
        return Snapshot.take(temporaryDirectory, out -> {
            LogTail.at(LogPrefix.EMPTY).write(out);
            Applier.writeEmptyHeader(out);
            machineState.writeTo(out);
        });
    }

    /** Returns whether this log has never had a command or a snapshot. */
    boolean isPristine() {
        return isPristine;
    }

    public LogPrefix committed() {
        return committed;
    }

    /** Returns the entries that are no longer on the heap. */
    public LogPrefix base() {
        return base;
    }

    /** Returns the last index. */
    public long length() {
        return uncommitted.isEmpty()
                ? committed.index()
                : uncommitted.getLast().end().index();
    }

    /** Returns the id of the epoch in which an index was used: 0 if it was not, or {@code null} if that is unknown. */
    public Long epochAt(final long index) {
        if (index > committed.index()) {
            return uncommitted.stream()
                    .filter(entry -> entry.end().index() >= index)
                    .mapToLong(entry -> entry.end().epochId())
                    .findFirst()
                    .orElse(0);
        }
        final Map.Entry<Long, Long> epoch = epochs.floorEntry(index);
        return epoch == null ? null : epoch.getValue();
    }

    /** Returns the entries on the heap that end after the first index, up to and including the second. */
    public List<LogEntry> entries(final long after, final long upTo) {
        return Stream.concat(retained.stream(), uncommitted.stream())
                .filter(entry -> entry.end().index() > after && entry.end().index() <= upTo)
                .toList();
    }

    /** Returns what a snapshot begins with if it is queued now, with the uncommitted entries up to an index. */
    public LogTail tail(final long upTo) {
        return new LogTail(/* hasState= */ true, committed, new TreeMap<>(epochs), entries(committed.index(), upTo));
    }

    public void append(final LogEntry entry) {
        add(entry);
        store.append(entry);
    }

    private void add(final LogEntry entry) {
        check(entry.previousIndex() == length(), "the log has no holes");
        isPristine &= entry.batch().count() == 0;
        uncommitted.add(entry);
    }

    /** Commits the entries up to an index, which the log must have. */
    public void commit(final long index) {
        check(index <= length(), "a replica commits only what it has");
        final List<LogEntry> entries = new ArrayList<>();
        while (committed.index() < index) {
            entries.add(commitFirst());
        }
        if (!entries.isEmpty()) {
            applier.apply(entries);
            store.onHint();
            store.compactIfDue(onTaken -> applier.snapshot(tail(0), () -> false, onTaken, _ -> onTaken.accept(null)));
        }
    }

    private LogEntry commitFirst() {
        final LogEntry entry = uncommitted.remove();
        if (entry.end().epochId() != committed.epochId()) {
            epochs.put(entry.previousIndex() + 1, entry.end().epochId());
            if (epochs.size() > MAX_EPOCHS) {
                epochs.pollFirstEntry();
            }
        }
        committed = entry.end();
        retained.add(entry);
        retainedBytes += entry.footprint();
        while (retainedBytes > maxRetainedBytes) {
            retainedBytes -= retained.getFirst().footprint();
            base = retained.removeFirst().end();
        }
        return entry;
    }

    /** Replaces the uncommitted entries or, if the transfer has a state, everything. */
    public void install(final Snapshot transfer, final LogTail tail) {
        if (tail.hasState()) {
            store.replace(tail.committed(), transfer.retain());
            applier.restore(transfer.retain(), null);
            startAt(tail);
        } else {
            check(tail.committed().equals(committed), "a transfer of entries continues the committed ones");
            store.truncateAfter(committed.index());
            uncommitted.clear();
        }
        tail.entries().forEach(this::append);
    }

    /** Forgets all entries, and continues after those of a snapshot. Neither stores nor restores it. */
    void startAt(final LogTail tail) {
        isPristine = false;
        base = tail.committed();
        committed = base;
        epochs = new TreeMap<>(tail.epochs());
        epochs.putIfAbsent(base.index(), base.epochId());
        retained.clear();
        retainedBytes = 0;
        uncommitted.clear();
    }

    /** Loads the next entry of a directory. */
    void loadEntry(final LogEntry entry, final boolean isCommitted) {
        add(entry);
        if (isCommitted) {
            commitFirst();
        }
    }
}
