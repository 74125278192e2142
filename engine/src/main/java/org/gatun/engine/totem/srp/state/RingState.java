package org.gatun.engine.totem.srp.state;

/** The states of the Totem single ring protocol. */
public enum RingState {
    /** A ring is installed. Also the initial state, before the first gather. */
    OPERATIONAL,
    /** Nodes exchange join messages to agree on a membership. */
    GATHER,
    /** The commit token makes its first rotation. */
    COMMIT,
    /** Messages of the old rings are retransmitted on the new ring. */
    RECOVERY;

    /** Returns whether a transition to the given state is legal. See the table in {@code SingleRing}. */
    public boolean leadsTo(final RingState next) {
        return switch (next) {
            case GATHER, COMMIT -> true;
            case RECOVERY -> this == COMMIT;
            case OPERATIONAL -> this == RECOVERY;
        };
    }
}
