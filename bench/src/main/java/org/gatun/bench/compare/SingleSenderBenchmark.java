package org.gatun.bench.compare;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.ProcessUsage;
import org.gatun.test.hosts.BridgedNetwork;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bench compare}: measures a C corosync ring and a Gatun ring alternately under the same load, for several
 * rounds. The engines run with their defaults, including real-time priority, on hosts connected by a Linux bridge.
 */
@Command(
        name = "compare",
        description =
                "Runs the same libcpg load on a C ring and on a Gatun ring, alternately, and prints medians and ratios. "
                        + "Needs root.")
public final class SingleSenderBenchmark extends Comparison {
    /** Seconds discarded at the start of a measurement, until the load is steady. */
    private static final double SETTLE_S = 0.5;

    /** The line that {@code cpgload.c} prints when a delivery times out. */
    private static final Pattern STALLED = Pattern.compile("error=no delivery within (\\d+) ms");

    /** The metrics for the latencies that the load generators report, in nanoseconds. */
    private static final Map<String, Metric> PERCENTILES = Map.of(
            "p50",
            Metric.P50_US,
            "p90",
            Metric.P90_US,
            "p99",
            Metric.P99_US,
            "p99.9",
            Metric.P999_US,
            "max",
            Metric.MAX_US);

    @Option(names = "--seconds", description = "Duration of each measurement.")
    private double seconds = 4;

    @Option(names = "--warmup", description = "Warm-up time in seconds for each load on a new ring.")
    private double warmup = 7;

    @Option(names = "--nodes", description = "Number of nodes. With 1, loads that need a second node are skipped.")
    private int nodes = 3;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "STARTUP,SELF_DELIVERY,ROUND_TRIP,OPEN_LOOP,THROUGHPUT",
            paramLabel = "MODE",
            description = "What to measure: STARTUP (startup time, memory and CPU time), SELF_DELIVERY and ROUND_TRIP "
                    + "(closed-loop latency), OPEN_LOOP (self-delivery latency at 1000 messages a second, "
                    + "measured from each scheduled send time), THROUGHPUT, IDLE (CPU time and datagrams "
                    + "without load; CPU time has a resolution of 10 ms).")
    private Set<Workload.Mode> modes;

    @Option(
            names = "--states",
            split = ",",
            defaultValue = "COLD,WARM,BUSY",
            paramLabel = "STATE",
            description =
                    "Ring states to measure: COLD (just started, 20 messages a second), WARM (after some load), BUSY "
                            + "(while the other nodes saturate it).")
    private Set<Workload.State> states;

    @Option(
            names = "--no-real-time",
            description = "Run engines without real-time priority (sched_rr: no). Otherwise they starve the load "
                    + "programs when both share all CPUs.")
    private boolean noRealTime;

    @Mixin
    private CpuSleepPreventer sleepPreventer;

    private List<Workload> loads;

    /** Creates the command with its defaults. */
    public SingleSenderBenchmark() {
        super(5, Contender.COROSYNC, Contender.GATUN);
    }

    @Override
    String prepare() {
        loads = Workload.ALL.stream()
                .filter(load -> modes.contains(load.mode()) && states.contains(load.state()))
                .filter(load -> nodes > 1 || !load.needsOthers())
                .toList();
        require(nodes >= 1 && !loads.isEmpty(), "nothing to measure with these --nodes, --loads and --states");
        return nodes + " nodes, " + (noRealTime ? "normal" : "real-time") + " priority"
                + sleepPreventer.description() + "; "
                + seconds + " s after " + warmup + " s of warm-up per load, a different sender in each round";
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        sleepPreventer.run(() -> order.forEach(contender -> measure(contender, round)));
    }

    private void measure(final Contender contender, final int round) {
        // Rotate the sender: the node that holds the idle token does not have to wait for it.
        final int sender = 1 + (round - 1) % nodes;
        try (MeasuredRing measured =
                createRing(contender, ring.settings.withRealTime(!noRealTime), nodes, BridgedNetwork::new, sender)) {
            final long beginNs = System.nanoTime();
            measured.start();
            final Map<Metric, Double> costs = new EnumMap<>(Metric.class);
            costs.put(Metric.STARTUP_S, (System.nanoTime() - beginNs) / 1e9);
            costs.put(Metric.STARTUP_MIB, measured.residentMib());
            costs.put(Metric.STARTUP_CPU_MS, measured.cpuTimeMs() / nodes);
            measured.join();
            Workload.State state = Workload.State.COLD;
            for (final Workload load : loads) {
                if (load.state() != state) {
                    state = load.state();
                    warmUp(measured, sender, state);
                }
                if (load.mode() == Workload.Mode.IDLE) {
                    add(load.row(), contender, round, measureIdle(measured));
                } else if (load != Workload.STARTUP) {
                    final double settleS = state == Workload.State.COLD ? 0 : SETTLE_S;
                    add(load.row(), contender, round, measure(measured, sender, load, settleS, load.seconds(seconds)));
                }
            }
            if (loads.contains(Workload.STARTUP)) {
                costs.put(Metric.FINAL_MIB, measured.residentMib());
                add(Workload.STARTUP.row(), contender, round, costs);
            }
        }
    }

    /** Puts the ring into the given state, and gives every contender the same time for JIT compilation. */
    private void warmUp(final MeasuredRing measured, final int sender, final Workload.State state) {
        for (int node = 1; node <= nodes; node++) {
            if (state == Workload.State.BUSY && node != sender) {
                measured.run(node, MeasuredRing.GROUP + "-others", new MeasuredRing.Load("rate", 65_536, 0, 3600, 0));
            }
        }
        for (final Workload load : loads) {
            if (load.state() == state && load.mode() != Workload.Mode.IDLE) {
                measure(measured, sender, load, 0, warmup);
            }
        }
    }

    private static Map<Metric, Double> measure(
            final MeasuredRing measured,
            final int sender,
            final Workload load,
            final double settleS,
            final double measuredS) {
        final double cpuMs = measured.cpuTimeMs();
        final LoadProcess process = measured.run(sender, MeasuredRing.GROUP, load.load(settleS, measuredS));
        final String line = process.readLine();
        if (load.mode() == Workload.Mode.THROUGHPUT) {
            final double rate = process.numbers(line).get("rate");
            // The CPU time includes the messages sent during the settling period.
            final double cpuUs = (measured.cpuTimeMs() - cpuMs) * 1000 / (rate * (settleS + measuredS));
            return new EnumMap<>(Map.of(Metric.MESSAGES_PER_S, rate, Metric.CPU_US_PER_MESSAGE, cpuUs));
        }
        final Map<Metric, Double> values = new EnumMap<>(Metric.class);
        final Matcher stall = STALLED.matcher(String.valueOf(line));
        if (load.state() == Workload.State.BUSY && stall.matches()) {
            // The timeout is a lower bound for every percentile.
            PERCENTILES.values().forEach(metric -> values.put(metric, Double.parseDouble(stall.group(1)) * 1e3));
            values.put(Metric.TIMEOUTS, 1.0);
        } else {
            final Map<String, Double> ns = process.numbers(line);
            PERCENTILES.forEach((name, metric) -> values.put(metric, ns.get(name) / 1e3));
        }
        if (load.pause() > 0) {
            // A paced load has too few samples for this percentile.
            values.remove(Metric.P999_US);
        }
        return values;
    }

    private Map<Metric, Double> measureIdle(final MeasuredRing measured) {
        sleep(warmup);
        final double cpuMs = measured.cpuTimeMs();
        final long datagrams = measured.pids().map(ProcessUsage::datagramsSent).sum();
        sleep(seconds);
        return Map.of(
                Metric.CPU_MS_PER_S,
                (measured.cpuTimeMs() - cpuMs) / seconds,
                Metric.DATAGRAMS_PER_S,
                (measured.pids().map(ProcessUsage::datagramsSent).sum() - datagrams) / seconds);
    }
}
