package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.LinkState;
import org.gatun.engine.transport.knet.FakeNetwork.Address;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes with one link reload files with other addresses, and multicast all the time. There is no ring that would
 * retransmit, so each datagram that a change loses is noticed. A file is the list of the nodes' addresses.
 */
final class AddressChangeTest {
    private static final long MS = 1_000_000;
    /** Enough for 64 rounds that each wait for a path which does not answer. */
    private static final int SETTLE_MS = 6000;

    private static final int MARK = 20;
    private static final List<String> OLD = subnet("10.0.0.");
    private static final List<String> NEW = subnet("10.0.1.");
    private static final List<String> THIRD = subnet("10.0.2.");
    private static final List<String> IPV6 = subnet("fd00::");
    private static final List<String> ONLY_FIRST = List.of("10.0.1.1", "10.0.0.2", "10.0.0.3");
    /** No host has the address of node 2. */
    private static final List<String> TYPO = List.of("10.0.1.1", "10.0.1.22", "10.0.1.3");

    private final LogCapture log = new LogCapture("KNET");
    private final List<Node> nodes = new ArrayList<>();
    private final PriorityQueue<Flight> flights =
            new PriorityQueue<>(Comparator.comparingLong(Flight::arrivalMs).thenComparingLong(Flight::order));
    private final List<Datagram> recorded = new ArrayList<>();
    private Predicate<Datagram> isLost = datagram -> false;
    private final Map<String, Port> ports = new HashMap<>();
    private Random delays;
    private int newPathDelayMs;
    private String totem = KnetNode.ENCRYPTED;
    private int messageLength = 100;
    private boolean isSending;
    private long nowMs = 1000;

    private record Flight(long arrivalMs, long order, Datagram datagram) {}

    /** The port of a switch that leads to one address. Its queue is limited in packets. */
    private record Port(int mbits, int limit, List<Long> departuresNs) {
        /** Returns the datagram's delay in milliseconds, or -1 if it is dropped. */
        long enqueue(final Datagram datagram, final long nowNs) {
            departuresNs.removeIf(atNs -> atNs <= nowNs);
            if (departuresNs.size() == limit) {
                return -1;
            }
            final long startNs = departuresNs.isEmpty() ? nowNs : departuresNs.getLast();
            departuresNs.add(startNs + datagram.bytes().length * 8000L / mbits);
            return (departuresNs.getLast() - nowNs) / MS;
        }
    }

    @AfterEach
    void close() {
        log.close();
    }

    static List<List<String>> files() {
        return List.of(NEW, ONLY_FIRST, IPV6);
    }

    @ParameterizedTest
    @MethodSource("files")
    void shouldMoveWhenNodesReloadOneByOne(final List<String> file) {
        start();
        for (final Node node : nodes) {
            node.reload(file);
            run(4000);
        }
        assertSettledAt(file);
        assertUndisturbed();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldLoseNothingInAnyOrderOfReloads(final int seed) {
        totem = seed == 1 ? KnetNode.ENCRYPTED : "";
        final Random random = new Random(seed);
        final List<List<String>> files = List.of(OLD, NEW, THIRD, ONLY_FIRST, TYPO);
        // This subnet passes datagrams only towards higher node ids.
        isLost = datagram -> to(datagram).startsWith("10.0.2.") && to(datagram).compareTo(from(datagram)) < 0;
        start();
        delays = random;
        for (int i = 0; i < 60; i++) {
            final List<String> file = files.get(random.nextInt(files.size()));
            for (final Node node : nodes) {
                if (random.nextInt(4) > 0) {
                    node.reload(file);
                    run(random.nextInt(10));
                }
            }
            run(random.nextInt(8) == 0 ? 700 : random.nextInt(40));
        }
        final List<String> last = seed % 2 == 0 ? OLD : NEW;
        reloadAll(last);
        assertSettledAt(last);
        assertUndisturbed();
    }

    @Test
    void shouldKeepTheOldPathToAWrongAddressUntilItIsCorrected() {
        start();
        reloadAll(TYPO);
        run(1000);
        assertEquals("10.0.0.1 10.0.0.2", node(1).path(2));
        assertEquals("10.0.1.1 10.0.1.3", node(1).path(3));
        final String keys = "nodelist.node.0.ring0_addr and nodelist.node.1.ring0_addr";
        assertEquals("link 0 to node 2 (10.0.1.1 -> 10.0.1.22)", node(1).knet.pendingAddressChanges(_ -> true));
        final List<String> warnings = log.takeIds("address-change-pending");
        assertEquals(4, warnings.size(), warnings::toString);
        assertTrue(
                warnings.contains("address-change-pending keys=" + keys + " node=2 path=10.0.1.1 -> 10.0.1.22"),
                warnings::toString);
        reloadAll(NEW);
        assertSettledAt(NEW);
        assertUndisturbed();
    }

    @ParameterizedTest
    @CsvSource({"10, 0", "40, 0", "0, 60"})
    void shouldMoveToAWorseNetworkOnlyWhenTheOldOneIsGone(final int lossPercent, final int delayMs) {
        totem = "";
        start();
        lose("10.0.1.", lossPercent);
        newPathDelayMs = delayMs;
        reloadAll(NEW);
        run(20_000);
        assertUses(OLD);
        assertUndisturbed();
        isLost = isLost.or(datagram -> to(datagram).startsWith("10.0.0."));
        run(SETTLE_MS);
        assertUses(NEW);
    }

    @ParameterizedTest
    @CsvSource({"100, 0, 500, 0", "0, 100, 500, 0", "40, 0, 1500, 40", "20, 0, 2500, 21"})
    void shouldFallBackLongAfterAMoveAndReturn(
            final int lossPercent, final int delayMs, final int withinMs, final int seed) {
        totem = "";
        start();
        reloadAll(NEW);
        run(20_000);
        assertUses(NEW);
        lose("10.0.1.", lossPercent, new Random(seed));
        newPathDelayMs = delayMs;
        run(withinMs);
        assertUses(OLD);
        assertEquals(6, log.takeIds("address-fallback").size());
        nodes.forEach(
                node -> assertFalse(node.knet.pendingAddressChanges(_ -> true).isEmpty()));
        run(200);
        startCounting();
        isLost = datagram -> false;
        newPathDelayMs = 0;
        run(2 * SETTLE_MS);
        assertSettledAt(NEW);
        assertUndisturbed();
    }

    @Test
    void shouldFallBackFromANetworkThatLosesOnlyLongPackets() {
        start();
        reloadAll(NEW);
        assertUses(NEW);
        final Random random = new Random(1);
        isLost = datagram -> to(datagram).startsWith("10.0.1.") && datagram.bytes().length > 1000;
        isLost = isLost.and(_ -> random.nextInt(100) < 60);
        run(1500);
        assertUses(OLD);
    }

    @ParameterizedTest
    @CsvSource({"2, 8, 1472", "10, 8, 1472", "10, 8, 1000", "1, 1000, 1472"})
    void shouldNotMoveToASlowerNetwork(final int mbits, final int queue, final int datagramMax) {
        totem = "";
        start();
        shape(NEW, mbits, queue);
        isLost = datagram -> to(datagram).startsWith("10.0.1.") && datagram.bytes().length > datagramMax;
        assertStaysUntilRepaired();
    }

    @Test
    void shouldNotMoveToANetworkThatLosesOnlyLongPackets() {
        totem = "";
        start();
        lose("10.0.1.", 60);
        isLost = isLost.and(datagram -> datagram.bytes().length > 1000);
        assertStaysUntilRepaired();
    }

    @ParameterizedTest
    @CsvSource({"10, 8, false", "10, 8, true", "2, 1000, false", "2, 1000, true"})
    void shouldMoveToAnEquallySlowNetwork(final int mbits, final int queue, final boolean isSameWire) {
        totem = "";
        newPathDelayMs = 20;
        start();
        shape(OLD, mbits, queue);
        shape(NEW, mbits, queue);
        if (isSameWire) {
            IntStream.range(0, 3).forEach(i -> ports.put(NEW.get(i), ports.get(OLD.get(i))));
        }
        reloadAll(NEW);
        assertUses(NEW);
        assertEquals(List.of(), log.takeIds("address-fallback"));
    }

    private void shape(final List<String> addresses, final int mbits, final int queue) {
        addresses.forEach(address -> ports.put(address, new Port(mbits, queue, new ArrayList<>())));
    }

    private void assertStaysUntilRepaired() {
        nodes.forEach(node -> node.reload(NEW));
        for (int i = 0; i < 200; i++) {
            run(100);
            assertUses(OLD);
        }
        assertEquals(6, log.takeIds("address-change-pending").size());
        ports.clear();
        isLost = datagram -> false;
        reloadAll(NEW);
        assertSettledAt(NEW);
        assertUndisturbed();
    }

    @Test
    void shouldMoveToANetworkThatIsLessLossy() {
        totem = "";
        start();
        lose("10.0.0.", 10);
        lose("10.0.1.", 2);
        reloadAll(NEW);
        run(SETTLE_MS);
        assertUses(NEW);
    }

    @Test
    void shouldTryANetworkThatFailsUnderLoadEverMoreRarely() {
        totem = "";
        start();
        isLost = datagram -> from(datagram).equals("10.0.1.1")
                && to(datagram).equals("10.0.1.2")
                && node(1).path(2).startsWith("10.0.1.");
        reloadAll(NEW);
        run(50_000);
        // After 3 s, and then after 4, 8 and 16 s more, plus the tests.
        assertEquals(
                4,
                log.takeIds("address-fallback").stream()
                        .filter(line -> line.contains("node=2"))
                        .count());
    }

    @Test
    void shouldNeitherFallBackNorReleaseAPathBecauseOfAnOutageOfBoth() {
        totem = "";
        start();
        reloadAll(NEW);
        lose("10.", 100);
        run(SETTLE_MS);
        isLost = datagram -> false;
        run(SETTLE_MS);
        assertEquals(List.of(), log.takeIds("address-fallback"));
        lose("10.0.1.", 100);
        run(500);
        assertUses(OLD);
    }

    private void lose(final String subnet, final int percent) {
        lose(subnet, percent, new Random(percent));
    }

    private void lose(final String subnet, final int percent, final Random random) {
        isLost = isLost.or(datagram -> to(datagram).startsWith(subnet) && random.nextInt(100) < percent);
    }

    @Test
    void shouldMoveWhenTheAddressAppearsOnTheHost() {
        start();
        node(1).assigned.remove(ip("10.0.1.1"));
        reloadAll(ONLY_FIRST);
        assertEquals("link 0 to node 1 (10.0.0.2 -> 10.0.1.1)", node(2).knet.pendingAddressChanges(_ -> true));
        node(1).assigned.add(ip("10.0.1.1"));
        run(SETTLE_MS);
        assertSettledAt(ONLY_FIRST);
        assertUndisturbed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotMoveToAPathThatWorksInOneDirectionAndCancel(final boolean inbound) {
        start();
        isLost = datagram -> (inbound ? to(datagram) : from(datagram)).equals("10.0.1.1");
        reloadAll(ONLY_FIRST);
        assertEquals("10.0.0.1 10.0.0.2", node(1).path(2));
        assertEquals("10.0.0.2 10.0.0.1", node(2).path(1));
        reloadAll(OLD);
        assertSettledAt(OLD);
        assertUndisturbed();
    }

    /** Node 2 answers, and cancels before it has had an answer itself. Node 1 then sends on the new path. */
    @Test
    void shouldKeepReceivingOnAPathThatItHasConfirmed() {
        start();
        isLost = datagram -> from(datagram).equals("10.0.1.2") && datagram.bytes().length > 400;
        reloadAll(NEW);
        node(2).reload(OLD);
        run(SETTLE_MS);
        assertEquals("10.0.1.1 10.0.1.2", node(1).path(2));
        assertEquals("10.0.0.2 10.0.0.1", node(2).path(1));
        assertUndisturbed();
    }

    @Test
    void shouldMoveWhenTwoHostsSwapTheirAddresses() {
        start();
        final List<String> swapped = List.of("10.0.0.2", "10.0.0.1", "10.0.0.3");
        reloadAll(swapped);
        assertEquals("10.0.0.3 10.0.0.1", node(3).path(1));
        assertUndisturbed();
        for (final Node node : nodes) {
            node.assigned.clear();
            node.assigned.add(ip(swapped.get(node.id - 1)));
        }
        run(SETTLE_MS);
        assertSettledAt(swapped);
        startCounting();
        run(100);
        assertUndisturbed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReachANodeThatWasDownWithEitherFile(final boolean hasNewFile) {
        start();
        nodes.removeLast();
        reloadAll(NEW);
        assertEquals("10.0.1.1 10.0.1.2", node(1).path(2));
        nodes.add(new Node(3, hasNewFile ? NEW : OLD));
        run(SETTLE_MS);
        startCounting();
        node(3).reload(NEW);
        run(SETTLE_MS);
        assertSettledAt(NEW);
        assertUndisturbed();
    }

    @Test
    void shouldDiscoverTheMtuOfTheNewPath() {
        messageLength = 3000;
        isLost = datagram -> datagram.bytes().length > (to(datagram).startsWith("10.0.1.") ? 1000 : 1472);
        start();
        run(10_000);
        assertTrue(node(1).knet.maxUnfragmentedLength() > 1300);
        reloadAll(NEW);
        run(10_000);
        assertSettledAt(NEW);
        assertTrue(node(1).knet.maxUnfragmentedLength() > 800);
        assertUndisturbed();
    }

    @ParameterizedTest
    @ValueSource(ints = {1399, 1400})
    void shouldMoveOnlyToAPathThatPassesTheConfiguredMtu(final int mtu) {
        totem = "knet_mtu: 1400";
        messageLength = 3000;
        isLost = datagram -> to(datagram).startsWith("fd00") && datagram.bytes().length + 48 > mtu;
        start();
        reloadAll(IPV6);
        assertEquals(mtu == 1400 ? "fd00::1 fd00::2" : "10.0.0.1 10.0.0.2", node(1).path(2));
        assertUndisturbed();
    }

    /** Everything from an earlier move is replayed to every address, with the source that the receiver expects. */
    @Test
    void shouldNotMoveOnReplayedFrames() {
        start();
        reloadAll(ONLY_FIRST);
        reloadAll(OLD);
        node(1).reload(ONLY_FIRST);
        node(2).reload(ONLY_FIRST);
        isLost = datagram -> from(datagram).equals("10.0.1.1") && to(datagram).equals("10.0.0.2");
        run(100);
        isSending = false;
        for (final Datagram datagram : List.copyOf(recorded)) {
            if (from(datagram).equals("10.0.1.1")) {
                node(3).receive(datagram.bytes(), "10.0.0.1");
            } else if (!from(datagram).equals("10.0.0.1")) {
                node(1).receive(datagram.bytes(), from(datagram));
            }
        }
        run(100);
        assertEquals("10.0.0.1 10.0.0.2", node(1).path(2));
        assertEquals("10.0.0.1 10.0.0.3", node(1).path(3));
        assertEquals("10.0.0.3 10.0.0.1", node(3).path(1));
    }

    /** A node that starts with libknet and the new file only echoes the challenge. */
    @Test
    void shouldAcceptAnEchoOnlyWhileTheLinkIsDown() {
        totem = "";
        start();
        node(1).reload(NEW);
        echoChallenges();
        assertEquals("10.0.0.1 10.0.0.3", node(1).path(3));
        nodes.removeLast();
        run(6000);
        echoChallenges();
        assertEquals("10.0.1.1 10.0.1.3", node(1).path(3));
    }

    private void echoChallenges() {
        for (int round = 0; round < 3; round++) {
            echoLastChallenge();
        }
        run(400);
    }

    private void echoLastChallenge() {
        run(400);
        final Datagram challenge = recorded.reversed().stream()
                .filter(datagram -> to(datagram).equals("10.0.1.3"))
                .findFirst()
                .orElseThrow();
        final byte[] pong = Arrays.copyOf(challenge.bytes(), KnetFrame.PING_LENGTH);
        KnetFrame.putHeader(pong, KnetFrame.PONG, 3);
        node(1).receive(pong, "10.0.1.3");
    }

    @Test
    void shouldNameAReachableNodeWithLibknetAsAnObstacle() {
        totem = "";
        start();
        assertEquals("", node(1).knet.addressChangeObstacle());
        final byte[] ping = new byte[KnetFrame.PING_LENGTH];
        KnetFrame.putHeader(ping, KnetFrame.PING, 3);
        node(1).receive(ping, "10.0.0.3");
        assertEquals("node 3 runs C corosync or libknet", node(1).knet.addressChangeObstacle());
    }

    private static List<String> subnet(final String prefix) {
        return List.of(prefix + 1, prefix + 2, prefix + 3);
    }

    private static InetAddress ip(final String text) {
        return InetAddress.ofLiteral(text);
    }

    private static String from(final Datagram datagram) {
        return datagram.from().address().getAddress().getHostAddress();
    }

    private static String to(final Datagram datagram) {
        return datagram.to().address().getAddress().getHostAddress();
    }

    private Node node(final int id) {
        return nodes.get(id - 1);
    }

    private void start() {
        IntStream.rangeClosed(1, 3).forEach(id -> nodes.add(new Node(id, OLD)));
        run(1000);
        startCounting();
    }

    private void startCounting() {
        drain();
        for (final Node node : nodes) {
            node.sent = 0;
            Arrays.fill(node.received, 0);
            node.knet.knetLinks().clear();
        }
        log.take();
    }

    private void drain() {
        isSending = false;
        run(50);
        isSending = true;
    }

    private void reloadAll(final List<String> file) {
        nodes.forEach(node -> node.reload(file));
        run(SETTLE_MS);
    }

    private void run(final int ms) {
        for (int i = 0; i < ms; i++) {
            nowMs++;
            while (!flights.isEmpty() && flights.peek().arrivalMs() <= nowMs) {
                final Datagram datagram = flights.remove().datagram();
                final InetAddress to = datagram.to().address().getAddress();
                for (final Node node : nodes) {
                    if (node.assigned.contains(to) && node.network.bound.contains(to)) {
                        node.receive(datagram.bytes(), from(datagram));
                    }
                }
            }
            nodes.forEach(Node::work);
        }
    }

    /** Asserts that the move is complete, and that the other paths are released once their addresses are removed. */
    private void assertSettledAt(final List<String> file) {
        assertUses(file);
        for (final Node node : nodes) {
            assertEquals("", node.knet.pendingAddressChanges(_ -> true));
            node.assigned.retainAll(Set.of(ip(file.get(node.id - 1))));
        }
        run(2500);
        assertUses(file);
        nodes.forEach(node -> assertEquals(List.of(ip(file.get(node.id - 1))), node.network.bound));
    }

    private void assertUses(final List<String> file) {
        for (final Node node : nodes) {
            final String own = file.get(node.id - 1);
            node.peers().forEach(peer -> assertEquals(own + " " + file.get(peer.id - 1), node.path(peer.id)));
        }
    }

    private void assertUndisturbed() {
        drain();
        for (final Node node : nodes) {
            assertTrue(node.sent > 0);
            assertEquals("", node.knet.rejectedSources(nowMs * MS));
            for (final Node peer : node.peers()) {
                assertEquals(peer.sent, node.received[peer.id], "messages from " + peer.id + " to " + node.id);
                assertEquals(0, node.knet.knetLinks().statistic(new KnetLink(peer.id, 0), "down_count"));
            }
        }
        final List<String> lines = log.take();
        assertFalse(lines.stream().anyMatch(line -> line.matches(".*(duplicate|rejected|decrypt).*")), lines::toString);
    }

    private record Resolver(String nodeName) implements HostResolver {
        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of();
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return List.of(ip(name));
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    }

    private final class Node implements TransportListener {
        final int id;
        final FakeNetwork network = new FakeNetwork();
        final Set<InetAddress> assigned = new HashSet<>();
        final KnetProtocol knet;
        /** The number of messages received, by sender. */
        final int[] received = new int[4];

        int sent;

        Node(final int id, final List<String> file) {
            this.id = id;
            List.of(OLD, NEW, THIRD, IPV6).forEach(subnet -> assigned.add(ip(subnet.get(id - 1))));
            network.datagramMax = 1472;
            knet = new KnetProtocol(settings(file), SessionSettings.DEFAULT, network.ports(nowMs * 4 + id));
            knet.start(this, nowMs * MS);
        }

        private TotemSettings settings(final List<String> file) {
            final StringBuilder text =
                    new StringBuilder("totem {\nversion: 2\nsecauth: off\ntoken: 1000\n" + totem + "\n}\nnodelist {\n");
            for (int node = 1; node <= file.size(); node++) {
                text.append("node {\nnodeid: %d\nname: n%1$d\nring0_addr: %s\n}\n".formatted(node, file.get(node - 1)));
            }
            try {
                final byte[] bytes = text.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
                return new TotemConfigReader(ConfigFile.parse("corosync.conf", bytes), new Resolver("n" + id)).read();
            } catch (final ConfigurationException e) {
                throw new AssertionError(e);
            }
        }

        List<Node> peers() {
            return nodes.stream().filter(node -> node != this).toList();
        }

        String path(final int to) {
            final LinkState state = knet.knetLinks().state(new KnetLink(to, 0));
            return state.source() + " " + state.destination();
        }

        void reload(final List<String> file) {
            knet.advanceTo(nowMs * MS);
            knet.reconfigure(settings(file));
        }

        void receive(final byte[] bytes, final String from) {
            knet.onDatagram(MemorySegment.ofArray(bytes), 0, bytes.length, Address.of(from), nowMs * MS);
        }

        void work() {
            knet.advanceTo(nowMs * MS);
            if (knet.nextDeadlineNs() <= nowMs * MS) {
                knet.doWork(nowMs * MS);
            }
            if (isSending && nowMs % (messageLength / 10) == 0) {
                final byte[] message =
                        ByteBuffer.allocate(messageLength).putInt(MARK, id).array();
                knet.multicast(MemorySegment.ofArray(message), 0, messageLength);
                sent++;
            }
            knet.flush();
            while (!network.sent.isEmpty()) {
                final Datagram datagram = network.sent.remove();
                recorded.add(datagram);
                if (assigned.contains(datagram.from().address().getAddress()) && !isLost.test(datagram)) {
                    // The old path is the slowest, so that datagrams are in flight on it after a move.
                    final int delayMs = delays != null
                            ? delays.nextInt(20)
                            : to(datagram).startsWith("10.0.0.") ? 20 : newPathDelayMs;
                    final Port port = ports.get(to(datagram));
                    final long queuedMs = port == null ? 0 : port.enqueue(datagram, nowMs * MS);
                    if (queuedMs >= 0) {
                        flights.add(new Flight(nowMs + 1 + delayMs + queuedMs, recorded.size(), datagram));
                    }
                }
            }
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
            received[segment.asSlice(offset, length).asByteBuffer().getInt(MARK)]++;
        }

        @Override
        public void onInterfaceChange(final boolean up, final long nowNs) {}
    }
}
