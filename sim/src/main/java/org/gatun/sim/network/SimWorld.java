package org.gatun.sim.network;

import java.util.List;
import java.util.PriorityQueue;

/**
 * A discrete-event simulator: a virtual clock, the hosts that it drives, and the frames in flight between them.
 * Deterministic. Not thread-safe.
 */
public final class SimWorld {
    /** Maximum number of steps without the clock advancing. More indicate a livelock. */
    private static final int MAX_STALLED_STEPS = 10_000;

    /** A simulated host that runs a node. Its {@code toString()} describes its state for error messages. */
    public interface Host {
        /** Returns whether the host is up and not paused. */
        boolean runs();

        /** Returns the time of the host's next deadline. Called only while it is running. */
        long nextNs();

        /** Performs any work that is due. Called at every step while the host is running. */
        void work();
    }

    private record Event(long timeNs, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(final Event other) {
            final int order = Long.compare(timeNs, other.timeNs);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }
    }

    private final List<? extends Host> hosts;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNs;
    private long nextSequence;
    private int stalledSteps;

    /**
     * Creates a simulation.
     *
     * @param hosts the list of hosts, to which the caller may add later
     */
    public SimWorld(final List<? extends Host> hosts, final long startNs) {
        this.hosts = hosts;
        nowNs = startNs;
    }

    public long nowNs() {
        return nowNs;
    }

    /**
     * Schedules a frame's arrival. It runs before the hosts work at that time, and after arrivals scheduled earlier for
     * the same time.
     */
    public void at(final long timeNs, final Runnable arrival) {
        events.add(new Event(timeNs, nextSequence++, arrival));
    }

    /** Returns the time of the next event, or {@link Long#MAX_VALUE} if there is none. */
    public long nextNs() {
        long next = events.isEmpty() ? Long.MAX_VALUE : events.peek().timeNs;
        for (final Host host : hosts) {
            if (host.runs()) {
                next = Math.min(next, Math.max(nowNs, host.nextNs()));
            }
        }
        return next;
    }

    /**
     * Advances the clock to the next event and runs it.
     *
     * @return false if that event is after {@code endNs}, in which case the clock only advances to {@code endNs}
     */
    public boolean step(final long endNs) {
        final long next = nextNs();
        if (next > endNs) {
            nowNs = endNs;
            return false;
        }
        stalledSteps = next > nowNs ? 0 : stalledSteps + 1;
        if (stalledSteps > MAX_STALLED_STEPS) {
            throw new AssertionError("virtual time does not advance at " + nowNs + ": " + hosts);
        }
        nowNs = Math.max(nowNs, next);
        while (!events.isEmpty() && events.peek().timeNs <= nowNs) {
            events.remove().action.run();
        }
        for (final Host host : hosts) {
            if (host.runs()) {
                host.work();
            }
        }
        return true;
    }
}
