package org.gatun.tools.demo;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.client.CsException;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.latency.LatencyProbe;
import org.gatun.tools.latency.LatencyReport;
import org.gatun.tools.latency.LatencyResult;
import org.gatun.tools.latency.ProbeSettings;
import org.gatun.tools.observe.EngineSnapshotReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code gatun demo} command. Three nodes on loopback addresses form a ring and deliver concurrently sent messages
 * in one order. One node is then killed and restarted, and latency is measured. Needs no privileges. Exits with status
 * 0 only if every step succeeded.
 */
@Command(
        name = "demo",
        description = "Runs a three-node cluster on this machine, kills and restarts a node, then exits.")
public final class Demo implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int VICTIM = 3;
    private static final int MESSAGES = 500;
    private static final Duration DELIVERY = Duration.ofSeconds(10);

    @Option(
            names = "--latency-seconds",
            defaultValue = "4",
            description = "Duration of the latency measurement. Default: ${DEFAULT-VALUE}.")
    private double latencySeconds;

    private final DemoConsole console = new DemoConsole();
    private final Map<Integer, DemoNode> nodes = new TreeMap<>();
    private final Map<Integer, DemoGroupMember> members = new TreeMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        final String home = System.getenv("GATUN_HOME");
        if (home == null || !Files.isExecutable(Path.of(home, "sbin", "gatund"))) {
            System.err.println("gatun: GATUN_HOME must point to an image that contains sbin/gatund");
            return 2;
        }
        final Path directory = Files.createTempDirectory("gatun-demo-");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> clean(directory), "clean-up"));
        try {
            play(Path.of(home, "sbin", "gatund"), directory);
            console.print("the demo completed successfully");
            return 0;
        } catch (final ToolFailure | GatunException | CsException | CompletionException e) {
            console.print("FAILED: %s", e.getMessage());
            for (final DemoNode node : nodes.values()) {
                System.out.println("---- last log lines of node " + node.id() + "\n" + node.lastLogLines(25));
            }
            return 1;
        }
    }

    private void play(final Path gatund, final Path directory) throws IOException, InterruptedException, CsException {
        final int port = freePort();
        console.print("three nodes on %s to %s, udpu, port %d", DemoNode.address(1), DemoNode.address(NODES), port);
        for (int id = 1; id <= NODES; id++) {
            nodes.put(id, new DemoNode(id, gatund, directory, NODES, port));
            nodes.get(id).start();
        }
        for (int id = 1; id <= NODES; id++) {
            members.put(id, new DemoGroupMember(nodes.get(id), console));
        }
        awaitGroup();

        console.print("all nodes send %d messages each, concurrently", MESSAGES);
        exchange(1);

        console.print("killing node %d", VICTIM);
        final long killedNs = System.nanoTime();
        nodes.get(VICTIM).kill();
        members.remove(VICTIM).close();
        awaitGroup();
        console.print("the other nodes excluded it after %.2f s", DemoConsole.seconds(killedNs));
        exchange(2);

        console.print("restarting node %d", VICTIM);
        final long startedNs = System.nanoTime();
        nodes.get(VICTIM).start();
        members.put(VICTIM, new DemoGroupMember(nodes.get(VICTIM), console));
        awaitGroup();
        console.print("it rejoined after %.2f s", DemoConsole.seconds(startedNs));
        exchange(3);

        console.print("measuring latency on node 1, as gatun latency does");
        measureLatency();

        console.print("stopping all nodes");
        members.values().forEach(DemoGroupMember::close);
        members.clear();
        for (final DemoNode node : nodes.values()) {
            final int status = node.stop();
            if (status != 0) {
                throw new ToolFailure("node " + node.id() + " exited with status " + status);
            }
        }
    }

    private void measureLatency() throws CsException {
        final ProbeSettings settings = ProbeSettings.withPeers(
                ProbeSettings.MAX_RATE, DELIVERY, Duration.ofMillis(Math.round(latencySeconds * 1000)));
        final List<LatencyResult> results = nodes.values().stream()
                .map(node -> CompletableFuture.supplyAsync(
                        () -> probe(node, settings), Thread.ofPlatform().daemon()::start))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        try (EngineSnapshotReader reader =
                new EngineSnapshotReader(nodes.get(1).endpoint(), DELIVERY, EngineSnapshotReader.Extra.NONE)) {
            new LatencyReport(results.getFirst(), reader.read()).table().forEach(System.out::println);
        }
        if (!results.stream().allMatch(LatencyResult::isComplete)) {
            throw new ToolFailure("some messages of the measurement were not delivered");
        }
    }

    private static LatencyResult probe(final DemoNode node, final ProbeSettings settings) {
        try {
            return LatencyProbe.measure(node.endpoint(), settings, /* isGatun= */ true, () -> {});
        } catch (final CsException e) {
            throw new CompletionException(e);
        }
    }

    /** Returns a port that is free on all node addresses, as is the port below it. */
    private static int freePort() {
        for (int attempt = 0; attempt < 100; attempt++) {
            final int port = ThreadLocalRandom.current().nextInt(20_001, 30_000);
            if (isFree(port) && isFree(port - 1)) {
                return port;
            }
        }
        throw new ToolFailure("no port is free on the loopback addresses");
    }

    private static boolean isFree(final int port) {
        for (int id = 1; id <= NODES; id++) {
            try (DatagramSocket socket = new DatagramSocket(null)) {
                socket.bind(new InetSocketAddress(InetAddress.ofLiteral(DemoNode.address(id)), port));
            } catch (final IOException e) {
                return false;
            }
        }
        return true;
    }

    private void awaitGroup() throws InterruptedException {
        final List<Integer> expected = List.copyOf(members.keySet());
        DemoConsole.await(
                "the group is " + expected + " on each of them",
                DemoNode.FORMATION,
                () -> members.values().stream().allMatch(member -> member.sees(expected)),
                () -> "some nodes have a different membership");
    }

    /** Sends from all members concurrently, and checks that all deliver the same sequence in per-sender FIFO order. */
    private void exchange(final int round) throws InterruptedException {
        final long startNs = System.nanoTime();
        members.values().stream()
                .map(member -> CompletableFuture.runAsync(
                        () -> member.send(round, MESSAGES), Thread.ofPlatform().daemon()::start))
                .toList()
                .forEach(CompletableFuture::join);
        final int total = MESSAGES * members.size();
        DemoConsole.await(
                "all " + total + " messages are delivered everywhere",
                DELIVERY,
                () -> members.values().stream()
                        .allMatch(member -> member.deliveries(round).size() == total),
                () -> members.values().stream()
                        .map(m -> "node " + m.nodeId() + " has "
                                + m.deliveries(round).size())
                        .toList()
                        .toString());
        final double seconds = DemoConsole.seconds(startNs);
        final List<DemoGroupMember.Delivery> first = members.get(1).deliveries(round);
        for (final DemoGroupMember member : members.values()) {
            final List<DemoGroupMember.Delivery> order = member.deliveries(round);
            console.print("  node %d: %s ... %08x", member.nodeId(), order.subList(0, 12), order.hashCode());

            if (!first.equals(order)) {
                throw new ToolFailure("node " + member.nodeId() + " delivered in a different order");
            }
        }
        checkSenders(first);
        console.print("the same %d messages in the same order everywhere, in %.0f ms", total, seconds * 1000);
    }

    private static void checkSenders(final List<DemoGroupMember.Delivery> order) {
        final Map<Integer, Integer> next = new TreeMap<>();
        for (final DemoGroupMember.Delivery delivery : order) {
            final int expected = next.merge(delivery.fromNode(), 1, Integer::sum);
            if (delivery.number() != expected) {
                throw new ToolFailure("message " + delivery + " was delivered where " + expected + " was expected");
            }
        }
    }

    /** Kills the nodes and deletes their directory. Runs as a shutdown hook. */
    private void clean(final Path directory) {
        nodes.values().forEach(DemoNode::kill);
        try (Stream<Path> files = Files.walk(directory)) {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (final IOException e) {
            System.err.println("gatun: " + directory + " could not be removed: " + e.getMessage());
        }
    }
}
