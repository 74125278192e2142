package org.gatun;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One replica of a replicated state machine; see {@link Gatun#replicate(String, StateMachine)}. Thread-safe, but the
 * state machine must not call the blocking methods.
 *
 * <p>Commands and reads are linearizable: a command takes effect at one instant between its call and its return, and a
 * read sees every command that returned before it was called. With the default policy,
 * {@link PartitionPolicy#majority}, calls block at first start until every voter runs a replica. After that, they block
 * unless a majority of the voters run a reachable replica.
 */
public interface Replica extends AutoCloseable {
    /**
     * Submits a command and blocks until it is committed. With {@link GatunBuilder#pollByCaller}, this call polls while
     * it waits, unless another thread is polling. It may then throw a listener's exception, and the command may still
     * take effect.
     *
     * @return the result of {@link StateMachine#apply}
     * @throws GatunException INTERRUPT if interrupted or BAD_HANDLE if the replica is closed, in which cases the
     *     outcome is unknown; FAILED_OPERATION if the state machine failed or other replicas use a different policy;
     *     TOO_BIG if the command is too long for an engine configured with {@code system.qb_ipc_type: socket}
     * @throws IllegalStateException if called from a listener or the state machine, which would deadlock; use
     *     {@link #submitAsync(byte[])} there
     */
    byte[] submit(byte[] command);

    /**
     * Submits a command like {@link #submit(byte[])}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT if no result arrived in time; the command may or may not take effect
     */
    byte[] submit(byte[] command, Duration timeout);

    /** Submits a command like {@link #submit(byte[])}, with command and result in UTF-8. */
    default String submit(final String command) {
        return new String(submit(command.getBytes(UTF_8)), UTF_8);
    }

    /**
     * Submits a command without blocking. May be called from a listener.
     *
     * @return a future that completes with the result, or with the exception that {@link #submit(byte[])} would throw.
     *     Dependent actions run like listeners and must not block. Cancelling the future does not withdraw the command
     */
    CompletableFuture<byte[]> submitAsync(byte[] command);

    /** Submits a command like {@link #submitAsync(byte[])}, with command and result in UTF-8. */
    default CompletableFuture<String> submitAsync(final String command) {
        return submitAsync(command.getBytes(UTF_8)).thenApply(result -> new String(result, UTF_8));
    }

    /**
     * Performs a linearizable read.
     *
     * @param query reads the state machine, which does not change while it runs
     * @return the result of the query
     * @throws GatunException see {@link #submit(byte[])}
     */
    <T> T read(Supplier<T> query);

    /**
     * Reads like {@link #read(Supplier)}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT if the current state could not be confirmed in time
     */
    <T> T read(Supplier<T> query, Duration timeout);

    /**
     * Stops this replica; the others continue. Idempotent. May be called from any thread, including from the state
     * machine.
     */
    @Override
    void close();
}
