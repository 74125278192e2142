package org.gatun.bench.compare;

import java.util.List;

/**
 * A workload, the ring state in which it runs, and the metrics that it yields. See {@code cpgload.c} for the modes.
 *
 * @param bytes the size of each message
 */
record BenchmarkWorkload(State state, Mode mode, int bytes) {
    /** What a benchmark workload measures. */
    enum Mode {
        /** Startup time and resource usage of the ring, without load. */
        STARTUP(null),
        /** CPU time and datagrams of a ring without load. */
        IDLE(null),
        /** Closed-loop latency from sending a message to its local delivery. */
        SELF_DELIVERY("own"),
        /** Closed-loop latency from sending a message to the delivery of another node's reply. */
        ROUND_TRIP("trip"),
        /** Open-loop latency at a fixed rate, from each message's scheduled send time to its local delivery. */
        OPEN_LOOP("open"),
        /** Maximum throughput. */
        THROUGHPUT("rate");

        private final String argument;

        Mode(final String argument) {
            this.argument = argument;
        }

        /** Returns the mode's name on the load generator's command line, or null if no load is generated. */
        String argument() {
            return argument;
        }
    }

    /** The state of the ring while the workload runs. */
    enum State {
        /** The ring has just started and carries 20 messages per second, as is typical in production. */
        COLD("just started, 20 messages a second"),
        /** The ring is warmed up and has no background load. */
        WARM("warmed up"),
        /** The ring is saturated by senders on all other nodes. */
        BUSY("saturated by the other nodes");

        private final String text;

        State(final String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** The time from engine start to quorum, the resources used by then, and the memory after all workloads. */
    static final BenchmarkWorkload STARTUP = new BenchmarkWorkload(State.COLD, Mode.STARTUP, 0);

    /** All workloads, in execution order. */
    static final List<BenchmarkWorkload> ALL = List.of(
            STARTUP,
            new BenchmarkWorkload(State.COLD, Mode.SELF_DELIVERY, 64),
            new BenchmarkWorkload(State.COLD, Mode.ROUND_TRIP, 64),
            new BenchmarkWorkload(State.WARM, Mode.IDLE, 0),
            new BenchmarkWorkload(State.WARM, Mode.SELF_DELIVERY, 64),
            new BenchmarkWorkload(State.WARM, Mode.ROUND_TRIP, 64),
            new BenchmarkWorkload(State.WARM, Mode.OPEN_LOOP, 64),
            new BenchmarkWorkload(State.WARM, Mode.THROUGHPUT, 64),
            new BenchmarkWorkload(State.WARM, Mode.THROUGHPUT, 1400),
            new BenchmarkWorkload(State.WARM, Mode.THROUGHPUT, 64 * 1024),
            new BenchmarkWorkload(State.BUSY, Mode.SELF_DELIVERY, 64));

    private static final List<Metric> LATENCY = List.of(
            latency("p50", true),
            latency("p90", false),
            latency("p99", true),
            latency("p99.9", false),
            latency("max", false));
    /** The latency metrics for runs of only a few hundred or thousand messages. */
    private static final List<Metric> SMALL_SAMPLE_LATENCY =
            List.of(latency("p50", true), latency("p90", false), latency("p99", true), latency("max", false));

    private static final List<Metric> THROUGHPUT =
            List.of(new Metric("rate", "msg/s", 1, true, true), new Metric(Metric.CPU, "us/msg", 1, false, false));
    private static final List<Metric> IDLE_COST = List.of(
            new Metric(Metric.CPU, "ms/s", 1, false, false), new Metric(Metric.DATAGRAMS, "1/s", 1, false, false));
    private static final List<Metric> COST = List.of(
            new Metric(Metric.STARTUP_TIME, "s", 1, false, true),
            new Metric(Metric.STARTUP_MEMORY, "MiB", 1, false, false),
            new Metric(Metric.STARTUP_CPU, "ms", 1, false, false),
            new Metric(Metric.LOADED, "MiB", 1, false, false));

    /**
     * A measured quantity.
     *
     * @param divisor converts the raw value to the printed unit
     * @param moreIsBetter true for throughput
     * @param required whether {@code --fail-if-slower} checks this metric
     */
    record Metric(String name, String unit, double divisor, boolean moreIsBetter, boolean required) {
        /** The CPU time of all engines per message or, in an idle ring, per second. */
        static final String CPU = "CPU time";

        static final String DATAGRAMS = "datagrams";
        static final String STARTUP_TIME = "startup time";
        static final String STARTUP_MEMORY = "memory at startup";
        static final String STARTUP_CPU = "CPU time at startup";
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
            case STARTUP -> COST;
            case IDLE -> IDLE_COST;
            case THROUGHPUT -> THROUGHPUT;
            case SELF_DELIVERY, ROUND_TRIP -> state == State.COLD ? SMALL_SAMPLE_LATENCY : LATENCY;
            case OPEN_LOOP -> SMALL_SAMPLE_LATENCY;
        };
    }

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

    /** Returns a description of the workload without the ring state. */
    String task() {
        return switch (mode) {
            case SELF_DELIVERY -> "self-delivery";
            case ROUND_TRIP -> "round trip via another node";
            case OPEN_LOOP -> "open loop at 1000/s, self-delivery";
            case STARTUP -> "engine";
            case IDLE -> "idle ring";
            case THROUGHPUT -> "throughput, " + bytes + " bytes";
        };
    }

    String description() {
        return task() + ", " + state;
    }
}
