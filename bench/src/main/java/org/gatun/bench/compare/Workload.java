package org.gatun.bench.compare;

import java.util.List;
import java.util.Locale;

/**
 * A workload of one sender, and the ring state in which it runs.
 *
 * @param bytes the size of each message
 */
record Workload(State state, Mode mode, int bytes) {
    /** What a workload measures; see {@code bench compare --help}. */
    enum Mode {
        STARTUP(null),
        IDLE(null),
        SELF_DELIVERY("own"),
        ROUND_TRIP("trip"),
        OPEN_LOOP("open"),
        THROUGHPUT("rate");

        /** The mode's name in {@code cpgload.c}, or null if no load is generated. */
        private final String argument;

        Mode(final String argument) {
            this.argument = argument;
        }
    }

    /** The state of the ring while the workload runs. */
    enum State {
        /** The ring has just started and carries 20 messages per second, as is typical in production. */
        COLD,
        /** The ring is warmed up and has no background load. */
        WARM,
        /** The ring is saturated by senders on all other nodes. */
        BUSY
    }

    /** The time from engine start to quorum, the resources used by then, and the memory after all workloads. */
    static final Workload STARTUP = new Workload(State.COLD, Mode.STARTUP, 0);

    /** All workloads, in execution order. */
    static final List<Workload> ALL = List.of(
            STARTUP,
            new Workload(State.COLD, Mode.SELF_DELIVERY, 64),
            new Workload(State.COLD, Mode.ROUND_TRIP, 64),
            new Workload(State.WARM, Mode.IDLE, 0),
            new Workload(State.WARM, Mode.SELF_DELIVERY, 64),
            new Workload(State.WARM, Mode.ROUND_TRIP, 64),
            new Workload(State.WARM, Mode.OPEN_LOOP, 64),
            new Workload(State.WARM, Mode.THROUGHPUT, 64),
            new Workload(State.WARM, Mode.THROUGHPUT, 1400),
            new Workload(State.WARM, Mode.THROUGHPUT, 64 * 1024),
            new Workload(State.BUSY, Mode.SELF_DELIVERY, 64));

    /** Returns whether this workload needs more than one node. */
    boolean needsOthers() {
        return mode == Mode.ROUND_TRIP || state == State.BUSY;
    }

    /** Returns the microseconds between a delivery and the next send or, for {@link Mode#OPEN_LOOP}, between sends. */
    int pause() {
        if (mode == Mode.OPEN_LOOP) {
            return 1000;
        }
        return state == State.COLD ? 50_000 : 0;
    }

    /**
     * Returns the measurement time, extended if necessary to cover over 100 messages so that p99 is not simply the
     * maximum.
     */
    double seconds(final double seconds) {
        return Math.max(seconds, 150 * pause() / 1e6);
    }

    MeasuredRing.Load load(final double warmS, final double seconds) {
        return new MeasuredRing.Load(mode.argument, bytes, warmS, seconds, pause());
    }

    /** Returns the name of the workload's row in the results. */
    String row() {
        return (state + " " + mode + (bytes == 0 ? "" : " of " + bytes + " bytes")).toLowerCase(Locale.ROOT);
    }
}
