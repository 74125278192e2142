package org.gatun.sim.ring;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;

/**
 * Names the possible cells of the Totem state machine for coverage measurement. A cell is an event in a state, or a
 * transition with its cause. Immutable.
 */
final class StateTable {
    private static final Set<String> CELLS = new LinkedHashSet<>();

    static {
        for (final RingEvent event : RingEvent.values()) {
            event.states.forEach(state -> CELLS.add(cell(state, event)));
        }
        for (final RingState state : RingState.values()) {
            gathers(state, GatherReason.MEMBER_EXITED, GatherReason.LINK_STATE_CHANGE, GatherReason.FENCING_DEADLINE);
            gathers(state, GatherReason.MERGE_DURING_JOIN, GatherReason.INTERFACE_CHANGE);
            // Very rare outside of gather: a join that completes consensus commits the new ring first, and the
            // interruption is handled afterwards.
            CELLS.add(cell(state, null, RingState.COMMIT));
        }
        gathers(
                RingState.OPERATIONAL,
                GatherReason.TOKEN_LOST_IN_OPERATIONAL,
                GatherReason.FAILED_TO_RECEIVE,
                GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL,
                GatherReason.MERGE_IN_OPERATIONAL,
                GatherReason.JOIN_IN_OPERATIONAL);
        gathers(
                RingState.GATHER,
                GatherReason.CONSENSUS_TIMEOUT,
                GatherReason.CONSENSUS_EXPIRED,
                GatherReason.FOREIGN_MESSAGE_IN_GATHER,
                GatherReason.MERGE_IN_GATHER);
        // In commit or recovery, a join that changes the lists enters gather, which is then entered again because of
        // the interruption.
        gathers(RingState.GATHER, GatherReason.JOIN_IN_COMMIT, GatherReason.JOIN_IN_RECOVERY);
        gathers(RingState.COMMIT, GatherReason.JOIN_IN_COMMIT, GatherReason.JOIN_IN_RECOVERY);
        gathers(RingState.COMMIT, GatherReason.TOKEN_LOST_IN_COMMIT);
        gathers(RingState.RECOVERY, GatherReason.JOIN_IN_RECOVERY, GatherReason.FAILED_TO_RECEIVE);
        gathers(RingState.RECOVERY, GatherReason.TOKEN_LOST_IN_RECOVERY);
        CELLS.add(cell(RingState.COMMIT, null, RingState.RECOVERY));
        CELLS.add(cell(RingState.RECOVERY, null, RingState.OPERATIONAL));
    }

    private StateTable() {}

    private static void gathers(final RingState from, final GatherReason... causes) {
        for (final GatherReason cause : causes) {
            CELLS.add(cell(from, cause, RingState.GATHER));
        }
    }

    static Set<String> cells() {
        return Collections.unmodifiableSet(CELLS);
    }

    static String cell(final RingState state, final RingEvent event) {
        return state + ": " + event;
    }

    /** Names a transition. The cause is {@code null} unless the new state is gather. */
    static String cell(final RingState from, final GatherReason cause, final RingState to) {
        final String name = from + " to " + to;
        return cause == null
                ? name
                : name + ": " + cause.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
