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
final class CommonState {
    private static final byte[] NOTHING = new byte[0];

    private final StateMachine machine;
    /** Number of log entries that have been applied to the state machine. */
    private long applied;
    private Answers answers = new Answers();
    private Deque<Entry> accepted = new ArrayDeque<>();

    CommonState(final StateMachine machine) {
        this.machine = machine;
    }

    /** Returns the total number of entries ever accepted. */
    long length() {
        return applied + accepted.size();
    }

    Answers answers() {
        return answers;
    }

    void accept(final Collection<Entry> entries) {
        accepted.addAll(entries);
    }

    /** Applies accepted entries until {@code committed} have been applied in total, or none are left. */
    void apply(final long settled, final Consumer<Entry> applications) {
        while (applied < settled && !accepted.isEmpty()) {
            final Entry entry = accepted.poll();
            applied++;
            if (answers.isNext(entry)) {
                answers.put(entry, entry.command() == null ? NOTHING : machine.apply(ByteBuffer.wrap(entry.command())));
                applications.accept(entry);
            }
        }
    }

    byte[] write() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            final DataOutputStream out = new DataOutputStream(bytes);
            out.writeLong(applied);
            answers.write(out);
            out.writeInt(accepted.size());
            for (final Entry entry : accepted) {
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
    boolean read(final byte[] state, final long lengthMax) {
        try {
            final DataInputStream in = new DataInputStream(new ByteArrayInputStream(state));
            final long theirs = in.readLong();
            final Answers theirAnswers = Answers.read(in);
            final Deque<Entry> more = new ArrayDeque<>();
            for (int i = in.readInt(); i > 0; i--) {
                more.add(Entry.get(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
            }
            if (theirs + more.size() > lengthMax) {
                return false;
            }
            machine.restore(ByteBuffer.wrap(in.readAllBytes()));
            applied = theirs;
            answers = theirAnswers;
            accepted = more;
            return true;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
