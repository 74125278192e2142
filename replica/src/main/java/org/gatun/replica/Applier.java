package org.gatun.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.gatun.StateMachine;
import org.gatun.replica.DeduplicationTable.Result;

/** The state machine, and what is replicated with it. Confined to the applier thread, except where noted. */
final class Applier {
    static final String SNAPSHOT = "snapshot";

    private static final byte[] EMPTY_RESULT = new byte[0];

    private final StateMachine machine;
    private DeduplicationTable results = new DeduplicationTable();
    private Failures failures = Failures.NONE;
    private volatile String call;
    private volatile boolean isClosed;

    Applier(final StateMachine machine) {
        this.machine = machine;
    }

    /** Returns the name of the call in progress, or {@code null}. Thread-safe. */
    String call() {
        return call;
    }

    /** Makes {@link #apply} throw. Thread-safe. */
    void close() {
        isClosed = true;
    }

    Failures failures() {
        return failures;
    }

    /**
     * Applies an entry, unless it is a duplicate or has overtaken an earlier one.
     *
     * @return the exception that the state machine has thrown, or {@code null}
     */
    Throwable apply(final long index, final LogEntry entry) {
        if (isClosed) {
            throw new CancellationException();
        }
        if (!results.isNext(entry)) {
            return null;
        }
        call = "apply";
        try {
            final byte[] value =
                    entry.command() == null ? null : machine.apply(index, ByteBuffer.wrap(entry.command()));
            results.put(entry, new Result(Objects.requireNonNullElse(value, EMPTY_RESULT), false));
            return null;
        } catch (final VirtualMachineError | LinkageError e) {
            // These depend on the JVM, not on the command.
            throw e;
        } catch (final Throwable e) {
            failures = failures.plus(index);
            results.put(entry, new Result(e.toString().getBytes(UTF_8), true));
            return e;
        } finally {
            call = null;
        }
    }

    /** Returns the result of an applied entry, or {@code null}. */
    Result result(final long replica, final long number) {
        return results.get(replica, number);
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

    /** Writes the state for {@link #restore}. */
    void write(final OutputStream out) throws IOException {
        writeHeader(out, failures, results);
        call = SNAPSHOT;
        try {
            machine.snapshot(out);
        } finally {
            call = null;
        }
    }

    /** Writes what precedes the state machine's snapshot in a state to which no command has been applied. */
    static void writeEmptyHeader(final OutputStream out) throws IOException {
        writeHeader(out, Failures.NONE, new DeduplicationTable());
    }

    private static void writeHeader(final OutputStream out, final Failures failures, final DeduplicationTable results)
            throws IOException {
        final DataOutputStream data = new DataOutputStream(out);
        data.writeLong(failures.count());
        data.writeLong(failures.checksum());
        results.write(data);
    }

    void restore(final InputStream in) throws IOException {
        final DataInputStream data = new DataInputStream(in);
        failures = new Failures(data.readLong(), data.readLong());
        results = DeduplicationTable.read(data);
        call = "restore";
        try {
            machine.restore(in);
        } finally {
            call = null;
        }
    }
}
