package org.gatun.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.client.CfgNodeStatus;
import org.gatun.engine.config.HostResolver;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests embedded engines whose peers' names appear late or change their addresses, as those of pods do. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PeerNamesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final int port = freePort();
    private final NameService names = new NameService();
    private final List<GatunEngine> engines = new ArrayList<>();

    private static final class NameService implements HostResolver {
        private final Map<String, String> records = new ConcurrentHashMap<>();
        private final Queue<String> lookups = new ConcurrentLinkedQueue<>();
        private final Set<String> callers = ConcurrentHashMap.newKeySet();

        @Override
        public List<InetAddress> resolve(final String name) {
            lookups.add(name);
            callers.add(Thread.currentThread().getName());
            // The udp transport also resolves its multicast address.
            final String address = name.startsWith("239.") ? name : records.get(name);
            return address == null ? List.of() : List.of(InetAddress.ofLiteral(address));
        }

        @Override
        public String nodeName() {
            return "host";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of();
        }

        @Override
        public String nameOf(final InetAddress address) {
            return "host";
        }
    }

    private static int freePort() {
        try (DatagramSocket socket = new DatagramSocket()) {
            return socket.getLocalPort();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private GatunEngineBuilder builder(final int self) {
        return GatunEngine.builder()
                .node(1, "pod-1")
                .node(2, "pod-2")
                .node(3, "pod-3")
                .self(self)
                .port(port)
                .key(new byte[128])
                .resolver(names);
    }

    /** Publishes the address of a node and starts it. */
    private GatunEngine start(final int self, final String address, final GatunEngineBuilder builder) {
        names.records.put("pod-" + self, address);
        final GatunEngine engine = builder.start();
        engines.add(engine);
        return engine;
    }

    private GatunEngine start(final int self, final String address) {
        return start(self, address, builder(self));
    }

    @AfterEach
    void closeEngines() {
        engines.forEach(GatunEngine::close);
    }

    private static void awaitRing(final Gatun gatun, final Integer... nodeIds) {
        assertTrue(gatun.quorum().await(state -> state.nodeIds().equals(List.of(nodeIds)), TIMEOUT), "timed out");
    }

    /**
     * Waits until an engine has looked up an unreachable peer three more times. Lookups are a second apart, which is long
     * enough for a link to come up.
     */
    private void awaitRetries(final String name) {
        names.lookups.clear();
        await(() -> Collections.frequency(names.lookups, name) >= 3);
    }

    private static void await(final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "timed out");
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** Returns the cfg service of node 1. */
    private CfgRequests observer() {
        return new CfgRequests(engines.stream()
                .filter(engine -> engine.nodeId() == 1)
                .findFirst()
                .orElseThrow());
    }

    /** Returns the addresses at which node 1 expects a peer. */
    private List<String> addresses(final int nodeId) {
        return observer().status(nodeId).links().stream()
                .filter(CfgNodeStatus.Link::isEnabled)
                .map(CfgNodeStatus.Link::destination)
                .toList();
    }

    @Test
    void shouldStartAloneAndFollowAPeerToItsNewAddress() {
        try (Gatun first = start(1, "127.0.0.11", builder(1)).connect()) {
            awaitRing(first, 1);
            assertFalse(observer().status(3).isReachable());
            assertEquals(List.of(), addresses(3));

            start(2, "127.0.0.12");
            final GatunEngine third = start(3, "127.0.0.13");
            awaitRing(first, 1, 2, 3);

            third.close();
            awaitRing(first, 1, 2);
            start(3, "127.0.0.23");
            awaitRing(first, 1, 2, 3);
            assertEquals(List.of("127.0.0.23"), addresses(3));
        }
        assertEquals(Set.of(Thread.currentThread().getName(), "configuration"), names.callers);
    }

    @Test
    void shouldIgnoreASecondProcessWhileTheFirstIsReachable() {
        start(3, "127.0.0.13");
        try (Gatun first = start(1, "127.0.0.11").connect()) {
            awaitRing(first, 1, 3);
            final var ring = first.quorum().state();
            try (Gatun duplicate = start(3, "127.0.0.23").connect()) {
                awaitRetries("pod-1");
                assertEquals(List.of(3), duplicate.quorum().state().nodeIds());
            }
            assertEquals(List.of("127.0.0.13"), addresses(3));
            assertEquals(ring, first.quorum().state());
        }
    }

    @Test
    void shouldNotAdmitAPeerWithAnotherKey() {
        final byte[] otherKey = new byte[128];
        Arrays.fill(otherKey, (byte) 1);
        try (Gatun first = start(1, "127.0.0.11").connect()) {
            start(3, "127.0.0.13", builder(3).key(otherKey));
            await(() -> addresses(3).equals(List.of("127.0.0.13")));
            awaitRetries("pod-3");
            assertFalse(observer().status(3).isReachable());
            assertEquals(List.of(1), first.quorum().state().nodeIds());
        }
    }

    @Test
    void shouldIgnoreDatagramsReplayedFromAnotherAddress() throws IOException, InterruptedException {
        final InetAddress target = InetAddress.ofLiteral("127.0.0.11");
        final DatagramPacket ping = new DatagramPacket(new byte[2048], 2048);
        names.records.put("pod-1", "127.0.0.11");
        final GatunEngine third;
        try (DatagramSocket recorder = new DatagramSocket(port, target)) {
            third = start(3, "127.0.0.13");
            recorder.receive(ping);
        }
        ping.setAddress(target);
        try (Gatun first = start(1, "127.0.0.11").connect();
                DatagramSocket attacker = new DatagramSocket(port, InetAddress.ofLiteral("127.0.0.66"))) {
            awaitRing(first, 1, 3);
            final var ring = first.quorum().state();
            replay(attacker, ping);
            assertEquals(ring, first.quorum().state());

            third.close();
            await(() -> !observer().status(3).isReachable());
            replay(attacker, ping);
            assertEquals(List.of("127.0.0.13"), addresses(3));
            assertFalse(observer().status(3).isReachable());
        }
    }

    private static void replay(final DatagramSocket socket, final DatagramPacket packet)
            throws IOException, InterruptedException {
        for (int i = 0; i < 30; i++) {
            socket.send(packet);
            Thread.sleep(50);
        }
    }

    @Test
    void shouldReloadWithUnresolvedPeersAndKeepTheAddressOfAReachableOne(@TempDir final Path directory)
            throws IOException {
        final StringBuilder nodes = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            nodes.append("node {\nnodeid: %d\nring0_addr: pod-%d\n}\n".formatted(id, id));
        }
        final Path file = Files.writeString(directory.resolve("corosync.conf"), """
            totem {
              version: 2
              secauth: off
              interface {
                linknumber: 0
                mcastport: %d
              }
            }
            quorum {
              provider: corosync_votequorum
            }
            nodelist {
              %s
            }
            system {
              state_dir: %s
            }
            """.formatted(port, nodes, directory));
        final GatunEngineBuilder builder =
                GatunEngine.builder().configuration(file).resolver(names);
        try (Gatun first = start(1, "127.0.0.11", builder.self(1)).connect()) {
            start(3, "127.0.0.13", builder.self(3));
            awaitRing(first, 1, 3);
            names.records.put("pod-3", "127.0.0.23");

            observer().reload();

            assertEquals(List.of("127.0.0.13"), addresses(3));
            assertTrue(observer().status(3).isReachable());
        }
    }

    private static String rejection(final GatunEngineBuilder builder) {
        final GatunException e = assertThrows(GatunException.class, builder::start);
        assertEquals(CsError.INVALID_PARAM, e.error());
        return e.getMessage();
    }

    @Test
    void shouldRequireItsOwnNameToResolve() {
        names.records.put("pod-2", "127.0.0.12");
        final String message = rejection(builder(1));
        assertTrue(message.contains("\"pod-1\" cannot be resolved"), message);
    }

    @Test
    void shouldRejectAMalformedAddressLiteral() {
        names.records.put("pod-1", "127.0.0.11");
        final String message = rejection(builder(1).node(4, "127.0.0.300"));
        assertTrue(message.contains("\"127.0.0.300\" cannot be resolved"), message);
    }

    @ParameterizedTest
    @CsvSource({"totem.transport, udpu", "totem.transport, udp", "gatun.knet_implementation, libknet"})
    void shouldRejectAnUnresolvedPeerWithOtherTransports(final String key, final String value) {
        names.records.put("pod-1", "127.0.0.11");
        final String message = rejection(GatunEngine.builder()
                .node(1, "pod-1")
                .node(2, "pod-2")
                .self(1)
                .withoutEncryption()
                .set(key, value)
                .resolver(names));
        assertTrue(message.contains("\"pod-2\" cannot be resolved"), message);
        assertTrue(message.contains("only the Java implementation of the knet transport"), message);
    }
}
