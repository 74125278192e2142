package org.gatun.replica;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.Consumer;
import org.gatun.StateMachine;

/**
 * One replica's copy of the replicated state: the state machine, plus the accepted commands that are not yet committed.
 * Not thread-safe.
 */
final class ReplicatedLog {
    private static final byte[] EMPTY_RESULT = new byte[0];

    private final StateMachine machine;
    /** Number of log entries that have been applied to the state machine. */
    private long applied;

    private DeduplicationTable results = new DeduplicationTable();
    private Deque<LogEntry> accepted = new ArrayDeque<>();

    ReplicatedLog(final StateMachine machine) {
        this.machine = machine;
    }

    /** Returns the total number of entries ever accepted. */
    long length() {
        return applied + accepted.size();
    }

    DeduplicationTable results() {
        return results;
    }

    void accept(final Collection<LogEntry> entries) {
        accepted.addAll(entries);
    }

    /** Applies accepted entries until {@code committed} have been applied in total, or none are left. */
    void apply(final long committed, final Consumer<LogEntry> onApplied) {
        while (applied < committed && !accepted.isEmpty()) {
            final LogEntry entry = accepted.poll();
            applied++;
            if (results.isNext(entry)) {
                results.put(
                        entry,
                        entry.command() == null ? EMPTY_RESULT : machine.apply(ByteBuffer.wrap(entry.command())));
                onApplied.accept(entry);
            }
        }
    }

    byte[] snapshot() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            final DataOutputStream out = new DataOutputStream(bytes);
            out.writeLong(applied);
            results.write(out);
            out.writeInt(accepted.size());
            for (final LogEntry entry : accepted) {
                final ByteBuffer buffer = ByteBuffer.allocate(entry.length());
                entry.put(buffer);
                out.writeInt(buffer.capacity());
                out.write(buffer.array());
            }
            out.write(machine.snapshot());
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Restores a snapshot written by another replica, unless its log is longer than the given maximum.
     *
     * @return true if the snapshot was restored
     */
    boolean restore(final byte[] state, final long lengthMax) {
        try {
            final DataInputStream in = new DataInputStream(new ByteArrayInputStream(state));
            final long snapshotApplied = in.readLong();
            final DeduplicationTable snapshotResults = DeduplicationTable.read(in);
            final Deque<LogEntry> uncommitted = new ArrayDeque<>();
            for (int i = in.readInt(); i > 0; i--) {
                uncommitted.add(LogEntry.get(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
            }
            if (snapshotApplied + uncommitted.size() > lengthMax) {
                return false;
            }
            machine.restore(ByteBuffer.wrap(in.readAllBytes()));
            applied = snapshotApplied;
            results = snapshotResults;
            accepted = uncommitted;
            return true;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
