package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineUnderTest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench failover}: injects node failures into a C corosync ring and a Gatun ring alternately, and measures how
 * long it takes until libcpg clients on the surviving nodes see the new ring.
 */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description =
                "Fails nodes of a C ring and of a Gatun ring, alternately, and prints how long the other nodes take to "
                        + "form a new ring. Needs root.")
public final class FailoverBenchmark implements Callable<Integer> {
    private static final String GROUP = "gatun-bench";
    /** The default token timeout. */
    private static final int TOKEN_MS = 3000;

    private static final ClusterSettings SETTINGS =
            RingTransportVariant.ENCRYPTED.settings().withTokenMs(TOKEN_MS);
    /** Added to the token timeout for each node beyond the second. */
    private static final int TOKEN_COEFFICIENT_MS = 650;

    private static final int PAUSE_S = 2;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            paramLabel = "N",
            description = "Number of nodes in each ring. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
            names = "--engines",
            split = ",",
            defaultValue = "corosync,gatun",
            paramLabel = "NAME",
            description = "What to measure: COROSYNC, GATUN. Default: ${DEFAULT-VALUE}.")
    private List<ComparedImplementation> contenders;

    @Option(
            names = "--events",
            split = ",",
            defaultValue = "KILL,HOST,STOP,PAUSE",
            paramLabel = "EVENT",
            description =
                    "Failure to inject: KILL (the engine is killed), HOST (the host stops responding), STOP (clean "
                            + "shutdown), PAUSE (the engine is suspended for less than the token timeout; the ring must "
                            + "survive). Default: all.")
    private Set<Event> events;

    @Option(
            names = "--rounds",
            defaultValue = "5",
            paramLabel = "N",
            description = "Repetitions of each failure on each ring. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    private final Map<Event, Map<ComparedImplementation, MetricSamples>> results = new EnumMap<>(Event.class);

    /** The fault injected into a node. */
    private enum Event {
        KILL("an engine is killed", true, EngineUnderTest::kill),
        HOST("a host is dead", true, engine -> {
            // Take the interface down first, or the peers would be notified of the process exit.
            engine.host().setInterfaceUp(false);
            engine.kill();
        }),
        STOP("an engine is stopped", true, EngineUnderTest::stop),
        PAUSE("an engine pauses for " + PAUSE_S + " s", false, engine -> {
            engine.pause();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(PAUSE_S));
            engine.resume();
        });

        private final String text;
        private final boolean leaves;
        private final Consumer<EngineUnderTest> action;

        /**
         * Creates an event.
         *
         * @param leaves whether the node is expected to be removed from the ring
         */
        Event(final String text, final boolean leaves, final Consumer<EngineUnderTest> action) {
            this.text = text;
            this.leaves = leaves;
            this.action = action;
        }
    }

    @Override
    public Integer call() {
        if (nodes < 2 || rounds < 1 || !contenders.stream().allMatch(ComparedImplementation::hasEngines)) {
            System.err.println("out of range: nodes=" + nodes + ", rounds=" + rounds + ", engines=" + contenders);
            return 2;
        }
        for (int round = 1; round <= rounds; round++) {
            // Alternate the order in each round.
            for (final ComparedImplementation contender : round % 2 == 1 ? contenders : contenders.reversed()) {
                System.out.println("round " + round + " of " + rounds + ": " + contender.text());
                measure(contender, round);
            }
        }
        System.out.printf(
                "%n%d nodes, %s, default timers, real-time priority, %d rounds; %s, %s%n",
                nodes,
                RingTransportVariant.ENCRYPTED.description(),
                rounds,
                MachineDescription.hardware(),
                MachineDescription.software());
        System.out.print(table());
        return 0;
    }

    private void measure(final ComparedImplementation contender, final int round) {
        final int nodeId = (round - 1) % nodes + 1;
        final long delayNs = (long) (holdNs() * (round - 1) / rounds);
        final Path program = CpgLoadProcess.build();
        try (Cluster cluster = contender.cluster(SETTINGS, new BenchmarkRingOptions(nodes, true, false))) {
            cluster.start();
            for (final Event event : events) {
                restore(cluster);
                final OptionalDouble ms = changeMs(program, cluster, nodeId, event, delayNs);
                final MetricSamples samples = results.computeIfAbsent(
                                event, k -> new EnumMap<>(ComparedImplementation.class))
                        .computeIfAbsent(contender, k -> new MetricSamples());
                ms.ifPresent(samples::add);
                System.out.printf(
                        Locale.ROOT,
                        "    %s, node %d: %s%n",
                        event.text,
                        nodeId,
                        ms.isPresent()
                                ? String.format(Locale.ROOT, "a new ring after %.1f ms", ms.getAsDouble())
                                : "ring unchanged");
            }
        }
    }

    /** Returns the effective token timeout in seconds. */
    private double tokenS() {
        return (TOKEN_MS + Math.max(0, nodes - 2) * TOKEN_COEFFICIENT_MS) / 1e3;
    }

    /**
     * Returns the token hold time of an idle ring. Timeouts start with the token, so each round injects its fault at a
     * different phase of the hold.
     */
    private double holdNs() {
        return tokenS() / 4.2 * 0.8e9;
    }

    /**
     * Returns how many seconds to observe the ring. This exceeds token loss plus consensus, which is 2.2 times the
     * token timeout.
     */
    private int observationS(final Event event) {
        return (int) (tokenS() * (event.leaves ? 10 : 3.3));
    }

    /** Restarts the failed node and waits for the full ring. */
    private static void restore(final Cluster cluster) {
        for (final EngineUnderTest engine : cluster.engines()) {
            if (!engine.isRunning()) {
                engine.host().setInterfaceUp(true);
                engine.start();
            }
        }
        cluster.awaitRing(cluster.mix().nodeIds(), Cluster.FORMATION);
    }

    /**
     * Returns the time from the fault until the last survivor sees a new ring, or empty if the ring does not change.
     */
    private OptionalDouble changeMs(
            final Path program, final Cluster cluster, final int nodeId, final Event event, final long delayNs) {
        final List<CpgLoadProcess> others = cluster.engines().stream()
                .filter(engine -> engine.nodeId() != nodeId)
                .map(engine ->
                        CpgLoadProcess.passive(program, engine, "rings", GROUP, Integer.toString(observationS(event))))
                .toList();
        try {
            LockSupport.parkNanos(delayNs);
            // On Linux, the load generators use the same clock.
            final long sinceNs = System.nanoTime();
            event.action.accept(cluster.engine(nodeId));
            final OptionalDouble lastNs = others.stream()
                    .map(other -> ringNs(other, event))
                    .flatMapToDouble(OptionalDouble::stream)
                    .max();
            return lastNs.isPresent() ? OptionalDouble.of((lastNs.getAsDouble() - sinceNs) / 1e6) : lastNs;
        } finally {
            others.forEach(CpgLoadProcess::close);
        }
    }

    /**
     * Returns when the program saw the ring that results from the fault, or empty if it saw none within the observation
     * time.
     */
    private OptionalDouble ringNs(final CpgLoadProcess program, final Event event) {
        for (Optional<Map<String, Double>> ring = program.report(); ring.isPresent(); ring = program.report()) {
            if (!event.leaves || ring.get().get("nodes") == nodes - 1) {
                return OptionalDouble.of(ring.get().get("time"));
            }
        }
        if (event.leaves) {
            throw new IllegalStateException("timed out waiting for a ring without the node: " + event.text);
        }
        return OptionalDouble.empty();
    }

    private String table() {
        final StringBuilder text =
                new StringBuilder(String.format("%-56s", "ms until the others have a new ring: median, worst"));
        contenders.forEach(contender -> text.append(String.format(" %24s", contender.text())));
        final boolean both =
                contenders.containsAll(List.of(ComparedImplementation.COROSYNC, ComparedImplementation.GATUN));
        text.append(both ? String.format(" %18s%n", "Gatun/C corosync") : System.lineSeparator());
        results.forEach((event, measured) -> {
            text.append(String.format("%-56s", event.text));
            contenders.forEach(contender -> text.append(String.format(" %24s", cell(measured.get(contender)))));
            if (both && event.leaves) {
                final MetricSamples gatun = measured.get(ComparedImplementation.GATUN);
                final MetricSamples corosync = measured.get(ComparedImplementation.COROSYNC);
                text.append(String.format(
                        Locale.ROOT, " %9.3f %8.3f", gatun.median() / corosync.median(), gatun.max() / corosync.max()));
            }
            text.append(System.lineSeparator());
        });
        return text.toString();
    }

    /** Formats a table cell with the median and maximum, and the number of ring changes if only some rounds had one. */
    private String cell(final MetricSamples samples) {
        if (samples.count() == 0) {
            return "ring unchanged";
        }
        return (samples.count() < rounds ? samples.count() + " in " + rounds + ": " : "")
                + String.format(Locale.ROOT, "%.1f %10.1f", samples.median(), samples.max());
    }
}
