package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench writers}: measures clients that send a message, wait for its delivery and send the next, as pmxcfs and
 * dlm_controld do. The rings of one size stay up for all rounds, and only one of them has a load at a time. A row's name
 * is its {@link NetworkScenario}, a space, and its load.
 */
@Command(
        name = "writers",
        description = "Measures the writes per second of clients that wait for each of their messages. Needs root.")
public final class WritersBenchmark extends Comparison {
    /** The node of the single writer. It is not the representative, which holds an idle token. */
    private static final int WRITER = 2;
    /** The time for which new rings run a load that is not measured, while they discover the path MTU. */
    private static final int SETTLE_S = 4;

    @Option(names = "--nodes", split = ",", defaultValue = "2,3,5,8", paramLabel = "N", description = "Ring sizes.")
    private List<Integer> nodeCounts;

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "200,8000,128000",
            paramLabel = "BYTES",
            description = "Message sizes for a single writer, from 16 to 1048576.")
    private List<Integer> sizes;

    @Option(
            names = "--all-sizes",
            split = ",",
            defaultValue = "200",
            paramLabel = "BYTES",
            description = "Message sizes for a writer on every node.")
    private List<Integer> allSizes;

    @Option(names = "--delay", defaultValue = "5", paramLabel = "MS", description = "One-way delay in milliseconds.")
    private double delayMs;

    @Option(names = "--seconds", defaultValue = "1", description = "Duration of each measurement.")
    private double seconds;

    @Option(names = "--warmup", defaultValue = "0.3", description = "Warm-up time in seconds before each measurement.")
    private double warmup;

    @Option(
            names = "--report",
            paramLabel = "FILE.svg",
            description = "Plot writes per second against node count, and write the values of each run to FILE.csv. "
                    + "Needs fontconfig and an installed font.")
    private Path report;

    @Option(
            names = "--age",
            paramLabel = "SECONDS",
            description = "The time for which the rings of each size are idle before their first load.")
    private double ageS;

    private final Map<Contender, LibcpgRing> rings = new EnumMap<>(Contender.class);
    private NetworkScenario scenario;
    private int groups;

    /** Creates the command with its defaults. */
    public WritersBenchmark() {
        super(5, Contender.COROSYNC, Contender.LARGE_WINDOW, Contender.GATUN);
    }

    @Override
    String prepare() {
        requireEngines();
        require(nodeCounts.stream().allMatch(nodes -> nodes >= WRITER), "--nodes must be at least " + WRITER);
        require(
                seconds > 0 && warmup >= 0 && ageS >= 0 && delayMs >= 0,
                "--seconds, --warmup, --age or --delay is out of range");
        return "each writer waits for its message; " + seconds + " s after " + warmup + " s of warm-up"
                + (ageS > 0 ? "; rings idle for " + ageS + " s" : "");
    }

    @Override
    Path csv() {
        return report == null ? super.csv() : csvOf(report);
    }

    @Override
    void report(final Results all) {
        super.report(all);
        if (report != null) {
            NetworkPlot.write(report, List.of(NetworkPlot.writersChart(all)));
        }
    }

    @Override
    void measureRounds() {
        for (final int nodes : nodeCounts) {
            scenario = NetworkScenario.parse("nodes=" + nodes + ":delay=" + delayMs);
            try {
                for (final Contender contender : contenders) {
                    rings.put(
                            contender,
                            new LibcpgRing(cluster(
                                    contender,
                                    ring.settings.withTokenMs(DEFAULT_TOKEN_MS),
                                    nodes,
                                    scenario::createNetwork)));
                    rings.get(contender).start();
                }
                sleep(ageS);
                contenders.forEach(contender ->
                        write(contender, nodes, allSizes.getFirst(), (double) SETTLE_S / contenders.size()));
                super.measureRounds();
            } finally {
                rings.values().forEach(LibcpgRing::close);
                rings.clear();
            }
        }
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        final String network = "nodes=" + scenario.nodes() + ":delay=" + scenario.text("delay");
        for (final Contender contender : order) {
            for (final int bytes : sizes) {
                add(network + " one writes " + bytes + " B", contender, round, write(contender, 1, bytes, seconds));
            }
            for (final int bytes : allSizes) {
                add(
                        network + " all write " + bytes + " B",
                        contender,
                        round,
                        write(contender, scenario.nodes(), bytes, seconds));
            }
        }
    }

    /** Runs writers in a new group, so that they wait for each other and not for those of the last load. */
    private Map<Metric, Double> write(final Contender contender, final int count, final int bytes, final double loadS) {
        final LibcpgRing measured = rings.get(contender);
        final String run = scenario + ", " + contender.text();
        final String group = MeasuredRing.GROUP + groups++;
        final List<Long> before = measured.memberships();
        final List<DrivenProcess> writers = (count == 1 ? IntStream.of(WRITER) : IntStream.rangeClosed(1, count))
                .mapToObj(node -> measured.cpgload(node, "own", group, bytes, warmup, loadS, 0, count))
                .toList();
        final Future<?> watchdog = watchdog(run, warmup + loadS);
        try {
            final double rate = writers.stream()
                    .map(writer -> writer.numbers(writer.readLine()))
                    .mapToDouble(numbers -> numbers.get("count") / numbers.get("seconds"))
                    .sum();
            return Map.of(
                    Metric.WRITES_PER_S,
                    Math.round(10 * rate) / 10.0,
                    Metric.MEMBERSHIP_CHANGES,
                    NetworkBenchmark.changes(before, measured.memberships()));
        } catch (final IllegalStateException e) {
            System.err.println("failed: " + run + ": " + e);
            return Map.of(Metric.FAILURES, 1.0);
        } finally {
            watchdog.cancel(false);
            writers.forEach(DrivenProcess::close);
        }
    }
}
