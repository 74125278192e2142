package org.gatun.engine.transport.knet;

import static org.gatun.engine.transport.knet.KnetCluster.LOST;
import static org.gatun.engine.transport.knet.KnetCluster.MS;
import static org.gatun.engine.transport.knet.KnetCluster.hostOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Handshakes and probes on slow, reordering and lossy paths, in virtual time. The token timeout is 1,000 ms. */
final class ControlTrafficTest {
    private static final int SHORT_DATAGRAM = 100;

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final KnetCluster<Node> cluster = new KnetCluster<>();
    private final List<Node> nodes = cluster.nodes;
    private final List<Datagram> recorded = new ArrayList<>();
    private ToLongFunction<Datagram> delayNs = datagram -> 0;
    private String totem = KnetNode.ENCRYPTED + "\ntoken_coefficient: 0";
    private SessionSettings sessions = SessionSettings.DEFAULT;
    private long taskNs;
    private int size;
    private int seed;

    ControlTrafficTest() {
        cluster.transitNs = datagram -> {
            recorded.add(datagram);
            final long delay = delayNs.applyAsLong(datagram);
            return delay == LOST ? LOST : 1000 + delay;
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 80, 200, 450})
    void shouldFetchEachKeyOnceAndFindTheMtuIfShortPacketsOvertakeLongOnes(final int delayMs) {
        delayNs = datagram -> datagram.bytes().length > SHORT_DATAGRAM ? delayMs * MS : 0;
        try (LogCapture log = new LogCapture("KNET")) {
            start(3);
            await(2 * delayMs + 10, this::isConnected);
            cluster.run(5000);
            for (final Node node : nodes) {
                assertEquals(2 * 3, node.tasks);
            }
            assertEquals(1397, nodes.getFirst().knet.knetLinks().statistic(new KnetLink(2, 0), "mtu"));
            assertEquals(List.of(), log.takeIds("mtu-mismatch"));
        }
    }

    @Test
    void shouldNotTakeLateProbesForABlackHole() {
        start(2);
        cluster.run(1000);
        delayNs = datagram -> datagram.bytes().length > SHORT_DATAGRAM ? 300 * MS : 0;
        for (int i = 0; i < 100; i++) {
            nodes.getFirst().knet.onRetransmit();
            cluster.run(50);
        }
        assertEquals(0, nodes.getFirst().knet.knetLinks().statistic(new KnetLink(2, 0), "black_holes"));
    }

    @ParameterizedTest
    @CsvSource({"300, false", "600, true"})
    void shouldSendShorterPacketsOnlyIfTheyPass(final int longest, final boolean shrinks) {
        start(2);
        cluster.run(1000);
        final KnetProtocol knet = nodes.getFirst().knet;
        final int before = knet.maxUnfragmentedLength();
        delayNs = datagram -> datagram.bytes().length > longest ? LOST : 0;
        for (int i = 0; i < 20; i++) {
            knet.onRetransmit();
            cluster.run(50);
        }
        assertEquals(shrinks, knet.maxUnfragmentedLength() < before);
    }

    /** The attacker has recorded earlier processes of each node, and also repeats what is being sent now. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldCompleteEachAttemptDespiteReorderingLossAndReplays(final int faultSeed) {
        start(2);
        cluster.run(1000);
        random.setSeed(faultSeed);
        delayNs = datagram -> random.nextInt(5) == 0 ? LOST : random.nextLong(200 * MS);
        for (int restart = 0; restart < 4; restart++) {
            final int id = 1 + restart % 2;
            nodes.forEach(node -> node.tasks = 0);
            nodes.set(id - 1, new Node(id));
            await(6000, () -> {
                cluster.deliver(recorded.get(random.nextInt(recorded.size())));
                cluster.deliver(recorded.get(recorded.size() - 1 - random.nextInt(10)));
                return isConnected() && nodes.stream().allMatch(node -> node.tasks >= 3);
            });
            cluster.run(2000);
            nodes.forEach(node -> assertEquals(3, node.tasks));
        }
    }

    /** No attacker delivers the lost datagrams here, so the nodes must repeat them. */
    @Test
    void shouldCompleteEachAttemptDespiteLoss() {
        start(2);
        cluster.run(1000);
        random.setSeed(1);
        delayNs = datagram -> random.nextInt(5) == 0 ? LOST : MS;
        for (int restart = 0; restart < 8; restart++) {
            final int id = 1 + restart % 2;
            nodes.forEach(node -> node.tasks = 0);
            nodes.set(id - 1, new Node(id));
            await(6000, () -> isConnected() && nodes.stream().allMatch(node -> node.tasks >= 3));
            cluster.run(2000);
            nodes.forEach(node -> assertEquals(3, node.tasks));
        }
    }

    @Test
    void shouldEstablishSessionsIfAHandshakeTakesLongerThanTheRekeyInterval() {
        sessions = new SessionSettings(SessionSettings.Mode.AUTO, 1);
        delayNs = datagram -> datagram.bytes().length > 2 * SHORT_DATAGRAM ? 1300 * MS : 0;
        start(2);
        await(3000, this::isConnected);
    }

    @Test
    void shouldComputeHandshakesOnlyWithTheNodeThatRestarts() {
        start(6);
        cluster.run(1000);
        nodes.forEach(node -> node.tasks = 0);
        nodes.forEach(node -> node.knet.reconfigure(settings(node.id)));
        cluster.run(5000);
        nodes.forEach(node -> assertEquals(0, node.tasks));
        for (final int downMs : new int[] {0, 20_000}) {
            nodes.forEach(node -> node.tasks = 0);
            nodes.removeLast();
            cluster.run(downMs);
            nodes.add(new Node(size));
            cluster.run(5000);
            assertTrue(isConnected());
            nodes.forEach(node -> assertEquals(node.id == size ? 3 * (size - 1) : 3, node.tasks));
        }
    }

    @Test
    void shouldSpreadTheRekeysOfNodesThatStartedTogether() {
        start(6);
        final List<Long> rekeysPerSecond = new ArrayList<>();
        for (long before = 0; cluster.nowNs() <= 301_000 * MS; before += rekeysPerSecond.getLast()) {
            cluster.run(1000);
            rekeysPerSecond.add(total("session_rekeys") - before);
        }
        assertEquals(size, total("session_rekeys"));
        assertTrue(rekeysPerSecond.stream().allMatch(rekeys -> rekeys <= 2), rekeysPerSecond::toString);
    }

    /** Both links of a node share a port with an unbounded queue, and each public-key operation takes 50 ms. */
    @ParameterizedTest
    @CsvSource({"2000, 0", "0, 32"})
    void shouldStartFiveNodesOnSlowPortsWithoutLosingALink(final int usPerPacket, final int usPerByte) {
        totem += "\ninterface {\nlinknumber: 1\n}";
        taskNs = 50 * MS;
        final long[] busyUntilNs = new long[6];
        delayNs = datagram -> {
            final int port = hostOf(datagram.to());
            final long serviceUs = usPerPacket + (long) usPerByte * datagram.bytes().length;
            busyUntilNs[port] = Math.max(busyUntilNs[port], cluster.nowNs()) + serviceUs * 1000;
            return busyUntilNs[port] - cluster.nowNs();
        };
        start(5);
        await(2000, this::isConnected);
        cluster.run(20_000);
        for (final Node node : nodes) {
            for (final KnetLink link : node.knet.knetLinks().all()) {
                assertEquals(
                        link.nodeId() == node.id ? 0 : 1, node.knet.knetLinks().statistic(link, "down_count"));
            }
        }
        assertEquals(5 * 4, total("session_handshakes"));
    }

    /** Initiations are lost. Without backoff, each peer would get 20 per second. */
    @ParameterizedTest
    @CsvSource({"2, 4", "40, 100"})
    void shouldBackOffWithinTheBudget(final int count, final int maxPerSecond) {
        delayNs = datagram -> datagram.bytes().length > SHORT_DATAGRAM ? LOST : 0;
        start(count);
        cluster.run(1000);
        recorded.clear();
        cluster.run(2000);
        final int[] initiations = new int[count + 1];
        recorded.stream()
                .filter(datagram -> hostOf(datagram.from()) == 1 && datagram.bytes().length > SHORT_DATAGRAM)
                .forEach(datagram -> initiations[hostOf(datagram.to())]++);
        int sum = 0;
        for (int peer = 2; peer <= count; peer++) {
            assertTrue(initiations[peer] >= 2, "starved: node " + peer);
            sum += initiations[peer];
        }
        assertTrue(sum <= 2 * maxPerSecond + 1, "initiations: " + sum);
    }

    private void start(final int count) {
        size = count;
        for (int id = 1; id <= count; id++) {
            nodes.add(new Node(id));
        }
    }

    private TotemSettings settings(final int id) {
        return KnetNode.settings(directory, id, size, 5405, totem);
    }

    private long total(final String statistic) {
        return nodes.stream()
                .mapToLong(node -> node.knet.knetLinks().statistic(statistic))
                .sum();
    }

    private boolean isConnected() {
        return nodes.stream()
                .allMatch(node -> nodes.stream()
                        .allMatch(peer -> peer == node
                                || node.knet.knetLinks().isReachable(peer.id)
                                        && node.knet.knetLinks().hasSession(peer.id)));
    }

    private void await(final long timeoutMs, final BooleanSupplier condition) {
        final long endNs = cluster.nowNs() + timeoutMs * MS;
        do {
            assertTrue(cluster.nowNs() < endNs, "not connected after " + timeoutMs + " ms");
            cluster.run(1);
        } while (!condition.getAsBoolean());
    }

    private final class Node extends KnetCluster.Host {
        /** The tasks of the handshake thread: two to fetch a key, one to hand one out, and one to generate one. */
        int tasks;

        private long busyUntilNs;

        Node(final int id) {
            super(cluster, id, 1472);
            network.handshakes = this::submit;
            start(new KnetProtocol(settings(id), sessions, network.ports(++seed)));
        }

        private void submit(final Supplier<Runnable> work) {
            tasks++;
            busyUntilNs = Math.max(busyUntilNs, cluster.nowNs()) + taskNs;
            cluster.at(busyUntilNs, () -> work.get().run());
        }
    }
}
