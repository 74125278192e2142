package org.gatun.bench.compare;

import static org.gatun.bench.replica.ReplicaMember.COMMAND_BYTES;
import static org.gatun.bench.replica.ReplicaMember.NODES;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.gatun.bench.replica.ReplicaMember;
import org.gatun.test.hosts.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench replica}: compares durable replicas with jgroups-raft, on a network of {@code bench network}. */
@Command(
        name = "replica",
        description =
                "Measures durable commits on three nodes: latency, throughput, and the outage after the leader is "
                        + "killed. JGROUPS is jgroups-raft, and --jvm-options apply to Gatun's replicas too. "
                        + "EMBEDDED runs each engine in its replica's process. Needs root.")
public final class DurableCommitBenchmark extends ThreeNodeComparison {
    /** Few commands in flight make small batches, so that the code for each batch is compiled too. */
    private static final int WARMUP_IN_FLIGHT = 4;

    @Option(names = "--seconds", description = "Duration of each latency load and of the throughput load.")
    private double seconds = 4;

    @Option(names = "--warmup", description = "Warm-up time in seconds, with load on all nodes.")
    private double warmup = 5;

    @Option(names = "--in-flight", description = "Number of pending commands in the throughput load.")
    private int inFlight = 1000;

    /** Creates the command with its defaults. */
    public DurableCommitBenchmark() {
        super(Contender.JGROUPS, Contender.GATUN, Contender.EMBEDDED);
    }

    @Override
    String prepare() {
        require(seconds > 0 && warmup >= 0 && inFlight > 0, "--seconds, --warmup or --in-flight is out of range");
        return "durable commits of " + COMMAND_BYTES + " bytes, beside jgroups-raft with the same JVM options; "
                + describeNetwork() + "; " + seconds + " s after " + warmup + " s of warm-up";
    }

    @Override
    boolean supports(final Contender contender) {
        return contender == Contender.EMBEDDED || super.supports(contender);
    }

    @Override
    double loadSeconds() {
        return warmup + 4 * seconds;
    }

    @Override
    Nodes createNodes(final Contender contender) {
        return new Replicas(contender);
    }

    private final class Replicas extends Nodes {
        /** The median latency of one client, by node id. */
        private final Map<Integer, Double> p50Us = new TreeMap<>();

        Replicas(final Contender contender) {
            super(contender);
        }

        private boolean hasDaemons() {
            return cluster != null && contender != Contender.EMBEDDED;
        }

        @Override
        public void start() {
            if (hasDaemons()) {
                cluster.start();
            }
            network.hosts().forEach(this::start);
            members.values().forEach(DrivenProcess::awaitReady);
        }

        @Override
        void measure(final boolean isFirstUse, final boolean isLastUse) {
            if (isFirstUse) {
                warmUp(warmup);
            }
            measureLatencies();
            load(inFlight + " in flight on the leader", this::throughput);
            if (!isLastUse) {
                return;
            }
            final int killed = outage("leader killed", /* killsEngine= */ false);
            if (hasDaemons()) {
                start(network.host(killed)).awaitReady();
                warmUp(warmup / 4);
                outage("leader and its engine killed", /* killsEngine= */ true);
            }
        }

        private void measureLatencies() {
            p50Us.clear();
            load("one client on the leader", this::latency);
            load("one client on a follower", leader -> latency(follower(leader)));
            load("one client: mean of the three nodes", leader -> {
                members.keySet().stream().filter(id -> !p50Us.containsKey(id)).forEach(this::latency);
                return Map.of(Metric.P50_US, p50Us.values().stream().reduce(0.0, Double::sum) / NODES);
            });
        }

        private DrivenProcess start(final Host host) {
            final String id = Integer.toString(host.index());
            final List<String> arguments = new ArrayList<>(List.of(
                    cluster == null ? "raft" : "gatun",
                    id,
                    directory.resolve(id).toString()));
            if (contender == Contender.EMBEDDED) {
                arguments.add(cluster.engine(host.index()).configuration().toString());
            }
            members.put(host.index(), DrivenProcess.java(host, jvmOptions, ReplicaMember.class, arguments));
            return members.get(host.index());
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
            members.values().forEach(DrivenProcess::result);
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
            p50Us.put(nodeId, values.get("p50") / 1e3);
            return Map.of(
                    Metric.P50_US, p50Us.get(nodeId),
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
            final DrivenProcess client =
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
    }
}
