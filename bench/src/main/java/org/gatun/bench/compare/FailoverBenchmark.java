package org.gatun.bench.compare;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.BridgedNetwork;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench failover}: injects node failures into a C corosync ring and a Gatun ring alternately, and measures how
 * long it takes until libcpg clients on the surviving nodes see the new ring. It also times the start of each ring.
 */
@Command(
        name = "failover",
        description =
                "Fails nodes of a C ring and of a Gatun ring, alternately, and prints how long the other nodes take to "
                        + "form a new ring, and how long the rings took to start. Needs root.")
public final class FailoverBenchmark extends Comparison {

    /** Added to the token timeout for each node beyond the second. */
    private static final int TOKEN_COEFFICIENT_MS = 650;

    private static final int PAUSE_S = 2;

    /** The ping timers that C corosync derives from a short token timeout take healthy links down. */
    private static final List<String> SHORT_TOKEN_PINGS =
            List.of("interface {", "linknumber: 0", "knet_ping_interval: 200", "knet_ping_timeout: 2000", "}");

    @Option(
            names = "--token",
            paramLabel = "MS",
            description = "A short token timeout, with token_coefficient 0. Rings with C corosync also get the ping "
                    + "timers that they then need.")
    private Integer shortTokenMs;

    @Option(names = "--nodes", defaultValue = "3", paramLabel = "N", description = "Number of nodes in each ring.")
    private int nodes;

    @Option(
            names = "--events",
            split = ",",
            defaultValue = "KILL,HOST,STOP,PAUSE",
            paramLabel = "EVENT",
            description =
                    "Failure to inject: KILL (the engine is killed), HOST (the host stops responding), STOP (clean "
                            + "shutdown), PAUSE (the engine is suspended for less than the token timeout; the ring must "
                            + "survive).")
    private Set<Event> events;

    /** The fault injected into a node. */
    private enum Event {
        KILL("an engine is killed", /* leaves= */ true, EngineUnderTest::kill),
        HOST(
                "a host is dead",
                /* leaves= */ true,
                engine -> {
                    // Take the interface down first, or the peers would be notified of the process exit.
                    engine.host().setInterfaceUp(false);
                    engine.kill();
                }),
        STOP("an engine is stopped", /* leaves= */ true, EngineUnderTest::stop),
        PAUSE(
                "an engine pauses for " + PAUSE_S + " s",
                /* leaves= */ false,
                engine -> {
                    engine.pause();
                    sleep(PAUSE_S);
                    engine.resume();
                });

        private final String text;
        /** Whether the node is expected to be removed from the ring. */
        private final boolean leaves;

        private final Consumer<EngineUnderTest> action;

        Event(final String text, final boolean leaves, final Consumer<EngineUnderTest> action) {
            this.text = text;
            this.leaves = leaves;
            this.action = action;
        }
    }

    /** Creates the command with its defaults. */
    public FailoverBenchmark() {
        super(5, Contender.COROSYNC, Contender.GATUN);
    }

    @Override
    String prepare() {
        requireEngines();
        require(nodes >= 2, "--nodes must be at least 2");
        require(tokenS() > 0, "--token must be positive");
        require(
                tokenS() > PAUSE_S || !events.contains(Event.PAUSE),
                "PAUSE would exceed --token: select other --events");
        return nodes + " nodes, " + (shortTokenMs == null ? "default timers" : "token " + shortTokenMs + " ms")
                + ", real-time priority";
    }

    private ClusterSettings settings(final Contender contender) {
        if (shortTokenMs == null) {
            return ring.settings.withTokenMs(DEFAULT_TOKEN_MS);
        }
        final EngineMix mix = contender.mix(nodes);
        final boolean hasCorosync = mix.nodeIds().stream().anyMatch(id -> mix.kind(id) == EngineKind.COROSYNC);
        return ring.settings
                .withTokenMs(shortTokenMs)
                .with(List.of("token_coefficient: 0"))
                .with(hasCorosync ? SHORT_TOKEN_PINGS : List.of());
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        order.forEach(contender -> measure(contender, round));
    }

    private void measure(final Contender contender, final int round) {
        final Cluster cluster = cluster(contender, settings(contender).withRealTime(true), nodes, BridgedNetwork::new);
        final EngineUnderTest victim = cluster.engine((round - 1) % nodes + 1);
        try (LibcpgRing measured = new LibcpgRing(cluster)) {
            final long startNs = System.nanoTime();
            measured.start();
            add("all engines start", contender, round, Map.of(Metric.STARTUP_S, (System.nanoTime() - startNs) / 1e9));
            for (final Event event : events) {
                restore(cluster);
                final List<DrivenProcess> observers = cluster.mix().nodeIds().stream()
                        .filter(nodeId -> nodeId != victim.nodeId())
                        .map(nodeId -> measured.cpgload(nodeId, "rings", MeasuredRing.GROUP, observationS(event))
                                .awaitReady())
                        .toList();
                sleep(holdS() * (round - 1) / rounds);
                add(event.text, contender, round, inject(event, victim, observers));
                observers.forEach(DrivenProcess::close);
            }
        }
    }

    /** Injects the fault, and measures the time until the last survivor sees a new ring, if the ring changes. */
    private Map<Metric, Double> inject(
            final Event event, final EngineUnderTest victim, final List<DrivenProcess> observers) {
        // On Linux, the load generators use the same clock.
        final long sinceNs = System.nanoTime();
        event.action.accept(victim);
        final OptionalDouble lastNs = observers.stream()
                .flatMapToDouble(observer -> ringNs(observer, event).stream())
                .max();
        return lastNs.isEmpty()
                ? Map.of(Metric.MEMBERSHIP_CHANGES, 0.0)
                : Map.of(Metric.MEMBERSHIP_CHANGES, 1.0, Metric.NEW_RING_MS, (lastNs.getAsDouble() - sinceNs) / 1e6);
    }

    /** Returns when the program saw the ring that results from the fault, or empty if it saw none in time. */
    private OptionalDouble ringNs(final DrivenProcess observer, final Event event) {
        for (String line = observer.readLine(); line != null; line = observer.readLine()) {
            final Map<String, Double> change = observer.numbers(line);
            if (!event.leaves || change.get("nodes") == nodes - 1) {
                return OptionalDouble.of(change.get("time"));
            }
        }
        if (event.leaves) {
            throw new IllegalStateException("timed out waiting for a ring without the node: " + event.text);
        }
        return OptionalDouble.empty();
    }

    /** Returns the effective token timeout in seconds. */
    private double tokenS() {
        return (shortTokenMs != null ? shortTokenMs : DEFAULT_TOKEN_MS + (nodes - 2) * TOKEN_COEFFICIENT_MS) / 1e3;
    }

    /**
     * Returns the token hold time of an idle ring. Timeouts start with the token, so each round injects its fault at a
     * different phase of the hold.
     */
    private double holdS() {
        return tokenS() / 4.2 * 0.8;
    }

    /**
     * Returns how many seconds to observe the ring. This exceeds token loss plus consensus, which is 2.2 times the
     * token timeout.
     */
    private int observationS(final Event event) {
        return (int) Math.ceil(tokenS() * (event.leaves ? 10 : 3.3));
    }

    /** Restarts the failed node and waits for the full ring. */
    private static void restore(final Cluster cluster) {
        for (final EngineUnderTest engine : cluster.engines()) {
            if (!engine.isRunning()) {
                engine.host().setInterfaceUp(true);
                engine.start();
            }
        }
        cluster.awaitRing(cluster.mix().nodeIds());
    }
}
