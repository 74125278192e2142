package org.gatun.replica.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.gatun.StateMachine;
import org.gatun.replica.apply.DeduplicationTable.Result;
import org.gatun.replica.apply.DeduplicationTable.Results;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.wire.Batch;
import org.gatun.replica.wire.LogEntry;
import org.gatun.spi.Snapshot;

/** The state machine, and what is replicated with it. Confined to the applier thread, except where noted. */
public final class Applier {
    /**
     * The state at one moment.
     *
     * @param isDetached whether the content stays valid, on any thread, while further commands are applied
     */
    record Capture(Snapshot.Source content, boolean isDetached) {}

    static final String SNAPSHOT = "snapshot";

    private static final byte[] EMPTY_RESULT = new byte[0];

    private final StateMachine machine;
    private final Set<Long> skippedIndexes;
    private final CRC32C crc = new CRC32C();
    private DeduplicationTable results = new DeduplicationTable();
    /** The epoch of the last entry. */
    private long epochId;
    /** The checksum of the outcomes in that epoch. It starts again with each, or no upgrade would end a difference. */
    private long outcomes;
    /** The checksum of all indexes that were skipped, with which {@link #outcomes} starts. */
    private long skips;

    private volatile String call;
    private volatile boolean isClosed;

    public Applier(final StateMachine machine, final Set<Long> skippedIndexes) {
        this.machine = machine;
        this.skippedIndexes = skippedIndexes;
    }

    /** Returns the name of the call in progress, or {@code null}. Thread-safe. */
    String call() {
        return call;
    }

    /** Makes {@link #apply} throw. Thread-safe. */
    void close() {
        isClosed = true;
    }

    /**
     * Applies the commands of an entry, except for duplicates and those that have overtaken an earlier one.
     *
     * @return the checksum of the outcomes so far
     * @throws ReplicaFailure if the state machine has thrown an {@link Error}
     */
    public long apply(final LogEntry entry) {
        if (entry.end().epochId() != epochId) {
            epochId = entry.end().epochId();
            outcomes = skips;
        }
        final Batch batch = entry.batch();
        final ByteBuffer commands = ByteBuffer.wrap(batch.commands());
        final Results applied = results.begin(batch);
        call = "apply";
        if (batch.count() == 0) {
            onRecovery(entry.end().index());
        }
        for (int i = 0; i < batch.count(); i++) {
            final int length = commands.getInt();
            final byte[] command = new byte[Math.max(0, length)];
            commands.get(command);
            if (batch.firstNumber() + i == applied.next()) {
                final Result result = length == Batch.NO_OP
                        ? failure("was refused", null)
                        : apply(entry.previousIndex() + 1 + i, command);
                applied.add(result);
                crc.reset();
                crc.update(result.value());
                // The text of an exception may depend on the JVM.
                outcomes = Batch.mix(outcomes, result.isFailure() ? -1 : crc.getValue() + 1);
            }
        }
        call = null;
        return outcomes;
    }

    private Result apply(final long index, final byte[] command) {
        if (isClosed) {
            throw new CancellationException();
        }
        if (skip(index)) {
            return failure("was skipped", null);
        }
        try {
            final byte[] value = machine.apply(index, ByteBuffer.wrap(command));
            return new Result(Objects.requireNonNullElse(value, EMPTY_RESULT), /* isFailure= */ false, null);
        } catch (final Exception e) {
            return failure("threw " + e, e);
        } catch (final Error e) {
            throw stop("apply", index, e);
        }
    }

    private void onRecovery(final long index) {
        try {
            if (!skip(index)) {
                machine.onRecovery(index);
            }
        } catch (final Throwable e) {
            throw stop("onRecovery", index, e);
        }
    }

    /** Returns whether the operator wants an index skipped, and adds it to the checksum if so. */
    private boolean skip(final long index) {
        if (skippedIndexes.isEmpty() || !skippedIndexes.contains(index)) {
            return false;
        }
        skips = Batch.mix(skips, index);
        return true;
    }

    private static ReplicaFailure stop(final String method, final long index, final Throwable cause) {
        // A command that has met a full heap is rarely its cause, and other replicas may have acknowledged it.
        final String remedy = cause instanceof OutOfMemoryError
                ? "Restart this replica with a larger heap (-Xmx)"
                : "Fix the cause, and restart this replica. If a command stops every replica of your own state machine,"
                        + " restart all of them with ReplicaOptions.withSkippedIndexes(Set.of(" + index + "L))";
        return new ReplicaFailure(method + " threw " + cause + " at log index " + index + ". " + remedy, cause);
    }

    private static Result failure(final String text, final Exception cause) {
        return new Result(("the command " + text).getBytes(UTF_8), /* isFailure= */ true, cause);
    }

    Results results(final long replica) {
        return results.of(replica);
    }

    /** Runs a query of the application. */
    Object run(final Supplier<?> query) {
        call = "a query";
        try {
            return query.get();
        } finally {
            call = null;
        }
    }

    /** Returns the state for {@link #restore}. */
    Capture capture() throws IOException {
        final ByteArrayOutputStream header = new ByteArrayOutputStream();
        writeHeader(header, results, epochId, outcomes, skips);
        final StateMachine.SnapshotWriter detached = machine.captureSnapshot().orElse(null);
        return new Capture(
                out -> {
                    header.writeTo(out);
                    if (detached == null) {
                        writeMachine(out);
                    } else {
                        detached.writeTo(out);
                    }
                },
                detached != null);
    }

    private void writeMachine(final OutputStream out) throws IOException {
        call = SNAPSHOT;
        try {
            machine.snapshot(out);
        } finally {
            call = null;
        }
    }

    /** Writes what precedes the state machine's snapshot in a state to which no command has been applied. */
    public static void writeEmptyHeader(final OutputStream out) throws IOException {
        writeHeader(out, new DeduplicationTable(), 0, 0, 0);
    }

    private static void writeHeader(final OutputStream out, final DeduplicationTable results, final long... fields)
            throws IOException {
        final DataOutputStream data = new DataOutputStream(out);
        results.write(data);
        for (final long field : fields) {
            data.writeLong(field);
        }
    }

    /** Replaces the state with what {@link #capture} has written. */
    public void restore(final InputStream in) throws IOException {
        final DataInputStream data = new DataInputStream(in);
        results = DeduplicationTable.read(data);
        epochId = data.readLong();
        outcomes = data.readLong();
        skips = data.readLong();
        call = "restore";
        machine.restore(in);
        call = null;
    }
}
