package org.gatun;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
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
     * <p>An exception fails the command, and the replica continues with whatever the command has changed so far. It
     * must therefore be deterministic too: a replica stops if it throws for a command that another one has applied. A
     * {@link VirtualMachineError} or {@link LinkageError} always stops the replica.
     *
     * @param index the command's position in the log, which serves as a fencing token. It is positive and grows with
     *     each command, though not always by one. With a majority policy it also grows after the state was lost,
     *     provided that no node's clock is wrong by more than the age of the lost state
     * @param command the command, from position 0 to the limit; the state machine may keep or modify it
     * @return the result for the submitter, whose ownership passes to the replica. The submitter receives {@code null}
     *     as an empty array
     */
    byte @Nullable [] apply(long index, ByteBuffer command);

    /**
     * Writes the complete state for {@link #restore}, without changing it. This is called once when the replica starts,
     * for each state transfer, and occasionally to shorten a durable log. All but the first MiB is kept in a temporary
     * file, in the replica's directory or else in {@code java.io.tmpdir}.
     *
     * @param out a buffered stream that is valid until this method returns
     * @throws IOException if writing fails. Any exception fails the state transfer, but not this replica
     */
    void snapshot(OutputStream out) throws IOException;

    /**
     * Replaces the state with a snapshot. This is called only when the whole snapshot has arrived.
     *
     * @param in a buffered stream that ends with the snapshot, and is valid until this method returns
     * @throws IOException if reading fails. Any exception stops this replica
     */
    void restore(InputStream in) throws IOException;
}
