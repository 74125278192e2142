package org.gatun.replica.protocol;

/**
 * The states of a {@link ReplicaCore}. Only the transitions of this table are allowed.
 *
 * <pre>
 *  from                   to            event
 *  any but WITHDRAWN      DISCONNECTED  the engine is lost
 *  any but WITHDRAWN      ELECTING      a view, the end of a ring, a PREPARE, or a further DECISION of the election
 *  any                    WITHDRAWN     too many entries wait for the state machine or the disk
 *  WITHDRAWN              ELECTING      half of them are left; DISCONNECTED if there is no engine
 *  ELECTING               CATCHING_UP   the DECISION and the own PROMISE are delivered, and the log differs
 *  ELECTING, CATCHING_UP  BLOCKED       the log is as decided, and no epoch begins
 *  ELECTING, CATCHING_UP  VOTING        the log has the start of the epoch
 *  VOTING                 READY         the epoch is active
 * </pre>
 */
enum ReplicaState {
    DISCONNECTED,
    /** The replica ignores the group. */
    WITHDRAWN,
    /** The replica is in no epoch, and its log does not change. */
    ELECTING,
    /** The replica receives the start of the epoch, and keeps delivered batches on the heap. */
    CATCHING_UP,
    /** There are too few voters, or the state is lost. */
    BLOCKED,
    /** The replica appends and votes. */
    VOTING,
    /** The replica also commits, and sends its submissions. */
    READY;

    boolean canEnter(final ReplicaState next) {
        return switch (next) {
            case DISCONNECTED, WITHDRAWN, ELECTING -> true;
            case CATCHING_UP -> this == ELECTING;
            case BLOCKED, VOTING -> this == ELECTING || this == CATCHING_UP;
            case READY -> this == VOTING;
        };
    }

    /** Returns whether the replica has done what the last decision asks of it, so that it can be a source. */
    boolean isCaughtUp() {
        return this == BLOCKED || this == VOTING || this == READY;
    }
}
