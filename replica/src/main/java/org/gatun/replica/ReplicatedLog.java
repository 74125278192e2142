package org.gatun.replica;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.gatun.StateMachine;

/**
 * One replica's copy of the replicated state: the state machine, plus the accepted commands that are not yet committed.
 * Not thread-safe.
 */
final class ReplicatedLog {
    private static final byte[] EMPTY_RESULT = new byte[0];

    private final StateMachine machine;
    /** The index of the last entry that has been applied to the state machine. */
    private long applied;

    private DeduplicationTable results = new DeduplicationTable();
    private Deque<LogEntry> accepted = new ArrayDeque<>();
    private boolean isPristine = true;

    ReplicatedLog(final StateMachine machine) {
        this.machine = machine;
    }

    /** Returns whether this log has never accepted an entry or restored a snapshot. */
    boolean isPristine() {
        return isPristine;
    }

    long applied() {
        return applied;
    }

    /** Renumbers the log so that the last accepted entry has the given index. */
    void rebase(final long index) {
        applied = index - accepted.size();
    }

    /** Returns the index of the last accepted entry. */
    long length() {
        return applied + accepted.size();
    }

    DeduplicationTable results() {
        return results;
    }

    void accept(final Collection<LogEntry> entries) {
        isPristine &= entries.isEmpty();
        accepted.addAll(entries);
    }

    /** Applies accepted entries up to the index {@code committed}, or until none are left. */
    void apply(final long committed, final Consumer<LogEntry> onApplied) {
        while (applied < committed && !accepted.isEmpty()) {
            final LogEntry entry = accepted.poll();
            applied++;
            if (results.isNext(entry)) {
                final byte[] result =
                        entry.command() == null ? null : machine.apply(applied, ByteBuffer.wrap(entry.command()));
                results.put(entry, Objects.requireNonNullElse(result, EMPTY_RESULT));
                onApplied.accept(entry);
            }
        }
    }

    /** Writes the log and the state machine for {@link #restore}. */
    void writeSnapshot(final OutputStream snapshot) throws IOException {
        final DataOutputStream out = new DataOutputStream(snapshot);
        out.writeLong(applied);
        results.write(out);
        out.writeInt(accepted.size());
        for (final LogEntry entry : accepted) {
            out.writeInt(entry.length());
            out.write(entry.put(ByteBuffer.allocate(entry.length())).array());
        }
        machine.snapshot(snapshot);
    }

    /**
     * Restores a snapshot written by another replica, unless its log is longer than the given maximum.
     *
     * @return true if the snapshot was restored
     */
    boolean restore(final Snapshot snapshot, final long lengthMax) {
        try {
            final DataInputStream in = new DataInputStream(snapshot.open());
            final long snapshotApplied = in.readLong();
            final DeduplicationTable snapshotResults = DeduplicationTable.read(in);
            final Deque<LogEntry> uncommitted = new ArrayDeque<>();
            for (int i = in.readInt(); i > 0; i--) {
                uncommitted.add(LogEntry.get(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
            }
            if (snapshotApplied + uncommitted.size() > lengthMax) {
                return false;
            }
            isPristine = false;
            machine.restore(in);
            applied = snapshotApplied;
            results = snapshotResults;
            accepted = uncommitted;
            return true;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the state with a snapshot of only the state machine, and forgets all entries and results. */
    void reset(final Snapshot machineState) {
        try {
            isPristine = false;
            machine.restore(machineState.open());
            accepted.clear();
            results = new DeduplicationTable();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
