package org.gatun;

import java.util.Optional;
import java.util.Set;

/**
 * What a {@link Replica} knew at one moment. It learns of a partition only after the ring's timeouts. Immutable.
 *
 * @param description the phase and its cause in one sentence, for logs and error messages
 * @param stateId the random identity of the state that this replica holds, or 0 if it has none. Each initialization or
 *     recovery creates a new one
 * @param appliedIndex the log index up to which this replica has applied commands
 * @param leader the replica whose log won the last election, if there is one. Commands do not pass through it
 * @param voters the ids of the nodes whose replicas count towards the majority; during {@link Replica#changeVoters},
 *     the old and the new ones. Empty if there is no state
 * @param divergedNodes the nodes on which commands have had other outcomes than here. A node is listed until its replica
 *     or this one restarts
 */
public record ReplicaStatus(
        Phase phase,
        String description,
        long stateId,
        long appliedIndex,
        Optional<Member> leader,
        Set<Integer> voters,
        Set<Integer> divergedNodes) {
    /** Whether a replica serves calls, or why it does not. Unless stated otherwise, calls wait for {@link #READY}. */
    public enum Phase {
        /** The replica holds the current state and serves calls. */
        READY,
        /** There is no engine. */
        DISCONNECTED,
        /** The replicas are agreeing on the log with which to continue. */
        ELECTING,
        /** The replica is receiving the state. */
        CATCHING_UP,
        /** The state could not be sent or stored. The transfer will be tried again. */
        TRANSFER_FAILED,
        /** Too few voters that hold the state are reachable, or the reachable ones hold different states. */
        NO_QUORUM,
        /** Calls throw {@link StateLostException}. */
        STATE_LOST,
        /** The replica has stopped because of an exception, and calls fail. */
        FAILED,
        /** The replica was closed, and calls fail. */
        CLOSED
    }

    /** Creates a status with copies of the sets. */
    public ReplicaStatus {
        voters = Set.copyOf(voters);
        divergedNodes = Set.copyOf(divergedNodes);
    }
}
