package org.gatun;

import java.nio.ByteBuffer;

/**
 * A deterministic state machine: the same sequence of commands produces the same state everywhere. A {@link Replica}
 * calls it from one thread at a time.
 */
public interface StateMachine {
    /**
     * Applies a command. The effect must depend only on the state and the command, not on a clock, random numbers, the
     * host or hash map iteration order.
     *
     * <p>An exception stops this replica. Since all replicas apply the same command, they all stop and the state is
     * lost.
     *
     * @param command the command, from position 0 to the limit; the state machine may keep or modify it
     * @return the result for the submitter; ownership passes to the replica
     */
    byte[] apply(ByteBuffer command);

    /** Returns the complete state, serialized for {@link #restore}. Ownership of the array passes to the replica. */
    byte[] snapshot();

    /**
     * Replaces the state with a snapshot from another replica.
     *
     * @param snapshot the snapshot, from position 0 to the limit; the state machine may keep or modify it
     */
    void restore(ByteBuffer snapshot);
}
