package org.gatun.sim.ring;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.ProcessTrace;

/** Counts how often simulations reach each cell of the {@link StateTable}. Not thread-safe. */
public final class StateCoverage {
    private final long[] cells = new long[StateTable.size()];
    private final Set<String> unexpected = new TreeSet<>();

    /**
     * Returns a listener that records coverage for one incarnation of a node.
     *
     * @param engine the engine's own listener, which is notified of each new ring
     * @param trace records each exit from the operational state
     * @param listener receives each new state
     */
    public RingEventListener log(
            final RingEventListener engine, final ProcessTrace trace, final Consumer<RingState> listener) {
        return new Log(engine, trace, listener);
    }

    public void event(final RingEvent event, final RingState state) {
        count(StateTable.cell(event, state), state, event);
    }

    private void count(final int cell, final RingState state, final Object what) {
        if (cell < 0) {
            unexpected.add(state + ": " + what);
        } else {
            cells[cell]++;
        }
    }

    public void add(final StateCoverage other) {
        for (int i = 0; i < cells.length; i++) {
            cells[i] += other.cells[i];
        }
        unexpected.addAll(other.unexpected);
    }

    /** Returns how many of the {@link #size} cells were reached. */
    public int reached() {
        int reached = 0;
        for (final long count : cells) {
            reached += count > 0 ? 1 : 0;
        }
        return reached;
    }

    public int size() {
        return cells.length;
    }

    /** Returns the observed events and transitions that the table declares impossible. */
    public Set<String> unexpected() {
        return unexpected;
    }

    /**
     * Returns a report with the number of cells reached, the cells missed, and anything observed that is not in the
     * table.
     */
    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder();
        text.append("state table: ")
                .append(reached())
                .append(" of ")
                .append(size())
                .append(" cells reached\n");
        for (int i = 0; i < cells.length; i++) {
            if (cells[i] == 0) {
                text.append("    not reached: ").append(StateTable.name(i)).append('\n');
            }
        }
        unexpected.forEach(
                what -> text.append("    not in the table: ").append(what).append('\n'));
        return text.toString();
    }

    private final class Log implements RingEventListener {
        private final RingEventListener engine;
        private final ProcessTrace trace;
        private final Consumer<RingState> listener;
        private RingState state = RingState.OPERATIONAL;

        Log(final RingEventListener engine, final ProcessTrace trace, final Consumer<RingState> listener) {
            this.engine = engine;
            this.trace = trace;
            this.listener = listener;
        }

        @Override
        public void stateEntered(final RingState entered, final GatherReason reason, final RingId ringId) {
            count(StateTable.cell(state, reason, entered), state, entered + " " + reason);
            if (state == RingState.OPERATIONAL) {
                trace.gather();
            }
            state = entered;
            listener.accept(entered);
        }

        @Override
        public void ringIdLoaded(final RingId ringId) {
            // not a transition
        }

        @Override
        public void membershipFormed(
                final RingId ringId,
                final int[] members,
                final int[] joined,
                final int[] left,
                final int[] failedToAnnounce) {
            engine.membershipFormed(ringId, members, joined, left, failedToAnnounce);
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

        @Override
        public void failedToReceive() {
            // a transition follows
        }

        @Override
        public void retransmitList(final int[] sequences, final int count) {
            // not a transition
        }

        @Override
        public void recoveryOriginates(final int messages) {
            // not a transition
        }

        @Override
        public void badFrame(final int length) {
            // counted by the ring
        }
    }
}
