package org.gatun.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.QuorumState;
import org.gatun.View;
import org.gatun.client.Cfg;
import org.gatun.client.CfgShutdown;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GatunEngineTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int LONG = 1000;

    private final int port = freePort();
    private final List<GatunEngine> engines = new ArrayList<>();

    private static int freePort() {
        try (DatagramSocket socket = new DatagramSocket()) {
            return socket.getLocalPort();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private GatunEngineBuilder builder(final int self) {
        return GatunEngine.builder()
                .node(1, "127.0.0.1")
                .node(2, "127.0.0.2")
                .node(3, "127.0.0.3")
                .self(self)
                .port(port);
    }

    private GatunEngine start(final GatunEngineBuilder builder) {
        final GatunEngine engine = builder.start();
        engines.add(engine);
        return engine;
    }

    @AfterEach
    void closeEngines() {
        engines.forEach(GatunEngine::close);
        await("the engine threads exit", () -> threads().isEmpty());
    }

    /** Returns the names of all engine and client library threads. */
    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("gatun-")
                        || List.of(
                                        "configuration",
                                        "config-monitor",
                                        "log-work",
                                        "client-cleanup",
                                        "ring-id",
                                        "journal",
                                        "exit-notifier")
                                .contains(name))
                .toList();
    }

    private static void await(final String what, final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, () -> "timed out: " + what + ", threads=" + threads());
            Thread.yield();
        }
    }

    /** A listener that records messages and the latest view. */
    private static final class RecordingGroupListener implements GroupListener {
        private final List<String> messages = Collections.synchronizedList(new ArrayList<>());
        private volatile View view;

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            messages.add(from.nodeId() + ": "
                    + (message.remaining() > LONG ? Arrays.hashCode(message.array()) : UTF_8.decode(message)));
        }

        @Override
        public void onView(final View next) {
            view = next;
        }

        private List<Integer> nodes() {
            return view.members().stream().map(Member::nodeId).toList();
        }
    }

    @Test
    void shouldFormAClusterInOneProcess() {
        final byte[] key = new byte[128];
        Arrays.fill(key, (byte) 5);
        final List<GatunEngine> three =
                Stream.of(1, 2, 3).map(id -> start(builder(id).key(key))).toList();
        final RecordingGroupListener[] listener = {
            new RecordingGroupListener(), new RecordingGroupListener(), new RecordingGroupListener()
        };
        try (Gatun gatun1 = three.get(0).connect();
                Gatun gatun2 = three.get(1).connect();
                Gatun gatun3 = three.get(2).connect();
                Group group1 = gatun1.join("g", listener[0]);
                Group group2 = gatun2.join("g", listener[1]);
                Group group3 = gatun3.join("g", listener[2])) {
            await(
                    "one group",
                    () -> Stream.of(listener).allMatch(one -> one.nodes().equals(List.of(1, 2, 3))));
            for (int i = 0; i < 100; i++) {
                group1.send("a" + i);
                group2.send("b" + i);
                group3.send("c" + i);
            }
            final byte[] large = new byte[3_000_000];
            Arrays.fill(large, (byte) 7);
            group1.send(large);
            await("all messages", () -> Stream.of(listener).allMatch(one -> one.messages.size() == 301));
            assertTrue(listener[1].messages.contains("1: " + Arrays.hashCode(large)));
            assertEquals(listener[0].messages, listener[1].messages);
            assertEquals(listener[0].messages, listener[2].messages);
            gatun1.quorum().await();

            three.get(2).close();
            await(
                    "two members",
                    () -> listener[0].nodes().equals(List.of(1, 2))
                            && listener[1].nodes().equals(List.of(1, 2)));
            await("the group closes with its engine", group3::isClosed);
            await(
                    "quorum of two",
                    () -> gatun1.quorum().state().equals(new QuorumState(/* isQuorate= */ true, List.of(1, 2))));
            three.get(1).close();
            await("a single node is not quorate", () -> !gatun1.quorum().state().isQuorate());

            try (Gatun again = start(builder(2).key(key)).connect()) {
                again.quorum().await();
                await("quorum", () -> gatun1.quorum().state().isQuorate());
            }
        }
    }

    @Test
    void shouldFormNoRingUntilItHasItsAddress() {
        final GatunEngineBuilder single =
                GatunEngine.builder().node(1, "127.0.0.1").self(1).port(port);
        final GatunEngine first = start(single);
        first.connect().close();
        final GatunEngine second = start(single);
        assertHasNoRing(second);
        assertHasNoRing(start(
                GatunEngine.builder().node(1, "127.0.0.2", "127.0.0.1").self(1).port(port - 1)));
        engines.getLast().close();

        first.close();

        try (Gatun gatun = second.connect()) {
            gatun.quorum().await();
        }
    }

    @Test
    void shouldFormNoRingWithAddressOfAnotherHost() {
        assertHasNoRing(start(GatunEngine.builder()
                .node(1, "198.51.100.77")
                .self(1)
                .port(port)
                .withoutEncryption()));
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"totem.transport, udpu", "totem.transport, udp", "gatun.knet_implementation, libknet"})
    void shouldTerminateIfOtherTransportFindsAddressInUse(final String key, final String value) {
        final GatunEngineBuilder same = builder(1).set(key, value);
        start(same).connect().close();

        final Throwable failure =
                assertThrows(CompletionException.class, start(same).terminated().toCompletableFuture()::join);

        assertTrue(failure.getMessage().contains("cannot open the ring sockets"), failure::toString);
    }

    private static void assertHasNoRing(final GatunEngine engine) {
        final Executable connect = () -> Gatun.builder()
                .endpoint(engine.endpoint())
                .timeout(Duration.ofMillis(300))
                .connect()
                .close();
        assertEquals(
                CsError.TRY_AGAIN, assertThrows(GatunException.class, connect).error());
    }

    /** Groups learn about new nodes before their votes are counted. */
    @Test
    void shouldReportQuorumInView() {
        final RecordingGroupListener listener = new RecordingGroupListener();
        try (Gatun gatun = start(builder(1)).connect();
                Group group = gatun.join("g", listener)) {
            assertFalse(listener.view.isQuorate());
            for (int i = 0; i < 3; i++) {
                final GatunEngine second = start(builder(2));
                try (Gatun other = second.connect()) {
                    other.join("g", new RecordingGroupListener());
                    await("two members", () -> listener.nodes().equals(List.of(1, 2)));
                    assertTrue(listener.view.isQuorate());
                    second.close();
                    await(
                            "alone",
                            () -> listener.nodes().equals(List.of(1))
                                    && !group.view().isQuorate());
                }
            }
        }
    }

    @Test
    void shouldNotWaitForASlowListener() throws InterruptedException {
        final GatunEngine engine = start(builder(1));
        final CountDownLatch isBusy = new CountDownLatch(1);
        final CountDownLatch mayContinue = new CountDownLatch(1);
        final RecordingGroupListener listener = new RecordingGroupListener();
        try (Gatun slow = engine.connect();
                Gatun quick = engine.connect();
                Gatun keys = engine.connect()) {
            final List<Integer> lengths = Collections.synchronizedList(new ArrayList<>());
            slow.join("slow", (from, message) -> {
                        lengths.add(message.remaining());
                        isBusy.countDown();
                        try {
                            mayContinue.await();
                        } catch (final InterruptedException e) {
                            throw new AssertionError(e);
                        }
                    })
                    .send(new byte[1]);
            isBusy.await();
            final Group group = quick.join("quick", listener);
            final Group sender = keys.join("other", listener);
            // A process can join a group only once, so the slow listener has a group to itself.
            assertEquals(
                    CsError.EXIST,
                    assertThrows(GatunException.class, () -> keys.join("slow", listener))
                            .error());
            sender.send("x");
            group.send("y");
            await("both messages", () -> listener.messages.size() == 2);
            keys.keys().set("test.key", "1");
            mayContinue.countDown();
            await("delivery to the slow listener", () -> lengths.size() == 1);
        }
    }

    @Test
    void shouldReleaseThreadsAndDescriptorsOnClose() throws IOException {
        int before = 0;
        for (int round = 0; round < 50; round++) {
            try (GatunEngine engine = GatunEngine.builder()
                            .node(1, "127.0.0.1")
                            .port(port)
                            .set("totem.token", "1000")
                            .start();
                    Gatun gatun = engine.connect();
                    Group group = gatun.join("g", new RecordingGroupListener())) {
                group.send("hello");
            }
            await("the engine threads exit", () -> threads().isEmpty());
            if (round == 5) {
                before = descriptors();
            }
        }
        assertTrue(descriptors() <= before, "descriptors: before=" + before + ", now=" + descriptors());
    }

    /** Each request opens a connection, and most are closed long before the next garbage collection. */
    @Test
    void shouldFreeMemoryOfClosedConnections() throws IOException {
        try (GatunEngine engine = start(builder(1))) {
            final CfgRequests requests = new CfgRequests(engine);
            requests.call(Cfg::localNodeId);
            final long before = memoryKb();
            for (int i = 0; i < 1000; i++) {
                requests.call(Cfg::localNodeId);
            }
            assertTrue(memoryKb() - before < 1_000_000, () -> "kB: before=" + before);
        }
    }

    /** Returns the size of this process's data segments (VmData) in KiB. */
    private static long memoryKb() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("VmData:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private static int descriptors() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            return (int) files.count();
        }
    }

    @Test
    void shouldServeLocalClientsOnlyWhenEnabled() throws CsException {
        final String suffix = "-embedded-" + port;
        final IpcEndpoint sockets = IpcEndpoint.standard().withNames("", suffix);
        final GatunEngine closed = start(builder(1).set("gatun.ipc_name_suffix", suffix));
        closed.connect().close();
        assertEquals(
                CsError.LIBRARY,
                assertThrows(CsException.class, () -> Cfg.open(sockets, (kind, error) -> {}))
                        .error());
        final GatunEngineBuilder open =
                builder(2).set("gatun.ipc_name_suffix", suffix).serveLocalClients();
        final GatunEngine engine = start(open);
        engine.connect().close();
        try (Gatun gatun = Gatun.builder().endpoint(sockets).connect()) {
            assertEquals(2, gatun.join("g", new RecordingGroupListener()).self().nodeId());
        }
        assertEquals(
                CsError.INIT,
                assertThrows(
                                GatunException.class,
                                () -> builder(3)
                                        .set("gatun.ipc_name_suffix", suffix)
                                        .serveLocalClients()
                                        .start())
                        .error());
    }

    @Test
    void shouldRejectInvalidBuilderOptions() {
        assertFailsWith(
                "start engine: neither node(…) nor configuration(…)",
                () -> GatunEngine.builder().start());
        assertEquals(
                CsError.INVALID_PARAM,
                assertThrows(GatunException.class, () -> builder(4).start()).error());
        assertThrows(IllegalArgumentException.class, () -> builder(1).set("totem.token", "1\n}"));
        assertThrows(IllegalArgumentException.class, () -> builder(1).key(new byte[5]));
        assertThrows(IllegalArgumentException.class, () -> builder(1).node(4, "127.0.0.1"));
        assertThrows(IllegalArgumentException.class, () -> builder(1).node(4, "127.0.0.4:5406"));
        assertThrows(IllegalArgumentException.class, () -> builder(1).node(3, "127.0.0.4"));
        assertThrows(IllegalArgumentException.class, () -> builder(1).node(4));
        assertThrows(IllegalArgumentException.class, () -> builder(1).node(0, "127.0.0.4"));
        assertThrows(IllegalArgumentException.class, () -> builder(0));
        assertThrows(IllegalArgumentException.class, () -> builder(1).port(0));
    }

    @ParameterizedTest
    @CsvSource({
        "totem.tokne, corosync.conf has no such setting",
        "nodelist.node.name, node(…)",
        "totem.keyfile, key(…)",
        "totem.interface.mcastport, port(…)",
        "system.state_dir, stateDirectory(…)",
        "logging.debug, SLF4J",
        "system.priority, only to the daemon"
    })
    void shouldRejectSettingsThatHaveNoEffect(final String name, final String reason) {
        final String message = assertThrows(
                        IllegalArgumentException.class, () -> builder(1).set(name, "1"))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldRejectFileCombinedWithBuilderOptions(@TempDir final Path directory) throws IOException {
        final Path file = file(directory);
        final String message = assertThrows(
                        IllegalStateException.class,
                        () -> GatunEngine.builder()
                                .key(new byte[128])
                                .port(port)
                                .configuration(file)
                                .start())
                .getMessage();
        assertTrue(message.endsWith("[key, port]"), message);
    }

    @Test
    void shouldTrackVotesAcrossRestartsWithStateDirectory(@TempDir final Path directory) {
        final String tracking = "quorum.expected_votes_tracking";
        start(builder(1).set(tracking, "1")).close();
        final GatunEngineBuilder one =
                GatunEngine.builder().node(1, "127.0.0.1").port(port).set(tracking, "1");
        assertEquals(1, expectedVotes(one), "expected votes of another cluster are ignored");
        start(builder(1).set(tracking, "1").stateDirectory(directory)).close();
        assertEquals(3, expectedVotes(one.stateDirectory(directory)));
    }

    private int expectedVotes(final GatunEngineBuilder builder) {
        try (GatunEngine engine = start(builder);
                Gatun gatun = engine.connect()) {
            return gatun.quorum().votes().expected();
        }
    }

    @Test
    void shouldBeQuorateWithoutQuorumProvider(@TempDir final Path directory) throws CsException, IOException {
        final GatunEngine engine =
                start(GatunEngine.builder().configuration(file(directory)).self(7));
        engine.connect().close();
        try (Cmap statistics = Cmap.open(engine.endpoint(), CmapMap.STATS)) {
            try (Gatun gatun =
                    Gatun.builder().endpoint(engine.endpoint()).pollByCaller().connect()) {
                assertEquals(
                        new QuorumState(/* isQuorate= */ true, List.of()),
                        gatun.quorum().state());
                assertEquals(
                        CsError.NOT_EXIST,
                        assertThrows(GatunException.class, gatun.quorum()::votes)
                                .error());
                assertThrows(
                        IllegalArgumentException.class,
                        () -> gatun.quorum().watch(state -> {
                            throw new IllegalArgumentException("test");
                        }));
            }
            await(
                    "no other connection is left",
                    () -> value(statistics, "stats.ipcs.global.active").asLong() == 1);
        }
    }

    private static CmapValue value(final Cmap keys, final String key) {
        try {
            return keys.get(key);
        } catch (final CsException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes the configuration of a single node without a quorum provider. */
    private Path file(final Path directory) throws IOException {
        return Files.writeString(directory.resolve("corosync.conf"), """
            totem {
              version: 2
              secauth: off
              interface {
                linknumber: 0
                mcastport: %d
              }
            }
            nodelist {
              node {
                nodeid: 7
                ring0_addr: 127.0.0.7
              }
            }
            system {
              state_dir: %s
            }
            """.formatted(port, directory));
    }

    @Test
    void shouldTerminateOnCfgShutdown(@TempDir final Path directory) throws CsException, IOException {
        final GatunEngine engine =
                start(GatunEngine.builder().configuration(file(directory)).self(7));
        final Gatun gatun = engine.connect();
        assertTrue(Files.exists(directory.resolve("ringid_7")));
        await("the journal is saved", () -> Files.exists(directory.resolve("journal_7")));
        assertFalse(engine.terminated().toCompletableFuture().isDone());
        try (Cfg cfg = Cfg.open(engine.endpoint(), (kind, error) -> {})) {
            cfg.tryShutdown(CfgShutdown.IMMEDIATE);
        }
        engine.terminated().toCompletableFuture().join();
        assertEquals(
                CsError.BAD_HANDLE,
                assertThrows(GatunException.class, () -> gatun.keys().get("totem.version"))
                        .error());
        gatun.close();
        assertEquals(
                CsError.BAD_HANDLE,
                assertThrows(GatunException.class, engine::connect).error());
    }

    /** The sending thread is the one that would detect the engine's shutdown. */
    @Test
    void shouldFailSendInListenerAfterEngineStops() {
        final GatunEngine engine = start(builder(1));
        final CompletableFuture<CsError> error = new CompletableFuture<>();
        final Group[] group = new Group[1];
        try (Gatun gatun = engine.connect()) {
            group[0] = gatun.join("g", new GroupListener() {
                @Override
                public void onMessage(final Member from, final ByteBuffer message) {
                    engine.close();
                    error.complete(assertThrows(GatunException.class, () -> group[0].send("b"))
                            .error());
                }
            });
            group[0].send("a");
            assertEquals(CsError.LIBRARY, error.join());
        }
    }

    @Test
    void shouldFailQuorumWaitInListenerWhenEngineStops() throws InterruptedException {
        final GatunEngine engine = start(builder(1));
        final CountDownLatch isWaiting = new CountDownLatch(1);
        final CompletableFuture<CsError> error = new CompletableFuture<>();
        try (Gatun gatun = engine.connect()) {
            final Group group = gatun.join("g", (from, message) -> {
                isWaiting.countDown();
                error.complete(
                        assertThrows(GatunException.class, () -> gatun.quorum().await())
                                .error());
            });
            group.send("a");
            isWaiting.await();
            engine.close();
            assertEquals(CsError.BAD_HANDLE, error.join());
            group.awaitClosed();
        }
    }

    @Test
    void shouldKeepEffectiveValueWhenKeyHasWrongType() {
        final String effectiveKey = "runtime.config.totem.window_size";
        try (Gatun gatun = start(builder(1).set("totem.window_size", "40")).connect()) {
            gatun.keys().set("totem.window_size", "30");
            assertEquals(40, gatun.keys().get(effectiveKey).orElseThrow().asLong());
            gatun.keys().set("totem.window_size", CmapValue.ofU32(30));
            assertEquals(30, gatun.keys().get(effectiveKey).orElseThrow().asLong());
        }
    }

    @Test
    void shouldExplainFailuresInExceptionMessages() {
        try (Gatun gatun = start(builder(1)).connect()) {
            assertFailsWith(
                    "set totem.version: the key is read-only",
                    () -> gatun.keys().set("totem.version", "3"));
            assertFailsWith(
                    "set my key: a key name must have 3 to 255 characters",
                    () -> gatun.keys().set("my key", "1"));
            assertFailsWith(
                    "set my.key: the value is too long", () -> gatun.keys().set("my.key", "x".repeat(100_000)));
        }
    }

    private static void assertFailsWith(final String start, final Executable call) {
        final String message = assertThrows(GatunException.class, call).getMessage();
        assertTrue(message.startsWith(start), message);
    }

    @Test
    void shouldSupportNodeAdministration() throws CsException {
        final GatunEngine one = start(builder(1));
        final CfgRequests requests = new CfgRequests(one);
        final GatunEngine two = start(builder(2));
        try (Gatun gatun = one.connect();
                Group group = gatun.join("g", DeliveryGuarantee.SAFE, new RecordingGroupListener())) {
            await("two nodes", () -> requests.status(2).isReachable());
            assertFalse(requests.status(3).isReachable());
            assertEquals(1, requests.call(Cfg::localNodeId));
            assertEquals("127.0.0.2", requests.status(2).links().getFirst().destination());
            await("an all-Gatun ring", () -> group.deliveryGuarantee() == DeliveryGuarantee.SAFE);
            requests.reload();
            gatun.quorum().await();
            assertEquals(CsError.OK, requests.call(cfg -> cfg.killNode(2, "test")));
            assertEquals(
                    "the engine was stopped: killed by node 1: test",
                    assertThrows(CompletionException.class, two.terminated().toCompletableFuture()::join)
                            .getCause()
                            .getMessage());
            await("a ring of one", () -> gatun.quorum().state().nodeIds().equals(List.of(1)));
            final CfgRequests.Request<CsError> shutdown = cfg -> cfg.tryShutdown(CfgShutdown.REQUEST);
            try (Cfg vetoer = Cfg.open(one.endpoint(), (_, _) -> {})) {
                assertEquals(CsError.OK, vetoer.trackStart());
                final CompletableFuture<CsError> vetoed =
                        CompletableFuture.supplyAsync(() -> requests.call(shutdown), Thread::startVirtualThread);
                assertEquals(1, vetoer.dispatch(1, -1));
                assertEquals(CsError.OK, vetoer.replyToShutdown(/* isAgreed= */ false));
                assertEquals(CsError.BUSY, vetoed.join());
            }
            assertEquals(CsError.OK, requests.call(shutdown));
            one.terminated().toCompletableFuture().join();
        }
    }

    @Test
    void shouldReportTheActiveKeyUntilAllNodesHaveLoadedTheNewOne(@TempDir final Path directory)
            throws CsException, IOException {
        final String fingerprint = "stats.engine.key_fingerprint";
        final String pending = "stats.engine.crypto_change_pending";
        final GatunEngine one = start(
                GatunEngine.builder().configuration(keyed(directory, 1, "a")).self(1));
        start(GatunEngine.builder().configuration(keyed(directory, 2, "a")).self(2));
        try (Gatun gatun = one.connect();
                Cmap statistics = Cmap.open(one.endpoint(), CmapMap.STATS)) {
            gatun.quorum().await();
            await(
                    "a fingerprint",
                    () -> !value(statistics, fingerprint).asString().isEmpty());
            final String old = value(statistics, fingerprint).asString();
            // Node 1 gets a new key, returns to the old one, and gets the new one again.
            for (final String letter : List.of("b", "a", "b")) {
                keyed(directory, 1, letter);
                new CfgRequests(one).reload();
                final int expected = letter.equals("a") ? 0 : 1;
                await("pending=" + expected, () -> value(statistics, pending).asLong() == expected);
                assertEquals(old, value(statistics, fingerprint).asString());
            }
            keyed(directory, 2, "b");
            new CfgRequests(one).reload();
            await(
                    "the new key",
                    () -> !value(statistics, fingerprint).asString().equals(old));
            assertEquals(0, value(statistics, pending).asLong());
        }
    }

    /** Writes the configuration of one of two nodes, with a key that repeats a letter. */
    private Path keyed(final Path directory, final int nodeId, final String letter) throws IOException {
        final String text = """
            totem {
              version: 2
              secauth: on
              key: %s
              interface {
                linknumber: 0
                mcastport: %d
              }
            }
            nodelist {
              node {
                nodeid: 1
                ring0_addr: 127.0.0.1
              }
              node {
                nodeid: 2
                ring0_addr: 127.0.0.2
              }
            }
            quorum {
              provider: corosync_votequorum
            }
            system {
              state_dir: %s
            }
            """.formatted(letter.repeat(200), port, directory);
        // Replace the file atomically: node 2 may still be reading it for an earlier reload.
        return Files.move(
                Files.writeString(directory.resolve("new"), text),
                directory.resolve(nodeId + ".conf"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void shouldNeedAKeyOrItsRefusalOutsideLoopback() {
        final GatunEngineBuilder builder =
                GatunEngine.builder().node(1, "127.0.0.1").node(2, "192.0.2.2").self(3);
        final String message =
                assertThrows(GatunException.class, builder::start).getMessage();
        assertTrue(
                message.contains("192.0.2.2") && message.contains("key(") && message.contains("withoutEncryption()"),
                message);
        // The unknown local node keeps the engine from sending to that address.
        final String next = assertThrows(GatunException.class, builder.withoutEncryption()::start)
                .getMessage();
        assertTrue(next.contains("this node, 3, is missing"), next);
    }
}
