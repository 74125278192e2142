package org.gatun.replica.protocol;

import static org.gatun.replica.port.ReplicaFailure.check;

import org.gatun.replica.transfer.Transfers;

/** A state of a {@link ReplicaCore}, with the objects that exist only in that state. That class has the transitions. */
sealed interface ReplicaState {
    /** Returns whether an election is decided, and this replica has come exactly this far in following the decision. */
    default boolean isAt(final Step step) {
        return this instanceof final Decided decided && decided.step() == step;
    }

    /** The replica takes part in no election. */
    enum Idle implements ReplicaState {
        /** There is no engine. */
        DISCONNECTED,
        /** The replica ignores the group, until its disk and its state machine have caught up. */
        WITHDRAWN,
        /** The members are changing, or none of them has started an election in this view. */
        AWAITING_ELECTION
    }

    /** The replica follows the latest election of its view, and ignores the messages of all others. */
    sealed interface InElection extends ReplicaState {
        Election election();
    }

    /** The election has no decision yet, and the log does not change. */
    record Electing(Election election) implements InElection {}

    /** The replica follows the election's latest decision. */
    sealed interface Decided extends InElection {
        Decision decision();

        Transfers transfers();

        Step step();

        /** Returns this state at its next step. */
        Decided advanceTo(Step next);
    }

    /** The decision begins no epoch: there are too few voters, or the state is lost or in conflict. */
    record Blocked(Election election, Decision decision, Transfers transfers, Step step) implements Decided {
        @Override
        public Blocked advanceTo(final Step next) {
            return new Blocked(election, decision, transfers, step.advanceTo(next));
        }
    }

    /** The decision has begun an epoch. */
    record InEpoch(Election election, Decision decision, Transfers transfers, EpochState epoch, Step step)
            implements Decided {
        @Override
        public InEpoch advanceTo(final Step next) {
            return new InEpoch(election, decision, transfers, epoch, step.advanceTo(next));
        }
    }

    /** How far the replica has come in following a decision. */
    enum Step {
        /** It has not compared its log with the decision, or may not follow that. The log does not change. */
        PENDING,
        /** It receives the log of the decision. In an epoch, it keeps the delivered batches on the heap. */
        CATCHING_UP,
        /** It has done what the decision asks, and can be a source for others. In an epoch, it appends and votes. */
        CAUGHT_UP,
        /** Its epoch is active, so it also commits, and sends its submissions. */
        READY;

        private Step advanceTo(final Step next) {
            final boolean isAllowed = switch (this) {
                case PENDING -> next == CATCHING_UP || next == CAUGHT_UP;
                case CATCHING_UP -> next == CAUGHT_UP;
                case CAUGHT_UP -> next == READY;
                case READY -> false;
            };
            check(isAllowed, "a replica changes its state only as its table allows");
            return next;
        }
    }
}
