package org.gatun.bench.compare;

import static org.gatun.bench.replica.ReplicaMember.NODES;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.agrona.IoUtil;
import org.gatun.test.engines.Cluster;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.SwitchedNetwork;
import picocli.CommandLine.Option;

/** Base class of the commands that compare durable services on three nodes, on a network of {@code bench network}. */
abstract class ThreeNodeComparison extends Comparison {
    @Option(names = "--delay", description = "One-way delay of the network in ms.")
    private double delayMs = 0.1;

    /** The arguments are the default of {@code --engines}. */
    ThreeNodeComparison(final Contender... contenders) {
        super(5, contenders);
    }

    /** Returns the time for which one run may load the nodes, or wait for them. */
    abstract double loadSeconds();

    /** Creates the hosts of one run, without starting a process on them. */
    abstract Nodes createNodes(Contender contender, int round);

    /** Checks {@code --delay}, and returns a description of the network. */
    final String describeNetwork() {
        require(delayMs >= 0, "--delay must not be negative");
        return scenario().description("");
    }

    private NetworkScenario scenario() {
        return NetworkScenario.parse("nodes=" + NODES + ":delay=" + delayMs);
    }

    @Override
    final void measure(final int round, final List<Contender> order) {
        for (final Contender contender : order) {
            final Future<?> watchdog = watchdog(contender.text(), loadSeconds());
            try (Nodes nodes = createNodes(contender, round)) {
                nodes.measure();
            } catch (final RuntimeException | AssertionError e) {
                add("failed", contender, round, Map.of(Metric.FAILURES, 1.0));
                System.err.println("failed: " + contender.text() + ": " + e);
            } finally {
                watchdog.cancel(false);
            }
        }
    }

    /** The network and the processes of one run. Not thread-safe. */
    abstract class Nodes implements AutoCloseable {
        final Contender contender;
        final int round;
        /** The engines, or {@code null} if the contender has none. Embedded engines use only its configuration files. */
        final Cluster cluster;

        final SwitchedNetwork network;
        final Path directory =
                CheckoutPaths.work("replicas-" + ProcessHandle.current().pid());
        /** The load generators, by node id. */
        final Map<Integer, LoadProcess> members = new TreeMap<>();

        Nodes(final Contender contender, final int round) {
            this.contender = contender;
            this.round = round;
            final NetworkScenario scenario = scenario();
            cluster = contender.hasEngines()
                    ? cluster(contender, ring.settings.withTokenMs(DEFAULT_TOKEN_MS), NODES, scenario::createNetwork)
                    : null;
            network = cluster == null ? (SwitchedNetwork) scenario.createNetwork(NODES) : cluster.network();
        }

        /** Starts the processes, and passes the values of all rows to {@link #add}. */
        abstract void measure();

        final String request(final int nodeId, final String line) {
            return members.get(nodeId).request(line).result();
        }

        @Override
        public void close() {
            members.values().forEach(LoadProcess::close);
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
