package org.gatun.sim.ring;

import static org.gatun.engine.totem.srp.state.RingState.COMMIT;
import static org.gatun.engine.totem.srp.state.RingState.GATHER;
import static org.gatun.engine.totem.srp.state.RingState.OPERATIONAL;
import static org.gatun.engine.totem.srp.state.RingState.RECOVERY;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.gatun.engine.totem.srp.state.RingState;

/**
 * The inputs of the Totem state machine, each with the states in which it can occur. From the commit state on, "own
 * ring" means the ring being formed.
 */
public enum RingEvent {
    TOKEN_ACCEPTED(OPERATIONAL, RECOVERY),
    /**
     * A duplicate token, whose sequence number is not above the previous one. In commit, it occurs when a duplicated
     * commit token made the representative start early.
     */
    TOKEN_AGAIN(OPERATIONAL, COMMIT, RECOVERY),
    /** A token of the ring that this node has left. It is dropped. */
    TOKEN_OF_RING_LEFT(GATHER),
    TOKEN_FOREIGN,
    MCAST_OWN_RING(OPERATIONAL, GATHER),
    /** An mcast frame that encapsulates a message of an older ring. */
    MCAST_RECOVERED,
    MCAST_FOREIGN,
    MERGE_DETECT_OWN_RING(OPERATIONAL, GATHER, RECOVERY),
    MERGE_DETECT_FOREIGN,
    JOIN_THAT_FAILS_THIS_NODE,
    /** A join whose ring sequence number is below this node's. */
    JOIN_STALE,
    JOIN,
    LEAVE,
    COMMIT_TOKEN_OWN_RING,
    COMMIT_TOKEN_FOREIGN,
    HOLD_CANCEL_OWN_RING,
    HOLD_CANCEL_FOREIGN,
    /**
     * The token timeout. In gather, it fires when consensus is reached but the representative's commit token does not
     * arrive.
     */
    TOKEN_TIMEOUT,
    TOKEN_WARNING,
    /** The token is sent on a retransmit timeout, a hold timeout or a hold cancel. */
    TOKEN_SENT_AGAIN(OPERATIONAL, COMMIT, RECOVERY),
    MERGE_TIMER(OPERATIONAL),
    /** A process pause is detected while handling a join. */
    PAUSE_FOUND,
    MESSAGE_SUBMITTED,
    SHUTDOWN;

    final Set<RingState> states;

    RingEvent(final RingState... states) {
        this.states = states.length == 0 ? EnumSet.allOf(RingState.class) : EnumSet.of(states[0], states);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
