package org.gatun.sim.ring;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.ProcessTrace;

/** Records which cells of the {@link StateTable} simulations reach. Not thread-safe. */
public final class StateCoverage {
    private final Set<String> observed = new TreeSet<>();
    /** By state and event, whether the cell is among {@link #observed}. Events are too frequent to name each. */
    private final boolean[][] known = new boolean[RingState.values().length][RingEvent.values().length];

    /**
     * Returns a listener that records coverage for one incarnation of a node.
     *
     * @param engine the engine's own listener, which is notified of each new ring
     * @param trace records each exit from the operational state
     * @param listener receives each new state
     */
    public RingEventListener log(
            final RingEventListener engine, final ProcessTrace trace, final Consumer<RingState> listener) {
        return new RingEventListener() {
            private RingState state = RingState.OPERATIONAL;

            @Override
            public void stateEntered(final RingState entered, final GatherReason reason, final RingId ringId) {
                observed.add(StateTable.cell(state, reason, entered));
                if (state == RingState.OPERATIONAL) {
                    trace.gather();
                }
                state = entered;
                listener.accept(entered);
            }

            @Override
            public void membershipFormed(
                    final RingId id, final int[] members, final int[] joined, final int[] left, final int[] silent) {
                engine.membershipFormed(id, members, joined, left, silent);
            }

            @Override
            public void tokenWarning(final long sinceLastTokenMs, final int tokenTimeoutMs) {
                event(RingEvent.TOKEN_WARNING, state);
            }

            @Override
            public void tokenLost(final RingState in) {
                event(RingEvent.TOKEN_TIMEOUT, in);
            }

            @Override
            public void pauseDetected(final long pauseMs) {
                event(RingEvent.PAUSE_FOUND, state);
            }
        };
    }

    public void event(final RingEvent event, final RingState state) {
        if (!known[state.ordinal()][event.ordinal()]) {
            known[state.ordinal()][event.ordinal()] = true;
            observed.add(StateTable.cell(state, event));
        }
    }

    public void add(final StateCoverage other) {
        observed.addAll(other.observed);
    }

    /** Returns how many of the {@link #size} cells were reached. */
    public int reached() {
        return observed.size() - unexpected().size();
    }

    public int size() {
        return StateTable.cells().size();
    }

    /** Returns the observed events and transitions that the table declares impossible. */
    public Set<String> unexpected() {
        final Set<String> unexpected = new TreeSet<>(observed);
        unexpected.removeAll(StateTable.cells());
        return unexpected;
    }

    /** Returns a report with the number of cells reached, the cells missed, and the {@link #unexpected} ones. */
    @Override
    public String toString() {
        final StringBuilder text =
                new StringBuilder("state table: " + reached() + " of " + size() + " cells reached\n");
        for (final String cell : StateTable.cells()) {
            text.append(observed.contains(cell) ? "" : "    not reached: " + cell + '\n');
        }
        unexpected().forEach(cell -> text.append("    not in the table: " + cell + '\n'));
        return text.toString();
    }
}
