package org.gatun.coordination;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.ipc.api.CsError;

/**
 * A {@link Replica} of a {@link TypedStateMachine}. A command that the replicas cannot decode changes nothing, and fails
 * with FAILED_OPERATION. Calls throw MESSAGE_ERROR if they cannot encode the command or decode the result. Thread-safe.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public final class TypedReplica<C, R> implements AutoCloseable {
    private final Replica replica;
    private final Codec<C> commands;
    private final Codec<R> results;

    private TypedReplica(final Replica replica, final Codec<C> commands, final Codec<R> results) {
        this.replica = replica;
        this.commands = commands;
        this.results = results;
    }

    /** Starts a replica like {@link Gatun#replicate(String, StateMachine, ReplicaOptions)}. */
    public static <C, R, S> TypedReplica<C, R> start(
            final Gatun gatun,
            final String name,
            final TypedStateMachine<C, R, S> machine,
            final ReplicaOptions options,
            final Codec<C> commands,
            final Codec<R> results,
            final Codec<S> snapshots) {
        final StateMachine adapter = new StateMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer buffer) {
                final byte[] bytes = new byte[buffer.remaining()];
                buffer.get(bytes);
                final R result = machine.apply(index, convert("decode the command", () -> commands.decode(bytes)));
                return convert(
                        "encode the result of the applied command",
                        () -> results.encode(Objects.requireNonNull(result)));
            }

            @Override
            public void onRecovery(final long index) {
                machine.onRecovery(index);
            }

            @Override
            public void snapshot(final OutputStream out) throws IOException {
                out.write(snapshots.encode(machine.snapshot()));
            }

            @Override
            public void restore(final InputStream in) throws IOException {
                machine.restore(snapshots.decode(in.readAllBytes()));
            }
        };
        return new TypedReplica<>(gatun.replicate(name, adapter, options), commands, results);
    }

    /** Submits a command like {@link Replica#submit(byte[])}. */
    public R submit(final C command) {
        return submit(command, Store.FOREVER);
    }

    /** Submits a command like {@link Replica#submit(byte[], Duration)}. */
    public R submit(final C command, final Duration timeout) {
        return decode(replica.submit(encode(command), timeout));
    }

    /** Submits a command like {@link Replica#submitAsync(byte[])}, but throws at once if it cannot be encoded. */
    public CompletableFuture<R> submitAsync(final C command) {
        return replica.submitAsync(encode(command)).thenApply(this::decode);
    }

    /** Returns the underlying replica, for initialization, reads, status, backups and recovery. */
    public Replica replica() {
        return replica;
    }

    @Override
    public void close() {
        replica.close();
    }

    private byte[] encode(final C command) {
        return convert("encode the command", () -> commands.encode(Objects.requireNonNull(command)));
    }

    private R decode(final byte[] result) {
        return convert("decode the result of the applied command", () -> results.decode(result));
    }

    private static <T> T convert(final String action, final Callable<T> codec) {
        try {
            return codec.call();
        } catch (final Exception e) {
            throw new GatunException("cannot " + action + ": " + e, CsError.MESSAGE_ERROR, e);
        }
    }
}
