package org.gatun.bench.compare;

import static org.gatun.bench.replica.ReplicaMember.COMMAND_BYTES;
import static org.gatun.bench.replica.ReplicaMember.NODES;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import org.agrona.IoUtil;
import org.gatun.bench.replica.ReplicaMember;
import org.gatun.test.engines.Cluster;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench replica}: compares durable replicas with jgroups-raft, on the clean network of {@code bench network}. */
@Command(
        name = "replica",
        description =
                "Measures durable commits on three nodes: latency, throughput, and the outage after the leader is "
                        + "killed. JGROUPS is jgroups-raft, and --jgroups-options apply to Gatun's replicas too. Needs root.")
public final class DurableCommitBenchmark extends Comparison {
    private static final NetworkScenario NETWORK = NetworkScenario.parse("nodes=" + NODES);
    /** Few commands in flight make small batches, so that the code for each batch is compiled too. */
    private static final int WARMUP_IN_FLIGHT = 4;

    @Option(names = "--seconds", description = "Duration of each of the two latency loads and of the throughput load.")
    private double seconds = 4;

    @Option(names = "--warmup", description = "Warm-up time in seconds, with load on all nodes.")
    private double warmup = 5;

    @Option(names = "--in-flight", description = "Number of pending commands in the throughput load.")
    private int inFlight = 1000;

    /** Creates the command with its defaults. */
    public DurableCommitBenchmark() {
        super(5, Contender.JGROUPS, Contender.GATUN);
    }

    @Override
    String prepare() {
        require(seconds > 0 && warmup >= 0 && inFlight > 0, "--seconds, --warmup or --in-flight is out of range");
        return "durable commits of " + COMMAND_BYTES + " bytes, beside jgroups-raft with the same JVM options; "
                + NETWORK.description("") + "; " + seconds + " s after " + warmup + " s of warm-up";
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        for (final Contender contender : order) {
            final Future<?> watchdog = watchdog(contender.text(), warmup + 3 * seconds);
            try (Replicas replicas = new Replicas(contender, round)) {
                replicas.measure();
            } catch (final RuntimeException | AssertionError e) {
                add("failed", contender, round, Map.of(Metric.FAILURES, 1.0));
                System.err.println("failed: " + contender.text() + ": " + e);
            } finally {
                watchdog.cancel(false);
            }
        }
    }

    /** The network and the processes of one run. */
    private final class Replicas implements AutoCloseable {
        private final Contender contender;
        private final int round;
        /** The engines, or {@code null} for jgroups-raft. */
        private final Cluster cluster;

        private final Network network;
        private final Path directory =
                CheckoutPaths.work("replicas-" + ProcessHandle.current().pid());
        private final Map<Integer, LoadProcess> members = new TreeMap<>();

        Replicas(final Contender contender, final int round) {
            this.contender = contender;
            this.round = round;
            cluster = contender.hasEngines()
                    ? cluster(contender, ring.settings.withTokenMs(DEFAULT_TOKEN_MS), NODES, NETWORK::createNetwork)
                    : null;
            network = cluster == null ? NETWORK.createNetwork(NODES) : cluster.network();
        }

        void measure() {
            if (cluster != null) {
                cluster.start();
            }
            network.hosts().forEach(this::start);
            members.values().forEach(LoadProcess::awaitReady);
            warmUp(warmup);
            load("one client on the leader", this::latency);
            load("one client on a follower", leader -> latency(follower(leader)));
            load(inFlight + " in flight on the leader", this::throughput);
            final int killed = outage("leader killed", false);
            if (cluster != null) {
                start(network.host(killed)).awaitReady();
                warmUp(warmup / 4);
                outage("leader and its engine killed", true);
            }
        }

        private LoadProcess start(final Host host) {
            final String id = Integer.toString(host.index());
            final List<String> arguments = List.of(
                    cluster == null ? "raft" : "gatun",
                    id,
                    directory.resolve(id).toString());
            members.put(host.index(), LoadProcess.java(host, jgroupsOptions, ReplicaMember.class, arguments));
            return members.get(host.index());
        }

        private String request(final int nodeId, final String line) {
            return members.get(nodeId).request(line).result();
        }

        private int leader() {
            return Integer.parseInt(request(1, "leader"));
        }

        /** Returns each of the two followers in every other round. */
        private int follower(final int leader) {
            return (leader + round % 2) % NODES + 1;
        }

        private void warmUp(final double warmS) {
            members.values().forEach(member -> member.request("rate " + warmS + " " + WARMUP_IN_FLIGHT));
            members.values().forEach(LoadProcess::result);
        }

        /** Runs a load, which receives the leader's node id, and records whether that node was replaced. */
        private void load(final String row, final IntFunction<Map<Metric, Double>> load) {
            final int leader = leader();
            final Map<Metric, Double> values = new EnumMap<>(load.apply(leader));
            values.put(Metric.LEADER_CHANGES, leader() == leader ? 0.0 : 1.0);
            add(row, contender, round, values);
        }

        /** Lets the replicas finish the previous load, and compile the code for a single client on this node. */
        private void settle(final int nodeId) {
            request(nodeId, "latency 0.5");
        }

        private Map<Metric, Double> latency(final int nodeId) {
            settle(nodeId);
            final Map<String, Double> values = members.get(nodeId).numbers(request(nodeId, "latency " + seconds));
            return Map.of(
                    Metric.P50_US, values.get("p50") / 1e3,
                    Metric.P99_US, values.get("p99") / 1e3,
                    Metric.SAMPLES, values.get("samples"));
        }

        private Map<Metric, Double> throughput(final int nodeId) {
            return Map.of(Metric.COMMITS_PER_S, Double.valueOf(request(nodeId, "rate " + seconds + " " + inFlight)));
        }

        /** Kills the leader with SIGKILL while a follower submits commands, and returns its node id. */
        private int outage(final String row, final boolean killsEngine) {
            settle(follower(leader()));
            final int leader = leader();
            final LoadProcess client =
                    members.get(follower(leader)).request("outage").awaitReady();
            if (killsEngine) {
                // The engine dies first, so that it cannot report the program's exit.
                ProcessHandle.of(cluster.engine(leader).pid()).orElseThrow().destroyForcibly();
            }
            members.get(leader).close();
            final double outageMs = Long.parseLong(client.request("exited").result()) / 1e6;
            add(row, contender, round, Map.of(Metric.OUTAGE_MS, outageMs));
            if (killsEngine) {
                // Removes its shared memory.
                cluster.engine(leader).kill();
            }
            return leader;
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
