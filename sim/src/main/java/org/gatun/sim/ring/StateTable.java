package org.gatun.sim.ring;

import static org.gatun.engine.totem.srp.state.RingState.COMMIT;
import static org.gatun.engine.totem.srp.state.RingState.GATHER;
import static org.gatun.engine.totem.srp.state.RingState.OPERATIONAL;
import static org.gatun.engine.totem.srp.state.RingState.RECOVERY;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;

/**
 * Enumerates the possible cells of the Totem state machine for coverage measurement. A cell is an event in a state, or
 * a transition with its cause. Cells are numbered from 0. Immutable.
 */
final class StateTable {
    private static final List<String> NAMES = new ArrayList<>();
    private static final Map<RingEvent, Map<RingState, Integer>> EVENTS = new EnumMap<>(RingEvent.class);
    private static final int[][][] TRANSITIONS =
            new int[RingState.values().length][GatherReason.values().length + 1][RingState.values().length];

    static {
        for (final RingEvent event : RingEvent.values()) {
            final Map<RingState, Integer> cells = new EnumMap<>(RingState.class);
            for (final RingState state : event.states) {
                cells.put(state, NAMES.size());
                NAMES.add(state + ": " + event);
            }
            EVENTS.put(event, cells);
        }
        for (final RingState state : RingState.values()) {
            transition(state, GatherReason.MEMBER_EXITED, GATHER);
            transition(state, GatherReason.LINK_STATE_CHANGE, GATHER);
            transition(state, GatherReason.FENCING_DEADLINE, GATHER);
        }
        transitions(
                OPERATIONAL,
                GATHER,
                EnumSet.of(
                        GatherReason.TOKEN_LOST_IN_OPERATIONAL,
                        GatherReason.FAILED_TO_RECEIVE,
                        GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL,
                        GatherReason.MERGE_IN_OPERATIONAL,
                        GatherReason.MERGE_DURING_JOIN,
                        GatherReason.JOIN_IN_OPERATIONAL,
                        GatherReason.INTERFACE_CHANGE));
        transitions(
                GATHER,
                GATHER,
                EnumSet.of(
                        GatherReason.CONSENSUS_TIMEOUT,
                        GatherReason.CONSENSUS_EXPIRED,
                        GatherReason.FOREIGN_MESSAGE_IN_GATHER,
                        GatherReason.MERGE_IN_GATHER,
                        GatherReason.MERGE_DURING_JOIN,
                        GatherReason.INTERFACE_CHANGE,
                        // In commit or recovery, a join that changes the lists enters gather, which is then entered
                        // again because
                        // of the interruption.
                        GatherReason.JOIN_IN_COMMIT,
                        GatherReason.JOIN_IN_RECOVERY));
        transitions(
                COMMIT,
                GATHER,
                EnumSet.of(
                        GatherReason.TOKEN_LOST_IN_COMMIT,
                        GatherReason.JOIN_IN_COMMIT,
                        GatherReason.MERGE_DURING_JOIN,
                        GatherReason.INTERFACE_CHANGE));
        transitions(
                RECOVERY,
                GATHER,
                EnumSet.of(
                        GatherReason.TOKEN_LOST_IN_RECOVERY,
                        GatherReason.JOIN_IN_RECOVERY,
                        GatherReason.MERGE_DURING_JOIN,
                        GatherReason.FAILED_TO_RECEIVE,
                        GatherReason.INTERFACE_CHANGE));
        // Very rare: a join that completes consensus outside of gather commits the new ring first, and the interruption
        // is handled afterwards.
        transition(OPERATIONAL, null, COMMIT);
        transition(COMMIT, null, COMMIT);
        transition(RECOVERY, null, COMMIT);
        transition(COMMIT, GatherReason.JOIN_IN_RECOVERY, GATHER);
        transition(GATHER, null, COMMIT);
        transition(COMMIT, null, RECOVERY);
        transition(RECOVERY, null, OPERATIONAL);
    }

    private StateTable() {}

    private static void transitions(final RingState from, final RingState to, final Set<GatherReason> causes) {
        causes.forEach(cause -> transition(from, cause, to));
    }

    private static void transition(final RingState from, final GatherReason cause, final RingState to) {
        NAMES.add(from + " to " + to
                + (cause == null
                        ? ""
                        : ": " + cause.name().toLowerCase(Locale.ROOT).replace('_', ' ')));
        TRANSITIONS[from.ordinal()][ordinal(cause)][to.ordinal()] = NAMES.size();
    }

    private static int ordinal(final GatherReason cause) {
        return cause == null ? GatherReason.values().length : cause.ordinal();
    }

    static int size() {
        return NAMES.size();
    }

    static String name(final int cell) {
        return NAMES.get(cell);
    }

    /** Returns the cell of an event in a state, or -1 if there is none. */
    static int cell(final RingEvent event, final RingState state) {
        return EVENTS.get(event).getOrDefault(state, -1);
    }

    /**
     * Returns the cell of a transition, or -1 if there is none. The cause is {@code null} unless the new state is
     * gather.
     */
    static int cell(final RingState from, final GatherReason cause, final RingState to) {
        return TRANSITIONS[from.ordinal()][ordinal(cause)][to.ordinal()] - 1;
    }
}
