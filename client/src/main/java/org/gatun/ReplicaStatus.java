package org.gatun;

import java.util.Optional;
import java.util.Set;

/**
 * What a {@link Replica} knew at one moment. It learns of a partition only after the ring's timeouts. Immutable.
 *
 * @param description the phase and its cause in one sentence, for logs and error messages
 * @param stateId the identity of the state that this replica holds, or 0 if it has none. Each initialization or
 *     recovery creates a greater one
 * @param appliedIndex the log index up to which this replica has applied commands
 * @param leader the replica that orders commands, if there is one
 * @param voters the ids of the nodes whose replicas count towards the majority; during {@link Replica#changeVoters},
 *     the old and the new ones. Empty if there is no state, or if every node votes
 */
public record ReplicaStatus(
        Phase phase,
        String description,
        long stateId,
        long appliedIndex,
        Optional<Member> leader,
        Set<Integer> voters) {
    /** Whether a replica serves calls, or why it does not. Unless stated otherwise, calls wait for {@link #READY}. */
    public enum Phase {
        /** The replica holds the current state and serves calls. */
        READY,
        /** There is no engine. */
        DISCONNECTED,
        /** The replicas are choosing a leader. */
        ELECTING,
        /** The replica is receiving the state. */
        CATCHING_UP,
        /** The state could not be sent or stored. The transfer will be tried again. */
        TRANSFER_FAILED,
        /** Too few voters that hold the state are reachable. */
        NO_QUORUM,
        /** Calls throw {@link StateLostException}. */
        STATE_LOST,
        /** The replica has stopped because of an exception, and calls fail. */
        FAILED,
        /** The replica was closed, and calls fail. */
        CLOSED
    }

    /** Creates a status with a copy of the voters. */
    public ReplicaStatus {
        voters = Set.copyOf(voters);
    }
}
