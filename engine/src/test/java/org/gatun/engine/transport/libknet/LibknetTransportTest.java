package org.gatun.engine.transport.libknet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges frames between several libknet transports in one process. */
@Tag("interop")
@Timeout(120)
class LibknetTransportTest {
    private static final int PORT = 24_405;
    private static final int WARM_UP = 20_000;
    private static final long QUIET_NS = 200_000_000L;
    private static final TransportListener IGNORING = new TransportListener() {
        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {}

        @Override
        public void onInterfaceChange(final boolean up, final long nowNs) {}
    };
    private static final String ENCRYPTED = KnetNode.ENCRYPTED;
    private static final String ENCRYPTED_NEW =
            "crypto_model: openssl\ncrypto_cipher: aes128\ncrypto_hash: sha1\n" + KnetNode.KEY;

    @TempDir
    Path directory;

    private final List<KnetNode> nodes = new ArrayList<>();

    @AfterEach
    void tearDown() {
        nodes.forEach(KnetNode::close);
    }

    private KnetNode node(final int id, final int count, final String totem) {
        final KnetNode node = new KnetNode(settings(id, count, totem));
        nodes.add(node);
        return node;
    }

    private TotemSettings settings(final int id, final int count, final String totem) {
        return KnetNode.settings(directory, id, count, PORT, totem);
    }

    private KnetNode[] all() {
        return nodes.toArray(new KnetNode[0]);
    }

    private void awaitReachable() {
        KnetNode.await(
                () -> nodes.stream()
                        .allMatch(node -> node.transport.knetLinks().all().size() == nodes.size()
                                && node.transport.knetLinks().all().stream()
                                        .allMatch(link ->
                                                node.transport.knetLinks().isReachable(link.nodeId()))),
                all());
    }

    /** Returns a frame whose Totem header has the given sender and on-wire target. */
    private static byte[] frame(final int sender, final int target, final int length) {
        final ByteBuffer frame = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        return frame.putShort((short) 0xC070)
                .put((byte) 3)
                .put((byte) 1)
                .put((byte) 2)
                .putInt(sender)
                .putInt(target)
                .array();
    }

    @Test
    void shouldDeliverMulticastsToAllAndTokensToOneInOrder() {
        final KnetNode one = node(1, 3, "");
        final KnetNode two = node(2, 3, "");
        final KnetNode three = node(3, 3, "");
        awaitReachable();
        assertEquals(List.of("up"), one.reports);
        one.transport.multicast(one.segment(frame(1, 0, 13)), 0, 13);
        one.transport.multicast(one.segment(frame(1, 0, 65_000)), 0, 65_000);
        one.transport.sendToken(2, one.segment(frame(1, 0, 73)), 0, 73);
        one.transport.sendToken(2, one.segment(frame(1, 0, 13)), 0, 13);
        one.transport.flush();
        KnetNode.await(() -> two.frames.size() == 4 && three.frames.size() == 2, all());
        assertArrayEquals(frame(1, 0, 13), two.frames.get(0));
        assertArrayEquals(frame(1, 0, 65_000), two.frames.get(1));
        assertArrayEquals(frame(1, 2, 73), two.frames.get(2));
        assertArrayEquals(frame(1, 2, 13), two.frames.get(3));
        one.work();
        assertEquals(List.of(), one.frames);
        assertEquals(2, one.transport.knetLinks().statistic(new KnetLink(1, 0), "tx_data_packets"));
        one.transport.sendToken(2, one.segment(frame(1, 0, 75)), 0, 75);
        KnetNode.await(() -> two.frames.size() == 5, all());
        assertArrayEquals(frame(1, 2, 75), two.frames.get(4));
        one.transport.multicast(one.segment(frame(1, 0, 76)), 0, 76);
        one.transport.flush();
        one.transport.sendToken(2, one.segment(frame(1, 0, 77)), 0, 77);
        one.transport.flush();
        KnetNode.await(() -> two.frames.size() == 7, all());
        assertArrayEquals(frame(1, 0, 76), two.frames.get(5));
        assertArrayEquals(frame(1, 2, 77), two.frames.get(6));
        one.transport.sendToken(2, one.segment(frame(1, 0, 73)), 0, 73);
        one.transport.flush();
        KnetNode.await(two.transport::discardPending, one, three);
        assertEquals(7, two.frames.size());
    }

    @Test
    void shouldRetryLinkThatFailedToConfigure() throws IOException {
        final KnetNode one;
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress("127.0.0.1", PORT))) {
            one = node(1, 2, "");
            KnetNode.await(() -> !one.reports.isEmpty(), one);
            assertEquals(List.of(new KnetLink(1, 0)), one.transport.knetLinks().all());
            assertFalse(taken.isClosed());
        }
        KnetNode.await(() -> one.transport.knetLinks().all().size() == 2, one);
        assertEquals(Long.MAX_VALUE, one.transport.nextDeadlineNs());
    }

    @Test
    void shouldSendMoreFramesThanOneBatchHolds() {
        final KnetNode one = node(1, 2, "knet_compression_model: zlib");
        final KnetNode two = node(2, 2, "knet_compression_model: zlib");
        awaitReachable();
        final MemorySegment frame = one.segment(frame(1, 0, 600));
        for (int i = 0; i < 600; i++) {
            one.transport.multicast(frame, 0, 600);
        }
        one.transport.flush();
        KnetNode.await(() -> two.frames.size() == 600, one, two);
        final KnetLinkStatusSource links = one.transport.knetLinks();
        final long compressed = links.statistic("tx_compressed_packets");
        assertTrue(compressed >= 600, () -> "n=" + compressed);
        links.clear();
        assertEquals(0, links.statistic("tx_compressed_packets"));
    }

    @Test
    void shouldApplyCompressionModelOnReload() {
        final KnetNode one = node(1, 2, "");
        final KnetNode two = node(2, 2, "");
        awaitReachable();
        int sent = 0;
        for (final String model : List.of("zstd", "zlib")) {
            one.transport.knetLinks().clear();
            for (int i = 0; i < 2; i++) {
                nodes.get(i).transport.reconfigure(settings(i + 1, 2, "knet_compression_model: " + model));
            }
            one.transport.multicast(one.segment(frame(1, 0, 600)), 0, 600);
            flushAndAwait(one, two, ++sent);
            assertEquals(1, one.transport.knetLinks().statistic("tx_compressed_packets"), model);
        }
    }

    @Test
    void shouldRotateKeysAfterAllNodesLoadedThem() {
        final KnetNode one = node(1, 2, ENCRYPTED);
        final KnetNode two = node(2, 2, ENCRYPTED);
        awaitReachable();
        int expected = 0;
        for (final String next : List.of(ENCRYPTED, ENCRYPTED_NEW, "", ENCRYPTED)) {
            boolean changed = false;
            for (int i = 0; i < 2; i++) {
                changed = nodes.get(i)
                                .transport
                                .keyRotation()
                                .load(settings(i + 1, 2, next).knet().crypto())
                        == KeyRotation.LoadResult.LOADED;
            }
            assertEquals(expected > 0, changed);
            if (changed) {
                one.transport.keyRotation().activate();
                sendAndAwait(one, two, ++expected);
                two.transport.keyRotation().activate();
                one.transport.keyRotation().cleanUp();
                two.transport.keyRotation().cleanUp();
            }
            sendAndAwait(one, two, ++expected);
        }
    }

    /**
     * The next node has either discarded the old key before this node activated the new one, or not loaded the new key
     * yet.
     */
    @Test
    void shouldAlternateKeysWhenTokenIsUnacknowledged() {
        final KnetNode one = node(1, 2, ENCRYPTED);
        final KnetNode two = node(2, 2, ENCRYPTED);
        awaitReachable();
        assertEquals(
                KeyRotation.LoadResult.LOADED,
                one.transport
                        .keyRotation()
                        .load(settings(1, 2, ENCRYPTED_NEW).knet().crypto()));
        sendTokenAndAwait(one, two, 1);
        one.transport.onTokenOverdue();
        one.transport.onTokenOverdue();
        sendTokenAndAwait(one, two, 2);
        one.transport.onTokenOverdue();
        assertTrue(one.transport.keyRotation().isActivated());
        one.transport.keyRotation().hold();
        assertFalse(one.transport.keyRotation().isActivated());
        sendTokenAndAwait(one, two, 3);
        assertEquals(
                KeyRotation.LoadResult.LOADED,
                two.transport
                        .keyRotation()
                        .load(settings(2, 2, ENCRYPTED_NEW).knet().crypto()));
        two.transport.keyRotation().activate();
        two.transport.keyRotation().cleanUp();
        one.transport.onTokenOverdue();
        sendTokenAndAwait(one, two, 4);
        one.transport.keyRotation().activate();
        one.transport.onTokenOverdue();
        sendTokenAndAwait(one, two, 5);
    }

    private static void sendTokenAndAwait(final KnetNode one, final KnetNode two, final int expected) {
        one.transport.sendToken(2, one.segment(frame(1, 0, 73)), 0, 73);
        flushAndAwait(one, two, expected);
    }

    private static void sendAndAwait(final KnetNode one, final KnetNode two, final int expected) {
        one.transport.multicast(one.segment(frame(1, 0, 100)), 0, 100);
        flushAndAwait(one, two, expected);
    }

    private static void flushAndAwait(final KnetNode one, final KnetNode two, final int expected) {
        one.transport.flush();
        KnetNode.await(() -> two.frames.size() == expected, one, two);
    }

    @Test
    void shouldReportAddedAndRemovedLinks() {
        final LibknetTransport transport = new LibknetTransport(settings(1, 3, ""), /* fallbackAllowed= */ true);
        transport.start(IGNORING, 0);
        assertEquals(100_000_000, transport.nextDeadlineNs());
        assertEquals(1, transport.doWork(100_000_000));
        final List<KnetLink> links = transport.knetLinks().all();
        assertEquals(List.of(new KnetLink(1, 0), new KnetLink(2, 0), new KnetLink(3, 0)), links);
        assertSame(links, transport.knetLinks().all());
        transport.reconfigure(settings(1, 2, ""));
        assertEquals(
                List.of(new KnetLink(1, 0), new KnetLink(2, 0)),
                transport.knetLinks().all());
        assertEquals(65_535, transport.knetLinks().state(new KnetLink(1, 0)).mtu());
        assertNull(transport.knetLinks().state(new KnetLink(3, 0)));
        transport.close();
        assertEquals(List.of(), transport.knetLinks().all());
    }

    @Test
    void shouldWakeRingThreadWhenReachabilityChanges() {
        final KnetNode one = node(1, 2, "");
        final int epoll = Errno.check("epoll_create1", Epoll.epollCreate1(0));
        final AtomicInteger woken = new AtomicInteger();
        one.transport.register(epoll, 0, woken::incrementAndGet);
        final KnetNode two = new KnetNode(settings(2, 2, ""));
        KnetNode.await(() -> one.transport.knetLinks().isReachable(2) && woken.get() > 0, one, two);
        final int before = woken.get();
        two.close();
        KnetNode.await(() -> !one.transport.knetLinks().isReachable(2) && woken.get() > before, one);
        FileSyscalls.close(epoll);
    }

    @Test
    void shouldCloseWhenItNeverStarted() {
        final LibknetTransport transport = new LibknetTransport(settings(1, 2, ""), /* fallbackAllowed= */ true);
        assertEquals(List.of(), transport.knetLinks().all());
        assertFalse(transport.knetLinks().isReachable(1));
        assertEquals(Long.MAX_VALUE, transport.nextDeadlineNs());
        transport.close();
    }

    @Test
    @ExtendWith(DaemonJvmExtension.class)
    void shouldAllocateNothingWhenSendingAndReceiving() {
        final KnetNode one = node(1, 2, "");
        final KnetNode two = node(2, 2, "");
        awaitReachable();
        two.recording = false;
        final MemorySegment frame = one.segment(frame(1, 0, 1410));
        warmUp(one, two, frame);
        AllocationAssertions.assertNone(() -> exchange(one, two, frame, 500));
    }

    /**
     * Triggers JIT compilation without waiting for libknet's threads. Waiting for each frame could take half a minute
     * on a slow machine.
     */
    private static void warmUp(final KnetNode one, final KnetNode two, final MemorySegment frame) {
        for (int i = 0; i < WARM_UP; i++) {
            send(one, frame);
            two.transport.receive(0, i);
            one.transport.receive(0, i);
            two.transport.doWork(i);
        }
        final long[] last = {-1};
        final long[] sinceNs = {System.nanoTime()};
        KnetNode.await(
                () -> {
                    final long received = two.received;
                    if (received != last[0]) {
                        last[0] = received;
                        sinceNs[0] = System.nanoTime();
                    }
                    return System.nanoTime() - sinceNs[0] > QUIET_NS;
                },
                one,
                two);
    }

    private static void send(final KnetNode one, final MemorySegment frame) {
        one.transport.multicast(frame, 0, 1410);
        one.transport.sendToken(2, frame, 0, 73);
        one.transport.flush();
    }

    private static void exchange(final KnetNode one, final KnetNode two, final MemorySegment frame, final int rounds) {
        for (int i = 0; i < rounds; i++) {
            final long expected = two.received + 2;
            send(one, frame);
            while (two.received < expected) {
                if (two.transport.receive(0, i) + one.transport.receive(0, i) == 0) {
                    // Yield the CPU to libknet's threads and the JIT compiler.
                    Thread.yield();
                }
            }
            two.transport.doWork(i);
        }
    }
}
