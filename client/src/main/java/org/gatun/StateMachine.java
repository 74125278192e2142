package org.gatun;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic state machine: the same sequence of commands produces the same state everywhere. A {@link Replica}
 * calls it from one thread at a time, and never from the thread that runs the replication protocol.
 */
public interface StateMachine {
    /**
     * Applies a command. The effect must depend only on the state and the arguments, not on a clock, random numbers,
     * the host or hash map iteration order.
     *
     * <p>An {@link Exception} fails the command, and the replica continues with whatever the command has changed so far.
     * An {@link Error} stops the replica; see {@link ReplicaOptions#withSkippedIndexes}. Replicas compare their results
     * and failures, and report a difference in the log and in {@link ReplicaStatus#divergedNodes}.
     *
     * @param index the command's position in the log, which serves as a fencing token. It is positive, below 2^53, and grows with
     *     each command, though not always by one. It also grows after the state was lost,
     *     provided that no node's clock is wrong by more than the age of the lost state. A survivor's last commands
     *     before {@link #onRecovery} may repeat an index of the lost state; their submitters receive no result
     * @param command the command, from position 0 to the limit; the state machine may keep or modify it
     * @return the result for the submitter, whose ownership passes to the replica. The submitter receives {@code null}
     *     as an empty array
     */
    byte @Nullable [] apply(long index, ByteBuffer command);

    /**
     * Marks the point in the log at which commands may have been lost, for example to revoke what they may have granted.
     * Every recovery adds such a point, and so does {@link Replica#initialize}, because a first start looks like the loss
     * of all copies. Like {@link #apply}, this may change the state and must be deterministic. Any exception stops the
     * replica like an {@link Error} in {@code apply}. By default it does nothing.
     *
     * @param index the position in the log, which no command has
     */
    default void onRecovery(final long index) {}

    /**
     * Writes the complete state for {@link #restore}, without changing it. This is called once when the replica starts,
     * for each backup and transfer, and occasionally to shorten a durable log. All but the first MiB is kept in a temporary
     * file, in the replica's directory or else in {@code java.io.tmpdir}.
     *
     * @param out a buffered stream that is valid until this method returns
     * @throws IOException if writing fails. Any exception fails the state transfer, but not this replica
     */
    void snapshot(OutputStream out) throws IOException;

    /**
     * Captures the state for a snapshot that another thread writes while further commands are applied. A machine with a
     * large state should implement this, for example with immutable data, because results on this replica wait for
     * {@link #snapshot}. It must return quickly. Neither {@link #apply} nor {@link #restore} may change what it has
     * captured, because both can run before the snapshot is written.
     *
     * @return what writes the same as {@link #snapshot} would now, or by default nothing, so that {@link #snapshot} is
     *     called instead
     */
    default Optional<SnapshotWriter> captureSnapshot() {
        return Optional.empty();
    }

    /** A state that {@link #captureSnapshot} has captured. */
    @FunctionalInterface
    interface SnapshotWriter {
        /** Writes the state like {@link StateMachine#snapshot}. Called at most once, on any thread. */
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Replaces the state with a snapshot. This is called only when the whole snapshot has arrived.
     *
     * @param in a buffered stream that ends with the snapshot, and is valid until this method returns
     * @throws IOException if reading fails. Any exception stops this replica
     */
    void restore(InputStream in) throws IOException;
}
