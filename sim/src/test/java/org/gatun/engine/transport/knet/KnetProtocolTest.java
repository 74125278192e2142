package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes 1 and 2 in virtual time, on a network without latency. Pings every 250 ms, ping timeout 500 ms. */
class KnetProtocolTest {
    @TempDir
    Path directory;

    private KnetCluster<Node> cluster = new KnetCluster<>();
    private int seed;
    private int trafficHash;

    private final class Node extends KnetCluster.Host {
        final List<byte[]> frames = new ArrayList<>();
        final List<Long> duplicateReportsNs = new ArrayList<>();
        final UdpEndpoint address;

        Node(final int id, final String totem) {
            super(cluster, id, 1472);
            address = FakeNetwork.Address.of("127.0.0." + id);
            start(new KnetProtocol(
                    KnetNode.settings(directory, id, 2, 5405, totem), SessionSettings.DEFAULT, network.ports(++seed)));
            cluster.nodes.add(this);
        }

        byte[] multicast(final int length, final int fill) {
            final byte[] frame = new byte[length];
            Arrays.fill(frame, TotemTransport.HEADER_LENGTH, length, (byte) fill);
            knet.multicast(MemorySegment.ofArray(frame), 0, length);
            knet.flush();
            return frame;
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long now) {
            frames.add(segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
        }

        @Override
        public void onDuplicate(final int nodeId, final long now) {
            assertEquals(2, nodeId);
            duplicateReportsNs.add(now);
        }
    }

    private static List<String> duplicates(final LogCapture log) {
        return log.takeIds("duplicate-node");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSendTheSameBytesForTheSameSeed(final boolean encrypted) {
        final String totem = encrypted ? KnetNode.ENCRYPTED : "";
        final int first = exchange(totem, 0);
        assertEquals(first, exchange(totem, 0));
        assertNotEquals(first, exchange(totem, 10));
    }

    private int exchange(final String totem, final int firstSeed) {
        cluster = new KnetCluster<>();
        cluster.transitNs = datagram -> {
            trafficHash = 31 * trafficHash + Arrays.hashCode(datagram.bytes());
            return 0;
        };
        seed = firstSeed;
        trafficHash = 0;
        final Node one = new Node(1, totem);
        final Node two = new Node(2, totem);
        cluster.run(10);
        final byte[] frame = one.multicast(65_000, 1);
        cluster.run(1000);
        assertEquals(1, two.frames.size());
        assertArrayEquals(frame, two.frames.getFirst());
        return trafficHash;
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverEachMessageOnceWhileSequenceNumbersWrap(final boolean encrypted) {
        final String totem = encrypted ? KnetNode.ENCRYPTED : "";
        final Node one = new Node(1, totem);
        final Node two = new Node(2, totem);
        cluster.run(10);
        for (int i = 0; i < 70_000; i++) {
            final byte[] frame = one.multicast(i % 64 == 0 ? 3000 : 100, i);
            cluster.deliver();
            assertEquals(1, two.frames.size(), "message " + i);
            assertArrayEquals(frame, two.frames.removeFirst());
        }
    }

    @Test
    void shouldPassAnExitNoticeFromAnyAddressToAnEncryptedRing() {
        final Node one = new Node(1, KnetNode.ENCRYPTED);
        final byte[] notice =
                new ExitNotice(new byte[ExitNotice.SECRET_LENGTH]).text().getBytes(StandardCharsets.US_ASCII);
        for (final int length : new int[] {notice.length, notice.length - 1}) {
            one.knet.onDatagram(
                    MemorySegment.ofArray(notice), 0, length, FakeNetwork.Address.of("127.0.0.9"), cluster.nowNs());
        }
        assertEquals(1, one.frames.size());
        assertArrayEquals(notice, one.frames.getFirst());
        assertEquals(1, one.knet.rxDropped());
    }

    @Test
    void shouldResumeAfterBackPressureUnlessTheRestIsDiscarded() {
        final Node one = new Node(1, "");
        final Node two = new Node(2, "");
        cluster.run(10);
        one.network.backPressured = true;
        one.multicast(100, 1);
        one.knet.discardPendingSends();
        final byte[] frame = one.multicast(100, 2);
        cluster.run(10);
        assertTrue(one.knet.isBackPressured());
        one.network.backPressured = false;
        cluster.run(2);
        assertFalse(one.knet.isBackPressured());
        assertEquals(1, two.frames.size());
        assertArrayEquals(frame, two.frames.getFirst());
    }

    /** Each letter is a multicast (M) or a token (T).  */
    @ParameterizedTest
    @ValueSource(strings = {"MMM", "MTT", "MTMT", "TTMMT"})
    void shouldSendEveryFrameUnchangedWhenItsBufferIsReusedUnderBackPressure(final String kinds) {
        final Node one = new Node(1, "");
        final Node two = new Node(2, "");
        final MemorySegment buffer = MemorySegment.ofArray(new byte[KnetFrame.MESSAGE_MAX]);
        final List<String> expected = new ArrayList<>();
        cluster.run(10);
        for (final int baseLength : new int[] {100, 60_000, 100}) {
            one.network.backPressured = true;
            for (int i = 0; i < kinds.length(); i++) {
                buffer.asSlice(TotemTransport.HEADER_LENGTH).fill((byte) expected.size());
                expected.add(baseLength + i + " bytes of " + expected.size());
                if (kinds.charAt(i) == 'M') {
                    one.knet.multicast(buffer, 0, baseLength + i);
                } else {
                    one.knet.sendToken(2, buffer, 0, baseLength + i);
                }
                one.knet.flush();
            }
            one.network.backPressured = false;
            cluster.run(2);
            assertEquals(
                    expected,
                    two.frames.stream()
                            .map(frame -> frame.length + " bytes of " + frame[frame.length - 1])
                            .toList());
        }
    }

    @Test
    void shouldKeepTwoTokensOfOneFlushApart() {
        final Node one = new Node(1, "");
        final Node two = new Node(2, "");
        cluster.run(10);
        for (int i = 0; i < 2; i++) {
            final byte[] token = new byte[100];
            token[99] = (byte) (i + 1);
            one.knet.sendToken(2, MemorySegment.ofArray(token), 0, token.length);
            one.knet.multicast(MemorySegment.ofArray(new byte[100]), 0, 100);
        }
        one.knet.flush();
        cluster.run(1);
        assertEquals(
                List.of(1, 0, 2, 0),
                two.frames.stream().map(frame -> (int) frame[99]).toList());
    }

    @Test
    void shouldRediscoverTheMtuWhenTheHostRefusesADatagram() {
        final Node one = new Node(1, "");
        new Node(2, "");
        cluster.run(10);
        one.network.datagramMax = 1000;
        one.multicast(1400, 1);
        cluster.run(10);
        assertEquals(1, one.knet.txDropped());
        assertEquals(1000 - KnetFrame.PING_LENGTH, one.knet.knetLinks().statistic(new KnetLink(2, 0), "mtu"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"passive", "rr"})
    void shouldSendOnAllLinksOnlyWhileEnabled(final String mode) {
        final String totem = "link_mode: " + mode + "\ninterface {\nlinknumber: 1\nmcastport: 5405\n}";
        final Node one = new Node(1, totem);
        final Node two = new Node(2, totem);
        cluster.run(2000);
        for (final boolean all : new boolean[] {true, false}) {
            if (all) {
                one.knet.useAllLinks();
            } else {
                one.knet.useLinkPolicy();
            }
            one.multicast(100, 1);
            assertEquals(
                    all ? 2 : 1,
                    one.network.sent.stream().map(Datagram::link).distinct().count());
            cluster.run(1);
        }
        assertEquals(2, two.frames.size());
    }

    @Test
    void shouldDeliverWhatArrivedWhileThisNodeWasPaused() {
        final Node one = new Node(1, "");
        final Node two = new Node(2, "");
        cluster.run(15_000);
        two.multicast(100, 1);
        cluster.pause(5000);
        one.knet.doWork(cluster.nowNs());
        cluster.deliver();
        assertEquals(1, one.frames.size());
    }

    /** The network switches from the original to the clone, whose sequence numbers the original has already used. */
    @Test
    void shouldNotDropMessagesOfClonedNodeAsDuplicates() {
        final Node one = new Node(1, "");
        final Node original = new Node(2, "");
        final Node clone = new Node(2, "");
        cluster.run(1000);
        clone.multicast(100, 0);
        original.multicast(100, 0);
        cluster.run(1000);
        for (int i = 0; i < 100; i++) {
            original.multicast(100, 1);
        }
        cluster.run(1000);
        one.frames.clear();
        final byte[] frame = clone.multicast(100, 2);
        cluster.run(1);
        assertEquals(1, one.frames.size());
        assertArrayEquals(frame, one.frames.getFirst());
    }

    @Test
    void shouldLogADuplicateOncePerMinuteOnBothEnds() {
        new Node(1, "");
        new Node(2, "");
        final Node clone = new Node(2, "");
        cluster.receives = (node, datagram) -> node != clone;
        try (LogCapture log = new LogCapture("KNET")) {
            cluster.run(59_000);
            assertEquals(
                    List.of("duplicate-node node=2 address=127.0.0.2 link=0", "duplicate-node peer=1 link=0"),
                    duplicates(log).stream().sorted().toList());
        }
    }

    @Test
    void shouldReportADuplicateToTheRingForAsLongAsItRuns() {
        final Node one = new Node(1, "");
        new Node(2, "");
        final Node clone = new Node(2, "");
        cluster.receives = (node, datagram) -> node != clone;
        for (int period = 0; period < 10; period++) {
            cluster.run(period == 0 ? 4000 : 2000);
            assertFalse(one.duplicateReportsNs.isEmpty(), "period " + period);
            one.duplicateReportsNs.clear();
        }
        cluster.nodes.remove(clone);
        cluster.run(1000);
        one.duplicateReportsNs.clear();
        cluster.run(10_000);
        assertEquals(List.of(), one.duplicateReportsNs);
    }

    @Test
    void shouldNotTakeReorderedLibknetPingsForADuplicate() {
        final Node one = new Node(1, "");
        try (LogCapture log = new LogCapture("KNET")) {
            for (int second = 0; second < 10; second++) {
                libknetPing(one, 1000 + second);
                libknetPing(one, 990 + second);
                cluster.run(1000);
            }
            assertEquals(List.of(), duplicates(log));
        }
    }

    @Test
    void shouldLogADuplicateLibknetNodeByItsClock() {
        final Node one = new Node(1, "");
        try (LogCapture log = new LogCapture("KNET")) {
            for (int second = 0; second < 20; second++) {
                libknetPing(one, 1000 + second);
                if (second >= 10) {
                    libknetPing(one, 20 + second);
                }
                assertEquals(second == 12 ? 1 : 0, duplicates(log).size(), "second " + second);
                cluster.run(1000);
            }
        }
    }

    @Test
    void shouldNotReportANodeThatSwitchesBetweenLibknetAndGatun() {
        final Node one = new Node(1, "");
        try (LogCapture log = new LogCapture("KNET")) {
            for (int start = 0; start < 6; start++) {
                final Node two = new Node(2, "");
                cluster.run(1500);
                cluster.nodes.remove(two);
                libknetPing(one, 1000 + 2 * start);
                cluster.run(500);
            }
            assertEquals(List.of(), duplicates(log));
            assertEquals(List.of(), one.duplicateReportsNs);
        }
    }

    private void libknetPing(final Node to, final long clockSeconds) {
        final byte[] ping = new byte[KnetFrame.PING_LENGTH];
        KnetFrame.putHeader(ping, KnetFrame.PING, 2);
        ByteBuffer.wrap(ping)
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(KnetFrame.TIME)
                .putLong(clockSeconds)
                .putLong(999_999_999 - clockSeconds);
        to.knet.onDatagram(
                MemorySegment.ofArray(ping), 0, ping.length, FakeNetwork.Address.of("127.0.0.2"), cluster.nowNs());
    }

    /** The copies are of pings from before and after a restart, and of a message that has been delivered. */
    @Test
    void shouldIgnoreLateCopiesOfOldDatagrams() {
        final Node one = new Node(1, "");
        final List<Datagram> recorded = new ArrayList<>();
        cluster.receives = (node, datagram) -> node != one || recorded.add(datagram);
        final Node first = new Node(2, "");
        cluster.run(5000);
        cluster.nodes.remove(first);
        final Node two = new Node(2, "");
        cluster.run(5000);
        two.multicast(100, 0);
        cluster.run(1000);
        cluster.receives = (node, datagram) -> true;
        final Random random = new Random(1);
        try (LogCapture log = new LogCapture("KNET")) {
            for (int i = 0; i < 600; i++) {
                cluster.deliver(recorded.get(random.nextInt(recorded.size())));
                cluster.run(50);
            }
            assertEquals(List.of(), one.duplicateReportsNs);
            assertEquals(
                    List.of(),
                    duplicates(log).stream()
                            .filter(line -> line.contains("node=2"))
                            .toList());
        }
        assertEquals(1, one.frames.size());
    }

    @ParameterizedTest
    @CsvSource({"true, 750, true", "false, 750, true", "true, 1500, false", "false, 1500, false"})
    void shouldRestoreTheOnlyLinkWithinOnePingIntervalOfAShortOutage(
            final boolean bothDirections, final int outageMs, final boolean restored) {
        final Node one = new Node(1, "");
        final Node two = new Node(2, "");
        cluster.run(1000);
        // Until its first message, a node's pings announce that it has just started.
        one.multicast(100, 0);
        two.multicast(100, 0);
        cluster.run(14_010);
        cluster.receives = (node, datagram) -> node == one && !bothDirections;
        cluster.run(outageMs);
        assertFalse(one.knet.knetLinks().isReachable(2) || two.knet.knetLinks().isReachable(1));
        cluster.receives = (node, datagram) -> true;
        cluster.run(251);
        assertEquals(restored, one.knet.knetLinks().isReachable(2));
        assertEquals(restored, two.knet.knetLinks().isReachable(1));
    }

    @Test
    void shouldNotReportRepeatedRestartsAsDuplicateNode() {
        new Node(1, "");
        try (LogCapture log = new LogCapture("KNET")) {
            for (int start = 0; start < 10; start++) {
                final Node two = new Node(2, "");
                cluster.run(1500);
                cluster.nodes.remove(two);
            }
            assertEquals(List.of(), duplicates(log));
        }
    }

    @Test
    void shouldNotBringALinkUpByPongsForAnotherProcess() {
        new Node(1, "");
        new Node(2, "");
        cluster.run(100);
        final Node clone = new Node(2, "");
        clone.knet.doWork(cluster.nowNs());
        final long cloneInstance =
                KnetFrame.instance(clone.network.sent.element().bytes());
        cluster.receives = (node, datagram) -> KnetFrame.instance(datagram.bytes()) != cloneInstance;
        cluster.run(5000);
        assertFalse(clone.knet.knetLinks().isReachable(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aes256", "none"})
    void shouldLogCryptoMismatchOnBothNodes(final String cipher) {
        new Node(1, "");
        new Node(2, KnetNode.ENCRYPTED.replace("aes256", cipher));
        try (LogCapture log = new LogCapture("KNET")) {
            cluster.run(9_000);
            assertEquals(
                    List.of(
                            "ERROR Crypto mismatch: encryption is disabled here, but appears to be enabled on node 2",
                            "ERROR Crypto mismatch: encryption is enabled here, but appears to be disabled on node 1"),
                    log.take().stream()
                            .filter(line -> line.startsWith("ERROR"))
                            .map(line -> line.substring(0, line.indexOf('.')))
                            .sorted()
                            .toList());
        }
    }

    /** CVE-2026-15812: libknet trusted the link id of a ping, whatever its range and the packet's source address. */
    @Test
    void shouldAnswerPingOnlyForTheLinkOfItsSourceAddress() {
        final Node one = new Node(1, "");
        cluster.run(100);
        final byte[] ping = new byte[KnetFrame.PING_LENGTH];
        KnetFrame.putHeader(ping, KnetFrame.PING, 2);
        final List<String> answered = new ArrayList<>();
        for (int link = 0; link < 256; link++) {
            for (final String source : List.of("127.0.0.2", "127.0.0.9")) {
                ping[KnetFrame.LINK] = (byte) link;
                one.knet.onDatagram(
                        MemorySegment.ofArray(ping), 0, ping.length, FakeNetwork.Address.of(source), cluster.nowNs());
                if (one.network.sent.poll() != null) {
                    answered.add(source + " link " + link);
                }
            }
        }
        assertEquals(List.of("127.0.0.2 link 0"), answered);
        assertEquals(511, one.knet.rxDropped());
    }

    /** CVE-2026-15813: libknet copied a fragment to an offset that it computed from unchecked header fields. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1400, 65_000})
    void shouldDeliverNothingForAnySingleFragment(final int payload) {
        final Node one = new Node(1, "");
        final Node two = new Node(2, "");
        cluster.run(2000);
        final byte[] frame = new byte[KnetFrame.PAYLOAD + payload];
        KnetFrame.putHeader(frame, KnetFrame.DATA, 2);
        int sequence = 1;
        for (final int count : new int[] {2, 47, 254, 255}) {
            for (int index = 0; index < 256; index++) {
                KnetFrame.putShort(frame, KnetFrame.SEQUENCE, ++sequence);
                frame[KnetFrame.FRAGMENTS] = (byte) count;
                frame[KnetFrame.FRAGMENT] = (byte) index;
                one.knet.onDatagram(MemorySegment.ofArray(frame), 0, frame.length, two.address, cluster.nowNs());
            }
        }
        assertEquals(0, one.frames.size());
        final byte[] genuine = two.multicast(5000, 7);
        cluster.run(10);
        assertArrayEquals(genuine, one.frames.getFirst());
    }
}
