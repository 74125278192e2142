package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.gatun.bench.compare.MeasuredRing.Load;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bench network}: measures rings in a {@link NetworkScenario}. The engines have default timers but no real-time
 * priority, with which they would starve the switch.
 */
@Command(
        name = "network",
        description = "Measures latency and throughput on networks with delay, loss and a line rate. Needs root.")
public final class NetworkBenchmark extends Comparison {

    private static final int LATENCY_BYTES = 64;
    private static final int THROUGHPUT_BYTES = 1400;
    /** The messages per second of {@code --jgroups-warmup}, from all nodes together. */
    private static final int JIT_WARMUP_RATE = 2000;

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            defaultValue = "clean,loss=0.1,loss=1,loss=5,rate=100:queue=64,delay=2,delay=0.5,delay=0.5:nodes=5,"
                    + "delay=0.5:nodes=8",
            description = NetworkScenario.HELP)
    private List<NetworkScenario> scenarios;

    @Option(
            names = "--seconds",
            defaultValue = "8",
            description = "Duration of the latency measurement. The throughput measurement takes half as long.")
    private double seconds;

    @Option(
            names = "--warmup",
            defaultValue = "2",
            description = "Warm-up time in seconds for latency. Throughput gets half as much.")
    private double warmup;

    @Option(
            names = "--jgroups-warmup",
            defaultValue = "5",
            description = "Additional warm-up time in seconds for the JIT compiler of JGroups, at " + JIT_WARMUP_RATE
                    + " messages a second. Gatun compiles its message path at startup.")
    private double jgroupsWarmup;

    @Option(names = "--latency-only", description = "Skip the throughput measurement.")
    private boolean latencyOnly;

    @Option(
            names = "--message-rate",
            defaultValue = "150",
            description = "Messages per second in the latency measurement, from all nodes together, without replies.")
    private double messageRate;

    @Option(
            names = "--report",
            paramLabel = "FILE.svg",
            description = "Plot latency against node count and loss, and write the values of each run to FILE.csv. "
                    + "Needs fontconfig and an installed font.")
    private Path report;

    @Mixin
    private final RingPool<MeasuredRing> rings = new RingPool<>(this::createRing);

    /** Creates the command with its defaults. */
    public NetworkBenchmark() {
        super(3, Contender.COROSYNC, Contender.TUNED, Contender.GATUN, Contender.MIXED, Contender.JGROUPS);
    }

    @Override
    String prepare() {
        require(seconds > 0 && warmup >= 0 && messageRate > 0, "--seconds, --warmup or --message-rate is out of range");
        require(jgroupsWarmup >= 0, "--jgroups-warmup must not be negative");
        requireNoLossForMinimal(scenarios);
        return "Poisson arrivals on all nodes, " + messageRate + " messages a second in total; " + seconds + " s after "
                + warmup + " s of warm-up"
                + (contenders.contains(Contender.JGROUPS) ? " (JGroups: " + jgroupsWarmup + " s more)" : "")
                + rings.description();
    }

    @Override
    Path csv() {
        return report == null ? super.csv() : csvOf(report);
    }

    @Override
    void report(final Results all) {
        System.out.print(all.table(row -> NetworkScenario.parse(row).heading()));
        if (report != null) {
            NetworkPlot.write(report, NetworkPlot.charts(all));
        }
    }

    @Override
    boolean supports(final Contender contender) {
        return contender == Contender.MINIMAL || super.supports(contender);
    }

    @Override
    void measureRounds() {
        rings.run(scenarios, contenders, super::measureRounds);
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        for (final NetworkScenario scenario : scenarios) {
            order.forEach(contender -> add(scenario.toString(), contender, round, measure(scenario, contender, round)));
        }
    }

    /** Measures a ring. If the ring fails, reports that and returns the values measured until then. */
    private Map<Metric, Double> measure(final NetworkScenario scenario, final Contender contender, final int round) {
        final int nodes = scenario.nodes();
        final Map<Metric, Double> values = new EnumMap<>(Metric.class);
        try {
            rings.use(scenario, contender, jgroupsWarmup + 1.5 * (warmup + seconds), measured -> {
                if (contender == Contender.JGROUPS && rings.isFirstUse(round)) {
                    runOnAll(measured, nodes, poisson(nodes, JIT_WARMUP_RATE, jgroupsWarmup, 0));
                }
                final List<Long> before = measured.memberships();
                values.putAll(latencies(runOnAll(measured, nodes, poisson(nodes, messageRate, warmup, seconds))));
                values.put(Metric.MEMBERSHIP_CHANGES, changes(before, measured.memberships()));
                if (latencyOnly || contender == Contender.MINIMAL) {
                    return;
                }
                final Load flood = new Load("flood", THROUGHPUT_BYTES, warmup / 2, seconds / 2, 0);
                final double slowest = runOnAll(measured, nodes, flood).stream()
                        .mapToDouble(Double::parseDouble)
                        .min()
                        .orElseThrow();
                values.put(Metric.MEMBERSHIP_CHANGES, changes(before, measured.memberships()));
                values.put(Metric.MB_PER_S, Math.round(slowest * THROUGHPUT_BYTES) / 1e6);
            });
        } catch (final RuntimeException | AssertionError e) {
            values.remove(Metric.MB_PER_S);
            values.put(Metric.FAILURES, 1.0);
            System.err.println("failed: " + scenario + ", " + contender.text() + ": " + e);
        }
        return values;
    }

    /** Returns each node's share of a latency load with the given total of messages per second. */
    private static Load poisson(final int nodes, final double rate, final double warmS, final double loadS) {
        return new Load("poisson", LATENCY_BYTES, warmS, loadS, Math.round(1e6 * nodes / rate));
    }

    /** Runs a load on all nodes at once, and returns each node's output line. */
    private static List<String> runOnAll(final MeasuredRing measured, final int nodes, final Load load) {
        final List<DrivenProcess> processes = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> measured.run(node, MeasuredRing.GROUP + "-" + load.mode(), load))
                .toList();
        return processes.stream().map(DrivenProcess::result).toList();
    }

    /** Returns the most membership changes that any node has seen. */
    static double changes(final List<Long> before, final List<Long> after) {
        return IntStream.range(0, before.size())
                .mapToDouble(node -> after.get(node) - before.get(node))
                .max()
                .orElseThrow();
    }

    /** Pools the output of the Poisson load from all nodes; see {@code cpgload.c}. */
    static Map<Metric, Double> latencies(final List<String> lines) {
        final long[] ns = lines.stream()
                .flatMap(line -> Arrays.stream(line.split(" ")))
                .filter(word -> !word.isEmpty())
                .mapToLong(Long::parseLong)
                .toArray();
        final Histogram own = new Histogram(3);
        final Histogram trip = new Histogram(3);
        double timeouts = 0;
        for (int i = 0; i < ns.length; i += 2) {
            own.recordValue(Math.abs(ns[i]));
            trip.recordValue(Math.abs(ns[i + 1]));
            timeouts += ns[i + 1] < 0 ? 1 : 0;
        }
        return Map.of(
                Metric.OWN_P50_MS, own.getValueAtPercentile(50) / 1e6,
                Metric.OWN_P99_MS, own.getValueAtPercentile(99) / 1e6,
                Metric.TRIP_P50_MS, trip.getValueAtPercentile(50) / 1e6,
                Metric.TRIP_P99_MS, trip.getValueAtPercentile(99) / 1e6,
                Metric.SAMPLES, (double) own.getTotalCount(),
                Metric.TIMEOUTS, timeouts);
    }
}
