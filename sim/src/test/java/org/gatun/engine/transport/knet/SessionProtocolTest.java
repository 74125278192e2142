package org.gatun.engine.transport.knet;

import static org.gatun.engine.transport.knet.KnetCluster.MS;
import static org.gatun.engine.transport.knet.KnetCluster.hostOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.gatun.engine.LogCapture;
import org.gatun.engine.NativeBytes;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.crypto.ReplayWindow;
import org.gatun.engine.transport.knet.crypto.SenderKeys;
import org.gatun.engine.transport.knet.crypto.SessionKey;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.knet.session.PeerSession;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Up to three nodes in virtual time, and an attacker that records every datagram. The token timeout is 1,650 ms. */
final class SessionProtocolTest {
    private static final int MARK = 20;
    private static final int MTU = 1472;
    private static final SessionSettings FAST_REKEY = new SessionSettings(SessionSettings.Mode.AUTO, 1);
    private static final SessionSettings REQUIRED = new SessionSettings(SessionSettings.Mode.REQUIRED, 300);
    private static final String TWO_ACTIVE_LINKS = "\nlink_mode: active\ninterface {\nlinknumber: 1\n}";

    @TempDir
    Path directory;

    private final KnetCluster<Node> cluster = new KnetCluster<>();
    private final List<Node> nodes = cluster.nodes;
    private final List<Datagram> recorded = new ArrayList<>();
    private String totem = KnetNode.ENCRYPTED;
    private int port = 5405;
    private int seed;
    private int marks;

    SessionProtocolTest() {
        cluster.transitNs = datagram -> {
            recorded.add(datagram);
            return 0;
        };
    }

    @Test
    void shouldEncryptAMulticastOnceForAllSessionPeers() {
        final Node one = startAll();
        recorded.clear();
        final long sealed = one.statistic("tx_crypt_packets");
        assertDelivers(one);
        assertEquals(sealed + 1, one.statistic("tx_crypt_packets"));
        assertEquals(2, recorded.size());
        assertTrue(recorded.stream().allMatch(SessionProtocolTest::isSessionDatagram));
    }

    @ParameterizedTest
    @CsvSource({"none, md5", "none, sha1", "none, sha512", "aes128, md5", "aes128, sha1", "aes256, sha256"})
    void shouldFitBothFormatsIntoThePathMtu(final String cipher, final String hash) {
        totem = totem.replace("aes256", cipher).replace("sha256", hash);
        final Node one = new Node(1, SessionSettings.DEFAULT);
        final Node two = new Node(2, SessionSettings.DEFAULT);
        final Node legacy = new Node(3, SessionSettings.OFF);
        cluster.run(100);
        assertTrue(one.hasSession(2));
        assertFalse(one.hasSession(3));
        assertTrue(one.knet.maxUnfragmentedLength() > 1300);
        one.network.backPressured = true;
        final List<Integer> sent = List.of(one.multicast(60_000), one.multicast(100));
        one.network.backPressured = false;
        cluster.run(5);
        assertEquals(sent, two.received);
        assertEquals(sent, legacy.received);
        assertEquals(0, one.knet.txDropped());
    }

    @Test
    void shouldNeitherDeliverNorComputeAnythingForReplays() {
        final Node one = startAll();
        for (int i = 0; i < 3; i++) {
            nodes.forEach(this::assertDelivers);
            cluster.run(4000);
            nodes.removeLast().knet.close();
            new Node(3, i == 1 ? SessionSettings.OFF : SessionSettings.DEFAULT);
            cluster.run(2000);
        }
        nodes.forEach(Node::clear);
        final List<Datagram> old = List.copyOf(recorded);
        for (final Datagram datagram : old) {
            // Each node gets each datagram, whatever its destination was.
            nodes.forEach(node -> node.receive(datagram));
            cluster.run(10);
            assertTrue(one.hasSession(3));
        }
        for (final Node node : nodes) {
            assertEquals(List.of(), node.received);
            assertEquals(0, node.tasks);
            assertEquals(0, node.duplicateReports);
        }
        nodes.forEach(this::assertDelivers);
    }

    @Test
    void shouldRejectMessagesFromBeforeTheReceiverStarted() {
        final Node one = startAll();
        assertDelivers(one);
        final Datagram message = recorded.getLast();
        nodes.removeLast();
        final Node restarted = new Node(3, SessionSettings.DEFAULT);
        cluster.run(200);
        assertTrue(restarted.reaches(1));
        restarted.receive(message);
        assertEquals(List.of(), restarted.received);
    }

    @Test
    void shouldRejectAWithheldMessageAfterATokenTimeout() {
        final Node one = startAll();
        one.multicast(100);
        final Datagram withheld = one.network.sent.remove();
        assertDelivers(one);
        cluster.run(1700);
        nodes.get(1).clear();
        nodes.get(1).receive(withheld);
        assertEquals(List.of(), nodes.get(1).received);
    }

    @Test
    void shouldAcceptTheOriginalAfterModifiedAndMisaddressedCopies() {
        final Node one = startAll();
        final Node two = nodes.get(1);
        final int mark = one.multicast(100);
        final Datagram original = one.network.sent.element();
        for (int bit = 0; bit < original.bytes().length * Byte.SIZE; bit++) {
            final byte[] bytes = original.bytes().clone();
            bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            two.receive(new Datagram(0, original.from(), original.to(), bytes));
        }
        two.receive(new Datagram(0, FakeNetwork.Address.of("127.0.0.99"), original.to(), original.bytes()));
        assertEquals(List.of(), two.received);
        cluster.deliver();
        assertEquals(List.of(mark), two.received);
    }

    @Test
    void shouldAcceptAPingOnASlowLinkAfterMoreDataThanTheWindowHolds() {
        totem += TWO_ACTIVE_LINKS;
        final Node one = startAll();
        final Node two = nodes.get(1);
        final List<Datagram> delayed = new ArrayList<>();
        cluster.receives = (node, datagram) -> !(node == two && datagram.link() == 1 && delayed.add(datagram));
        cluster.run(450);
        cluster.receives = (node, datagram) -> true;
        two.clear();
        final int messages = ReplayWindow.SIZE + 100;
        IntStream.range(0, messages).forEach(i -> one.multicast(100));
        cluster.deliver();
        assertEquals(messages, two.received.size());
        final long duplicates = two.statistic("session_duplicates");
        assertTrue(duplicates >= messages);
        delayed.forEach(two::receive);
        assertFalse(two.network.sent.isEmpty());
        assertEquals(duplicates, two.statistic("session_duplicates"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackAndUpgradeWithoutWaitingForATimeout(final boolean orderly) {
        final Node one = startAll();
        for (final SessionSettings settings : List.of(SessionSettings.OFF, SessionSettings.DEFAULT)) {
            if (orderly) {
                nodes.getLast().knet.close();
                cluster.deliver();
            }
            nodes.removeLast();
            new Node(3, settings);
            cluster.run(100);
            assertEquals(settings == SessionSettings.DEFAULT, one.hasSession(3));
            nodes.forEach(this::assertDelivers);
        }
    }

    @Test
    void shouldSendNothingThatLibknetCannotOpenToAPeerThatHasStopped() {
        final Node one = startAll();
        nodes.getLast().knet.close();
        cluster.deliver();
        nodes.removeLast();
        recorded.clear();
        assertDelivers(one);
        cluster.run(10_000);
        assertEquals(
                Set.of(KnetFrame.PING),
                legacyTypes(recorded.stream().filter(d -> hostOf(d.to()) == 3).toList()));
    }

    /** The attacker has recorded the node while it ran libknet, and now drops all its session datagrams. */
    @Test
    void shouldNotDowngradeWhenDatagramsAreDroppedAndReplayed() {
        final Node one = new Node(1, SessionSettings.DEFAULT);
        final Node legacy = new Node(2, SessionSettings.OFF);
        cluster.run(2000);
        assertDelivers(legacy);
        // The last pongs are withheld, so they are both recent and unseen.
        cluster.receives = (node, datagram) -> node != one;
        cluster.run(450);
        final List<Datagram> old = List.copyOf(recorded);
        nodes.removeLast();
        new Node(2, SessionSettings.DEFAULT);
        cluster.receives = (node, datagram) -> true;
        cluster.run(10);
        assertTrue(one.hasSession(2));

        cluster.receives = (node, datagram) -> !isSessionDatagram(datagram);
        recorded.clear();
        one.clear();
        for (int i = 0; i < 100; i++) {
            old.forEach(one::receive);
            one.multicast(100);
            cluster.run(200);
            assertTrue(one.hasSession(2) || !one.reaches(2));
        }
        assertEquals(List.of(), one.received);
        assertFalse(legacyTypes(recorded).contains(KnetFrame.DATA));
    }

    @Test
    void shouldRefuseALegacyPeerIfSessionsAreRequired() {
        try (LogCapture log = new LogCapture("KNET")) {
            final Node one = new Node(1, REQUIRED);
            new Node(2, SessionSettings.DEFAULT);
            final Node legacy = new Node(3, SessionSettings.OFF);
            cluster.run(10_000);
            assertTrue(one.reaches(2));
            assertFalse(one.reaches(3) || legacy.reaches(1));
            assertEquals(List.of("legacy-peer-refused node=3"), log.takeIds("legacy-peer-refused"));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 5405", "false, 5406"})
    void shouldAcceptARenamedOrTranslatedPeer(final boolean renamed, final int otherPort) {
        try (LogCapture log = new LogCapture("KNET")) {
            new Node(1, FAST_REKEY);
            totem += renamed ? "\ncluster_name: other" : "";
            port = otherPort;
            new Node(2, FAST_REKEY);
            cluster.run(5000);
            nodes.forEach(this::assertDelivers);
            assertEquals(renamed ? 2 : 0, log.takeIds("cluster-name-differs").size());
        }
    }

    /** The test network ignores ports, so it relays between the two clusters. */
    @Test
    void shouldRefuseAnotherClusterAtALimitedRate() {
        try (LogCapture log = new LogCapture("KNET")) {
            final Node one = new Node(1, SessionSettings.DEFAULT);
            totem += "\ncluster_name: other";
            port++;
            final Node two = new Node(2, SessionSettings.DEFAULT);
            cluster.run(9000);
            assertFalse(one.reaches(2) || two.reaches(1));
            assertEquals(2, log.takeIds("handshake-failed").size());
            assertTrue(one.tasks <= 20, "tasks: " + one.tasks);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldRekeyWithoutLosingAMessageAndEraseOldKeys(final int lossSeed) {
        final Node one = new Node(1, FAST_REKEY);
        new Node(2, FAST_REKEY);
        cluster.run(100);
        // A third of the handshake frames and key statuses are lost.
        final Random random = new Random(lossSeed);
        cluster.receives = (node, datagram) -> datagram.bytes().length > 400
                || datagram.bytes().length == KnetFrame.PING_LENGTH + SessionDatagram.OVERHEAD
                || random.nextInt(3) != 0;
        for (int i = 0; i < 3000; i++) {
            nodes.forEach(this::assertDelivers);
            cluster.run(10);
            assertTrue(one.ciphers.size() <= 1 + PeerSession.KEYS_MAX, "ciphers: " + one.ciphers.size());
        }
        // A rekey takes three round trips, of which each succeeds with a probability of 4/9. The timeout doubles from
        // 50 ms, so each waits for 225 ms on average, and together they take less than two ping intervals.
        final long minRekeys = 30_000 / (1000L * FAST_REKEY.rekeyIntervalS() + 2L * pingIntervalMs());
        assertTrue(one.statistic("session_rekeys") >= minRekeys, "rekeys: " + one.statistic("session_rekeys"));
        one.knet.close();
        assertEquals(Set.of(), one.ciphers);
    }

    @Test
    void shouldClearSessionCountersWithKnetStatistics() {
        final Node one = new Node(1, FAST_REKEY);
        new Node(2, FAST_REKEY);
        cluster.run(3000);
        final List<String> names = List.of("session_handshakes", "session_rekeys");
        names.forEach(name -> assertNotEquals(0, one.statistic(name), name));
        one.knet.knetLinks().clear();
        names.forEach(name -> assertEquals(0, one.statistic(name), name));
    }

    @Test
    void shouldKeepTheKeyAndWarnWhileAPeerCannotFetchTheNextOne() {
        try (LogCapture log = new LogCapture("KNET")) {
            final Node one = new Node(1, FAST_REKEY);
            new Node(2, SessionSettings.DEFAULT);
            cluster.run(100);
            cluster.receives = (node, datagram) -> isSessionDatagram(datagram);
            cluster.run(30_000);
            assertDelivers(one);
            assertEquals(0, one.statistic("session_rekeys"));
            assertEquals(List.of("rekey-delayed node=2"), log.takeIds("rekey-delayed"));
            cluster.receives = (node, datagram) -> true;
            // The backoff has reached the ping interval, and jitter adds up to a quarter.
            cluster.run(pingIntervalMs() * 5 / 4);
            assertNotEquals(0, one.statistic("session_rekeys"));
        }
    }

    @Test
    void shouldEraseTheKeyOfACrashedPeer() {
        final Node one = startAll();
        assertEquals(3, one.ciphers.size());
        nodes.removeLast();
        cluster.run(20_000);
        assertEquals(2, one.ciphers.size());
    }

    @Test
    void shouldEraseTheKeyOfARemovedNodeAndFetchItAgainWhenItIsAdded() {
        final Node one = startAll();
        one.knet.reconfigure(KnetNode.settings(directory, 1, 2, port, totem));
        assertEquals(2, one.ciphers.size());

        one.knet.reconfigure(settings(1));
        cluster.run(2000);
        assertTrue(one.hasSession(3));
        nodes.forEach(this::assertDelivers);
    }

    @Test
    void shouldReplaceAKeyThatHasReachedItsVolumeLimit() {
        final KnetDependencies ports = new FakeNetwork().ports(1);
        final SenderKeys keys = new SenderKeys(ports.random(), ports.handshakes());
        final byte[] bytes = new byte[SessionDatagram.HEADER_LENGTH];
        for (long sent = 0; sent < SessionKey.Outbound.BYTES_MAX; sent += 1 << 30) {
            assertFalse(keys.hasNext());
            keys.current().putHeader(bytes, 0, bytes, 1 << 30);
            keys.generateIfDue(() -> {});
        }
        assertTrue(keys.hasNext());
    }

    /** A node that neither runs nor receives for a while is what its peers see of a snapshot that is restored later. */
    @Test
    void shouldReplaceTheKeyAtOnceAfterResumingFromASnapshot() {
        startAll();
        final Node restored = nodes.removeLast();
        cluster.run(20_000);
        nodes.add(restored);
        cluster.run(200);
        assertNotEquals(0, restored.statistic("session_rekeys"));
        cluster.run(2000);
        nodes.forEach(this::assertDelivers);
    }

    /** The pings of a process that receives nothing cannot be distinguished from replays. */
    @Test
    void shouldOnlyLogAReplacedProcessThatCannotCompleteAHandshake() {
        try (LogCapture log = new LogCapture("KNET")) {
            final Node one = startAll();
            final Node original = nodes.getLast();
            cluster.receives = (node, datagram) -> node != original;
            new Node(3, SessionSettings.DEFAULT);
            cluster.run(20_000);
            assertEquals(0, one.duplicateReports);
            assertEquals(2, log.takeIds("duplicate-node").size());
        }
    }

    @Test
    void shouldNotKeepALegacyLinkUpWithWithheldPongs() {
        final Node one = new Node(1, SessionSettings.DEFAULT);
        new Node(2, SessionSettings.OFF);
        cluster.run(12_000);
        final List<Datagram> withheld = new ArrayList<>();
        cluster.receives = (node, datagram) ->
                node != one || !legacyTypes(List.of(datagram)).contains(KnetFrame.PONG) || !withheld.add(datagram);
        for (int i = 0; i < 30; i++) {
            cluster.run(700);
            one.receive(withheld.removeFirst());
        }
        assertFalse(one.reaches(2));
    }

    /** While a reload turns encryption on, anybody can obtain an encrypted pong for a forged plaintext ping. */
    @Test
    void shouldNotDowngradeByThePongToAForgedPing() {
        totem = "";
        final Node one = startAll();
        final Node two = nodes.get(1);
        final Datagram ping = recorded.getFirst();
        totem = KnetNode.ENCRYPTED;
        for (final Node node : nodes) {
            node.knet.keyRotation().load(settings(node.id).knet().crypto());
            node.knet.keyRotation().activate();
        }
        KnetFrame.putLong(ping.bytes(), KnetFrame.TIME, cluster.nowNs() + 5000 * MS);
        two.receive(ping);
        final Datagram pong = two.network.sent.remove();
        assertEquals(Set.of(KnetFrame.PONG), legacyTypes(List.of(pong)));
        nodes.forEach(node -> node.knet.keyRotation().cleanUp());
        cluster.run(5001);
        one.receive(pong);
        assertTrue(one.hasSession(2));
    }

    /** A twin with the same random numbers and the same input is an exact copy of the process. */
    @Test
    void shouldReplaceTheKeyAfterASnapshotThatThePeersHaveNotNoticed() {
        new Node(1, SessionSettings.DEFAULT);
        final Node original = new Node(2, SessionSettings.DEFAULT);
        seed--;
        final Node snapshot = new Node(2, SessionSettings.DEFAULT);
        cluster.run(100);
        nodes.remove(snapshot);
        assertDelivers(original);
        // The first fragment is lost. The restored process will reuse this message's sequence number.
        original.multicast(4000);
        original.network.sent.remove();
        IntStream.range(0, 1000).forEach(i -> assertDelivers(original));
        cluster.run(200);
        nodes.set(1, snapshot);
        final int mark = snapshot.multicast(100);
        cluster.deliver();
        assertFalse(nodes.getFirst().received.contains(mark));
        cluster.run(1700);
        assertNotEquals(0, snapshot.statistic("session_rekeys"));
        final int fragmented = snapshot.multicast(4000);
        nodes.getFirst().receive(snapshot.network.sent.remove());
        assertFalse(nodes.getFirst().received.contains(fragmented), "completed with another message's fragments");
        cluster.deliver();
        assertTrue(nodes.getFirst().received.contains(fragmented));
    }

    @Test
    void shouldReportACloneForAsLongAsBothProcessesRun() {
        final Node one = startAll();
        final Node original = nodes.getLast();
        new Node(3, SessionSettings.DEFAULT);
        cluster.run(3000);
        for (int period = 0; period < 10; period++) {
            one.clear();
            cluster.run(2000);
            assertNotEquals(0, one.duplicateReports, "period " + period);
        }
        assertTrue(one.statistic("session_rekeys") < 30);
        nodes.remove(original);
        cluster.run(2000);
        one.clear();
        cluster.run(5000);
        assertEquals(0, one.duplicateReports);
        nodes.forEach(this::assertDelivers);
    }

    @Test
    void shouldStartAndStopSessionsWhenAReloadTurnsEncryptionOnAndOff() {
        totem = "";
        final Node one = startAll();
        for (final String next : List.of(KnetNode.ENCRYPTED, "", KnetNode.ENCRYPTED)) {
            totem = next;
            for (final Node node : nodes) {
                node.knet.keyRotation().load(settings(node.id).knet().crypto());
                node.knet.reconfigure(settings(node.id));
            }
            for (final Node node : nodes) {
                node.knet.keyRotation().activate();
                cluster.run(500);
                nodes.forEach(this::assertDelivers);
            }
            nodes.forEach(node -> node.knet.keyRotation().cleanUp());
            cluster.run(2000);
            nodes.forEach(this::assertDelivers);
            assertEquals(!next.isEmpty(), one.hasSession(2));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "rekey_interval: 0, true, gatun.rekey_interval",
        "rekey_interval: 3601, true, gatun.rekey_interval",
        "rekey_interval: 5m, true, gatun.rekey_interval",
        "session_keys: required, false, totem.crypto_cipher",
        "session_keys: required/knet_implementation: libknet, true, without libknet"
    })
    void shouldRejectSettingsThatCannotWork(final String section, final boolean encrypted, final String expected) {
        totem = (encrypted ? totem : "") + "\n}\ngatun {\n" + section.replace('/', '\n');
        final String message =
                assertThrows(AssertionError.class, () -> settings(1)).getCause().getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void shouldKeepALinkUpIfDatagramsAreReadFirstAfterAPause() {
        final Node one = new Node(1, SessionSettings.DEFAULT);
        new Node(2, SessionSettings.OFF);
        cluster.run(15_000);
        nodes.remove(one);
        recorded.clear();
        cluster.run(2000);
        recorded.forEach(one::receive);
        one.knet.doWork(cluster.nowNs());
        assertTrue(one.reaches(2));
    }

    @Test
    void shouldNotReportAWrongKeyForARemovedNode() {
        final Node one = startAll();
        try (LogCapture log = new LogCapture("KNET")) {
            one.knet.reconfigure(KnetNode.settings(directory, 1, 2, port, totem));
            IntStream.range(0, 100).forEach(i -> nodes.getLast().multicast(100));
            cluster.run(100);
            assertEquals(
                    List.of(),
                    log.take().stream().filter(line -> line.contains("decrypt")).toList());
        }
    }

    private Node startAll() {
        IntStream.rangeClosed(1, 3).forEach(id -> new Node(id, SessionSettings.DEFAULT));
        cluster.run(1);
        assertTrue(nodes.getFirst().reaches(2) && nodes.getLast().reaches(2), "links must not wait for a timer");
        cluster.run(100);
        return nodes.getFirst();
    }

    private TotemSettings settings(final int id) {
        return KnetNode.settings(directory, id, 3, port, totem);
    }

    private void assertDelivers(final Node from) {
        final int mark = from.multicast(400);
        cluster.deliver();
        for (final Node node : nodes) {
            assertTrue(node == from || node.received.contains(mark), from.id + " to " + node.id);
        }
    }

    /** Returns the frame types that a holder of the shared key sees, with -1 for datagrams that it cannot open. */
    private Set<Integer> legacyTypes(final List<Datagram> datagrams) {
        try {
            final KeyRing keys = new KeyRing(
                    new JcaCryptoProvider(null), bytes -> {}, settings(1).knet().crypto(), SessionSettings.Mode.OFF);
            final Set<Integer> types = new HashSet<>();
            for (final Datagram datagram : datagrams) {
                final byte[] frame = NativeBytes.open(keys.inUse(), datagram.bytes());
                types.add(frame.length == 0 ? -1 : KnetFrame.type(frame));
            }
            return types;
        } catch (final GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isSessionDatagram(final Datagram datagram) {
        return KnetFrame.getShort(datagram.bytes(), SessionDatagram.FROM) == hostOf(datagram.from())
                && KnetFrame.getShort(datagram.bytes(), SessionDatagram.TO) <= 3;
    }

    private int pingIntervalMs() {
        return settings(1).links().getFirst().knetPingInterval();
    }

    private final class Node extends KnetCluster.Host implements CryptoProvider {
        final List<Integer> received = new ArrayList<>();
        /** The session ciphers that have not been erased. */
        final Set<Aead> ciphers = new HashSet<>();

        int tasks;
        int duplicateReports;
        private final CryptoProvider jdk = new JcaCryptoProvider(null);

        Node(final int id, final SessionSettings sessions) {
            super(cluster, id, MTU);
            network.handshakes = work -> {
                tasks++;
                work.get().run();
            };
            start(new KnetProtocol(settings(id), sessions, network.ports(++seed, this)));
            nodes.add(this);
        }

        int multicast(final int length) {
            final MemorySegment message = MemorySegment.ofArray(new byte[length]);
            message.set(ValueLayout.JAVA_INT_UNALIGNED, MARK, ++marks);
            knet.multicast(message, 0, length);
            knet.flush();
            return marks;
        }

        void clear() {
            received.clear();
            tasks = 0;
            duplicateReports = 0;
        }

        boolean reaches(final int nodeId) {
            return knet.knetLinks().isReachable(nodeId);
        }

        boolean hasSession(final int nodeId) {
            return knet.knetLinks().hasSession(nodeId);
        }

        long statistic(final String name) {
            return knet.knetLinks().statistic(name);
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long now) {
            received.add(segment.get(ValueLayout.JAVA_INT_UNALIGNED, offset + MARK));
        }

        @Override
        public void onDuplicate(final int nodeId, final long now) {
            duplicateReports++;
        }

        @Override
        public BlockCipher cipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            return jdk.cipher(direction, key);
        }

        @Override
        public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
            return jdk.hash(name, key);
        }

        @Override
        public Aead aead(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            final Aead delegate = jdk.aead(direction, key);
            final Aead tracked = new Aead() {
                @Override
                public void seal(final SegmentView bytes, final long nonce, final long offset, final int length) {
                    assertTrue(ciphers.contains(this));
                    delegate.seal(bytes, nonce, offset, length);
                }

                @Override
                public boolean open(
                        final SegmentView from,
                        final long nonce,
                        final long offset,
                        final int length,
                        final SegmentView to,
                        final long toOffset) {
                    assertTrue(ciphers.contains(this));
                    return delegate.open(from, nonce, offset, length, to, toOffset);
                }

                @Override
                public void erase() {
                    ciphers.remove(this);
                }
            };
            ciphers.add(tracked);
            return tracked;
        }
    }
}
