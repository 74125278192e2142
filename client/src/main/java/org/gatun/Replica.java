package org.gatun;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;

/**
 * One replica of a replicated state machine; see {@link Gatun#replicate(String, StateMachine)}. Thread-safe, but the
 * state machine must not call the blocking methods.
 *
 * <p>Commands and reads are linearizable: a command takes effect at one instant between its call and its return, and a
 * read sees every command that returned before it was called. Calls block unless a majority of the voters run a reachable replica that holds the
 * state.
 *
 * <p>The state is in memory, unless the replicas have a {@linkplain ReplicaOptions#withDirectory directory}. At the
 * first start there is none, and it is lost if a majority of the voters lose it at the same time. Once every voter runs
 * a replica, calls then throw {@link StateLostException} until the application calls {@link #initialize} or one of the
 * {@code recover} methods on any one replica. These methods block like {@link #awaitReady()}. They never replace a
 * state that is intact: those that would have to do so throw.
 *
 * <p>The state machine and the queries run on a thread of their own. While it is busy, calls on this replica wait, but
 * other replicas do not. The message of a TIMEOUT names what the call was waiting for.
 */
public interface Replica extends AutoCloseable {
    /**
     * Submits a command and blocks until it is committed and this replica has applied it.
     *
     * @return the result of {@link StateMachine#apply}
     * @throws GatunException INTERRUPT if interrupted or BAD_HANDLE if the replica is closed, in which cases the
     *     outcome is unknown; FAILED_OPERATION if {@link StateMachine#apply} threw for this command, or if the
     *     replica has {@linkplain #awaitClosed failed};
     *     TOO_BIG if the command is too long for an engine configured with {@code system.qb_ipc_type: socket}
     * @throws StateLostException if the state is lost; a command that was in flight may be part of a survivor's state
     * @throws IllegalStateException if called from a listener or the state machine, which must not block; use
     *     {@link #submitAsync(byte[])} there
     */
    default byte[] submit(final byte[] command) {
        return submit(command, Duration.ofNanos(Long.MAX_VALUE));
    }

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
     * Submits a command without waiting for its result. May be called from a listener.
     *
     * <p>This method blocks while this replica has about 8 MiB or 16,000 commands pending. In a listener, which must
     * not block, it then returns a future that has failed with TRY_AGAIN, and the command has no effect.
     *
     * @return a future that completes with the result, or with the exception that {@link #submit(byte[])} would throw.
     *     Dependent actions may run on the state machine's thread, and must not block. Cancelling the future does not
     *     withdraw the command
     */
    default CompletableFuture<byte[]> submitAsync(final byte[] command) {
        return submitAsync(command, Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Submits a command like {@link #submitAsync(byte[])}, but blocks for at most the given time.
     *
     * @return a future that has failed with TIMEOUT if too many commands were still pending; the command then has no
     *     effect
     */
    CompletableFuture<byte[]> submitAsync(byte[] command, Duration timeout);

    /** Submits a command like {@link #submitAsync(byte[])}, with command and result in UTF-8. */
    default CompletableFuture<String> submitAsync(final String command) {
        return submitAsync(command.getBytes(UTF_8)).thenApply(result -> new String(result, UTF_8));
    }

    /**
     * Performs a linearizable read. It needs a majority, but writes nothing to disk.
     *
     * @param query reads the state machine, which does not change while it runs. It runs on the state machine's thread,
     *     and its exceptions are thrown to the caller
     * @return the result of the query
     * @throws GatunException see {@link #submit(byte[])}
     */
    default <T> T read(final Supplier<T> query) {
        return read(query, Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Reads like {@link #read(Supplier)}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT if there was no result in time; the query may still be running
     */
    <T> T read(Supplier<T> query, Duration timeout);

    /**
     * Reads this replica's state machine as it is, without contacting another. The result <b>may be stale</b>: by a
     * tenth of the stall bound among connected replicas, and without limit in a minority. It includes every command whose
     * result this replica has returned. Before the replica has a state, the query sees the initial one.
     *
     * @param query see {@link #read(Supplier)}
     * @throws GatunException TIMEOUT if the state machine's thread is busy for that long; see also {@link #submit(byte[])}
     */
    <T> T readLocal(Supplier<T> query, Duration timeout);

    /**
     * Writes a backup that includes every command which returned before this call. Commands continue meanwhile, but
     * results on this replica wait for {@link StateMachine#snapshot}. The file is that snapshot in the gzip format, and
     * only this user can read it. It is replaced atomically, and is on disk when this method returns.
     *
     * @param timeout how long to wait for a majority and for the snapshot
     * @throws IOException if the file cannot be written
     * @throws GatunException FAILED_OPERATION if the snapshot fails; see also {@link #read(Supplier, Duration)}
     */
    void backup(Path file, Duration timeout) throws IOException;

    /**
     * Acts like {@link #recoverFromSnapshot(InputStream, Duration)} with a file that {@link #backup} has written. A damaged
     * or truncated file is refused before anything changes.
     *
     * @throws IOException if the file cannot be opened, or is no backup
     */
    default void recoverFromBackup(final Path file, final Duration timeout) throws IOException {
        try (InputStream raw = Files.newInputStream(file);
                InputStream snapshot = new GZIPInputStream(raw, 1 << 16)) {
            recoverFromSnapshot(snapshot, timeout);
        }
    }

    /**
     * Blocks until this replica holds the current state and counts towards the majority. In a rolling restart, wait for
     * this before stopping the next replica.
     *
     * @throws GatunException see {@link #submit(byte[])}
     */
    default void awaitReady() {
        awaitReady(Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Waits like {@link #awaitReady()}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT, with the {@linkplain ReplicaStatus#description cause}
     */
    void awaitReady(Duration timeout);

    /**
     * Creates the state from the initial state machines if every voter runs a replica and none has a state. A program
     * that calls this at each start chooses to start again from nothing when all replicas have restarted.
     *
     * @throws StateLostException if the state is lost but has a survivor, which this method never discards
     */
    default void initialize() {
        initialize(Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Acts like {@link #initialize()}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT, in which case the call may or may not take effect
     */
    void initialize(Duration timeout);

    /**
     * Continues a lost state from the most recent copy that any reachable replica holds. If the state is intact, that
     * is the current one, so several replicas may call this concurrently.
     *
     * @throws StateLostException if there is no such copy
     */
    default void recoverFromSurvivor() {
        recoverFromSurvivor(Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Acts like {@link #recoverFromSurvivor()}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT, in which case the call may or may not take effect
     */
    void recoverFromSurvivor(Duration timeout);

    /**
     * Replaces a lost state, and all its surviving copies, with a snapshot that the application has kept.
     *
     * @param snapshot what {@link StateMachine#snapshot} wrote. It is read to its end, but not closed. This
     *     replica's state machine restores it on trial first, and then its former state
     * @throws GatunException EXIST if the state is intact or another recovery came first, in which cases the snapshot
     *     was not used; FAILED_OPERATION if it cannot be read or restored, in which case nothing has changed
     */
    default void recoverFromSnapshot(final InputStream snapshot) {
        recoverFromSnapshot(snapshot, Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Acts like {@link #recoverFromSnapshot(InputStream)}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT, in which case the call may or may not take effect
     */
    void recoverFromSnapshot(InputStream snapshot, Duration timeout);

    /**
     * Replaces a lost state, and all its surviving copies, with the state that this replica's machine started in.
     *
     * @throws GatunException EXIST if the state is intact or another recovery came first
     */
    default void recoverEmpty() {
        recoverEmpty(Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Acts like {@link #recoverEmpty()}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT, in which case the call may or may not take effect
     */
    void recoverEmpty(Duration timeout);

    /**
     * Replaces the voters, and blocks until the change is committed. The change waits until the nodes to be added run a
     * replica that has the state. A removed node's replica keeps working without a vote, and may then be stopped.
     *
     * @param nodeIds the new voters, of which a majority will be the quorum
     * @throws GatunException TIMEOUT, in which case the change may or may not take effect; BUSY if another call on this
     *     replica is in progress; see also
     *     {@link #submit(byte[])}
     * @throws IllegalArgumentException if there are no nodes
     */
    void changeVoters(Set<Integer> nodeIds, Duration timeout);

    /** Returns the current status, without waiting for the state machine. */
    ReplicaStatus status();

    /**
     * Blocks until this replica has stopped.
     *
     * @throws GatunException FAILED_OPERATION, with the cause, if it has failed; INTERRUPT if interrupted
     */
    default void awaitClosed() {
        awaitClosed(Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Waits like {@link #awaitClosed()}, with a timeout.
     *
     * @throws GatunException additionally TIMEOUT
     */
    void awaitClosed(Duration timeout);

    /**
     * Stops this replica; the others continue. Idempotent. May be called from any thread, including from the state
     * machine. A call of the state machine that is in progress completes, but is not awaited.
     */
    @Override
    void close();
}
