package org.gatun.bench.compare;

import java.util.List;
import java.util.Locale;

/**
 * One kind of load on a ring, in one state of it, and what is read off it. See {@code cpgload.c} for the modes.
 *
 * @param bytes size of each message
 */
record Load(State state, Mode mode, int bytes) {
    /** What is measured. */
    enum Mode {
        /** The ring itself, without a load. */
        RING,
        /** From a message to its own delivery, one message after the other. */
        OWN,
        /** The same to the delivery of another node's answer. */
        TRIP,
        /**
         * Messages at a fixed rate, whatever becomes of those before: from the time at which each was due to its own
         * delivery.
         */
        OPEN,
        /** As many messages as the ring takes. */
        RATE;

        /** As the load programs call it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a ring is doing beside the load. */
    enum State {
        /** It has just started, and gets 20 messages a second: as clusters live. */
        COLD("just started, 20 messages a second"),
        /** It has had load for a while, and has no other. */
        WARM("after some load"),
        /** Programs on all other nodes send as much as it takes. */
        BUSY("while the others saturate it");

        private final String text;

        State(final String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * How long a ring takes from the start of its engines to quorum, and what they need then; and their memory after all
     * loads.
     */
    static final Load RING = new Load(State.COLD, Mode.RING, 0);

    /** What the comparison measures, in this order. */
    static final List<Load> ALL = List.of(RING, new Load(State.COLD, Mode.OWN, 64), new Load(State.COLD, Mode.TRIP, 64),
        new Load(State.WARM, Mode.OWN, 64), new Load(State.WARM, Mode.TRIP, 64), new Load(State.WARM, Mode.OPEN, 64),
        new Load(State.WARM, Mode.RATE, 64), new Load(State.WARM, Mode.RATE, 1400),
        new Load(State.WARM, Mode.RATE, 64 * 1024), new Load(State.BUSY, Mode.OWN, 64));

    private static final List<Metric> LATENCY =
        List.of(latency("p50", true), latency("p90", false), latency("p99", true),
        latency("p99.9", false), latency("max", false));
    /** Of some hundred messages, or a few thousand. */
    private static final List<Metric> LATENCY_OF_FEW =
        List.of(latency("p50", true), latency("p90", false), latency("p99", true), latency("max", false));
    private static final List<Metric> RATE = List.of(new Metric("rate", "msg/s", 1, true, true),
        new Metric(Metric.PROCESSOR, "us/msg", 1, false, false));
    private static final List<Metric> COST =
        List.of(new Metric("start", "s", 1, false, true), new Metric("memory", "MiB", 1, false, false),
        new Metric(Metric.PROCESSOR, "ms", 1, false, false), new Metric(Metric.LOADED, "MiB", 1, false, false));

    /**
     * A number that is measured.
     *
     * @param divisor       from the measured number to the unit it is printed in
     * @param moreIsBetter  true of rates
     * @param required      whether it counts when the comparison is a test
     */
    record Metric(String name, String unit, double divisor, boolean moreIsBetter, boolean required) {
        /** Processor time of an engine, or of all for each message. */
        static final String PROCESSOR = "processor";
        static final String LOADED = "memory after all loads";

        double printed(final double value) {
            return value / divisor;
        }
    }

    private static Metric latency(final String percentile, final boolean required) {
        return new Metric(percentile, "us", 1000, false, required);
    }

    List<Metric> metrics() {
        return switch (mode) {
            case RING -> COST;
            case RATE -> RATE;
            case OWN, TRIP -> state == State.COLD ? LATENCY_OF_FEW : LATENCY;
            case OPEN -> LATENCY_OF_FEW;
        };
    }

    /** Whether a ring of a single node cannot have it. */
    boolean needsOthers() {
        return mode == Mode.TRIP || state == State.BUSY;
    }

    /** Microseconds from a delivery to the next message, or of {@link Mode#OPEN} from one message to the next. */
    int pause() {
        if (mode == Mode.OPEN) {
            return 1000;
        }
        return state == State.COLD ? 50_000 : 0;
    }

    /**
     * How long to measure when {@code seconds} are wanted: for more than a hundred messages, or p99 would be the
     * slowest of them.
     */
    double seconds(final double seconds) {
        return Math.max(seconds, 150 * pause() / 1e6);
    }

    /** What is done, without the state. */
    String task() {
        return switch (mode) {
            case OWN -> "self-delivery";
            case TRIP -> "round trip via another node";
            case OPEN -> "open loop at 1000/s, self-delivery";
            case RING -> "the engines";
            case RATE -> "rate, " + bytes + " bytes";
        };
    }

    String description() {
        return task() + ", " + state;
    }
}
