package org.gatun.engine.transport.udp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnicastTransportTest {
    private static final NodeEntry ONE = UdpTestNode.member(1, "127.0.0.1");
    private static final NodeEntry TWO = UdpTestNode.member(2, "127.0.0.2");
    private static final NodeEntry THREE = UdpTestNode.member(3, "127.0.0.3");

    private int port;
    private final List<UdpTestNode> nodes = new ArrayList<>();

    @BeforeEach
    void choosePort() throws IOException {
        port = UdpTestNode.freePort();
    }

    @AfterEach
    void close() {
        nodes.forEach(UdpTestNode::close);
    }

    @Test
    void shouldSendMulticastsToAllOthersAndTokensToOneInOrder() {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        final UdpTestNode three = node(3);
        one.multicast(1, 100);
        one.multicast(2, 100);
        one.token(2, 3, 73);
        assertEquals(0, two.transport.receive(0, 0));
        one.multicast(4, 100);
        one.token(1, 9, 73);
        one.token(99, 9, 73);
        one.transport.flush();
        two.await(4);
        three.await(3);
        assertEquals(List.of(1, 2, 3, 4), two.input.kinds());
        assertEquals(List.of(1, 2, 4), three.input.kinds());
        assertEquals(0, one.transport.receive(0, 0));
        assertEquals(0, two.transport.receive(0, 0) + three.transport.receive(0, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 12, 13, 1410, 1500, 9000, 65_507})
    void shouldDeliverFramesOfAnySize(final int length) {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        one.multicast(5, length);
        one.transport.flush();
        two.await(1);
        assertArrayEquals(one.frame(5, length).toArray(ValueLayout.JAVA_BYTE), two.input.frames.getFirst());
    }

    @Test
    void shouldDropOversizedFrameAndContinue() {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        one.multicast(5, 65_536);
        one.multicast(6, 10);
        one.transport.flush();
        two.await(1);
        assertEquals(List.of(6), two.input.kinds());
        assertEquals(2, one.transport.txDropped());
        assertEquals(0, one.transport.continuousSendFailures());
    }

    @Test
    void shouldSendFromOffsetAndFlushWhenBatchIsFull() {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        final MemorySegment area = one.arena.allocate(64);
        area.set(ValueLayout.JAVA_BYTE, 40, (byte) 77);
        final int fitting = DatagramBatch.CAPACITY;
        for (int i = 0; i < fitting; i++) {
            one.transport.multicast(area, 40, 20);
        }
        assertEquals(0, two.transport.receive(0, 0));
        one.transport.multicast(area, 40, 20);
        two.await(fitting);
        assertEquals(0, two.transport.receive(0, 0));
        assertEquals(fitting, two.input.frames.size());
        one.transport.flush();
        two.await(fitting + 1);
        assertTrue(two.input.frames.stream().allMatch(f -> f.length == 20 && f[0] == 77));
    }

    @Test
    void shouldDropDatagramsFromUnlistedSourcesWhenConfigured() throws IOException {
        final UdpTestNode two = node(2);
        send("127.0.0.9", "127.0.0.2", 1, 50);
        send("127.0.0.1", "127.0.0.2", 2, 50);
        two.await(1);
        assertEquals(List.of(2), two.input.kinds());
        assertEquals(1, two.transport.rxDropped());

        two.transport.tune(UdpTestSettings.allowingUnlistedIps(two.settings));
        send("127.0.0.9", "127.0.0.2", 3, 50);
        two.await(2);
        assertEquals(List.of(2, 3), two.input.kinds());
    }

    @Test
    void shouldPassOnAnExitNoticeFromAnUnlistedSource() throws IOException {
        final UdpTestNode two = node(2);
        final byte[] notice =
                new ExitNotice(new byte[ExitNotice.SECRET_LENGTH]).text().getBytes(StandardCharsets.US_ASCII);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.9"))) {
            socket.send(new DatagramPacket(notice, notice.length, UdpTestNode.address(TWO), port));
        }
        two.await(1);
        assertEquals(List.of((int) notice[0]), two.input.kinds());
        assertEquals(0, two.transport.rxDropped());
    }

    @Test
    void shouldApplyMembersAddedAndRemovedByReload() throws IOException {
        final UdpTestNode one = node(1);
        final UdpTestNode three = node(3);
        assertTrue(one.transport.isConfigured(3));
        one.transport.reconfigure(UdpTestSettings.unicast(ONE, port, List.of(ONE, TWO)));
        assertFalse(one.transport.isConfigured(3));
        one.multicast(1, 20);
        one.transport.flush();
        send("127.0.0.3", "127.0.0.1", 9, 20);
        one.transport.reconfigure(one.settings);
        one.multicast(2, 20);
        one.token(3, 3, 20);
        one.transport.flush();
        three.await(2);
        assertEquals(List.of(2, 3), three.input.kinds());

        final UdpTestNode other =
                new UdpTestNode(UdpTestSettings.unicast(UdpTestNode.member(3, "127.0.0.4"), port, List.of(ONE)));
        nodes.add(other.start());
        one.transport.addMember(UdpTestNode.member(3, "127.0.0.4"));
        one.token(3, 4, 20);
        one.transport.flush();
        other.await(1);
        assertEquals(0, three.transport.receive(0, 0));
    }

    @Test
    void shouldDeliverFloodInBoundedBatches() throws IOException {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        // Increasing lengths prevent the kernel from coalescing the frames.
        for (int i = 0; i < 100; i++) {
            one.multicast(i, 20 + i);
        }
        one.transport.flush();
        final List<Integer> batchSizes = new ArrayList<>();
        two.await("100 frames", () -> {
            final int before = two.input.frames.size();
            two.transport.receive(0, 0);
            batchSizes.add(two.input.frames.size() - before);
            return two.input.frames.size() >= 100;
        });
        assertTrue(batchSizes.stream().allMatch(n -> n <= ReceiveBatch.DATAGRAMS), () -> batchSizes.toString());
        for (int i = 0; i < 100; i++) {
            assertEquals(i, two.input.frames.get(i)[0]);
        }
    }

    @Test
    void shouldDiscardPendingFramesButKeepCurrentFrame() {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        assertFalse(two.transport.discardPending());
        for (int i = 0; i < 100; i++) {
            one.multicast(i, 30 + i);
        }
        one.transport.flush();
        final boolean[] discarded = new boolean[1];
        two.input.duringFrame = () -> discarded[0] |= two.transport.discardPending();
        two.await(1);
        assertTrue(discarded[0]);
        assertEquals(0, two.transport.receive(0, 0));
        assertArrayEquals(one.frame(0, 30).toArray(ValueLayout.JAVA_BYTE), two.input.frames.getFirst());
        assertEquals(1, two.input.frames.size());
    }

    @Test
    void shouldDiscardTheRestOfCoalescedFrames() {
        final UdpTestNode one = node(1);
        final UdpTestNode two = node(2);
        for (int i = 0; i < 3; i++) {
            one.multicast(i, 100);
        }
        one.transport.flush();
        final List<Boolean> discarded = new ArrayList<>();
        two.input.duringFrame = () -> {
            discarded.add(two.transport.discardPending());
            discarded.add(two.transport.discardPending());
        };
        two.await(1);
        assertEquals(List.of(true, false), discarded);
        assertEquals(List.of(0), two.input.kinds());
    }

    @Test
    void shouldWorkOverIpv6() {
        final NodeEntry self = UdpTestNode.member(1, "::1");
        final NodeEntry twin = UdpTestNode.member(2, "::1");
        final UdpTestNode node = UdpTestNode.unicast(1, port, self, twin);
        nodes.add(node.start());
        node.multicast(1, 1500);
        node.token(2, 2, 73);
        node.transport.flush();
        node.await(2);
        assertEquals(List.of(1, 2), node.input.kinds());
        assertEquals(0, node.transport.rxDropped());
        node.transport.reconfigure(UdpTestSettings.unicast(self, port, List.of(twin)));
        node.token(2, 3, 73);
        node.transport.flush();
        node.await(3);
        final UdpTestNode unrelated = UdpTestNode.unicast(7, port - 1, UdpTestNode.member(7, "::1"));
        nodes.add(unrelated.start());
        assertTrue(unrelated.transport.isOpen());
    }

    private UdpTestNode node(final int nodeId) {
        final UdpTestNode node = UdpTestNode.unicast(nodeId, port, ONE, TWO, THREE);
        nodes.add(node.start());
        assertEquals(List.of("up"), node.input.reports);
        return node;
    }

    private void send(final String from, final String to, final int kind, final int length) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.ofLiteral(from))) {
            final byte[] data = new byte[length];
            data[0] = (byte) kind;
            socket.send(new DatagramPacket(data, length, InetAddress.ofLiteral(to), port));
        }
    }
}
