package org.gatun.bench.compare;

import static org.gatun.bench.replica.ReplicaMember.NODES;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.IoUtil;
import org.gatun.test.engines.Cluster;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.SwitchedNetwork;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that compare durable services on three nodes, on a network of {@code bench network}. */
abstract class ThreeNodeComparison extends Comparison {
    @Option(names = "--delay", description = "One-way delay of the network in ms.")
    private double delayMs = 0.1;

    @Mixin
    private final RingPool<Nodes> rings = new RingPool<>((_, contender) -> createNodes(contender));

    /** The arguments are the default of {@code --engines}. */
    ThreeNodeComparison(final Contender... contenders) {
        super(5, contenders);
    }

    /** Returns the time for which one run may load the nodes, or wait for them. */
    abstract double loadSeconds();

    /** Creates the hosts of one run, without starting a process on them. */
    abstract Nodes createNodes(Contender contender);

    /** Checks {@code --delay}, and returns a description of the network. */
    final String describeNetwork() {
        require(delayMs >= 0, "--delay must not be negative");
        return scenario().description("") + rings.description();
    }

    private NetworkScenario scenario() {
        return NetworkScenario.parse("nodes=" + NODES + ":delay=" + delayMs);
    }

    @Override
    final void measureRounds() {
        rings.run(List.of(scenario()), contenders, super::measureRounds);
    }

    @Override
    final void measure(final int round, final List<Contender> order) {
        for (final Contender contender : order) {
            try {
                rings.use(scenario(), contender, loadSeconds(), nodes -> {
                    nodes.round = round;
                    nodes.measure(rings.isFirstUse(round), round == rounds || !rings.keepsRings());
                });
            } catch (final RuntimeException | AssertionError e) {
                add("failed", contender, round, Map.of(Metric.FAILURES, 1.0));
                System.err.println("failed: " + contender.text() + ": " + e);
            }
        }
    }

    /** The network and the processes of one run. Not thread-safe. */
    abstract class Nodes implements RingPool.Ring {
        final Contender contender;
        int round;
        /** The engines, or {@code null} if the contender has none. Embedded engines use only its configuration files. */
        final Cluster cluster;

        final SwitchedNetwork network;
        final Path directory;
        /** The load generators, by node id. */
        final Map<Integer, DrivenProcess> members = new TreeMap<>();

        Nodes(final Contender contender) {
            this.contender = contender;
            directory = CheckoutPaths.work("replicas-" + ProcessHandle.current().pid() + "-" + contender);
            final NetworkScenario scenario = scenario();
            cluster = contender.hasEngines()
                    ? cluster(contender, ring.settings.withTokenMs(DEFAULT_TOKEN_MS), NODES, scenario::createNetwork)
                    : null;
            network = cluster == null ? (SwitchedNetwork) scenario.createNetwork(NODES) : cluster.network();
        }

        /**
         * Passes the values of one round to {@link #add}.
         *
         * @param isFirstUse whether the processes need a warm-up
         * @param isLastUse whether failures may be injected, because no later round needs the processes
         */
        abstract void measure(boolean isFirstUse, boolean isLastUse);

        final String request(final int nodeId, final String line) {
            return members.get(nodeId).request(line).result();
        }

        @Override
        public void close() {
            members.values().forEach(DrivenProcess::close);
            IoUtil.delete(directory.toFile(), false);
            if (cluster != null) {
                cluster.close();
            } else {
                try (network) {
                    network.check();
                }
            }
        }
    }
}
