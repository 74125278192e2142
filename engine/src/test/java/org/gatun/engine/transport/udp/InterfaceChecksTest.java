package org.gatun.engine.transport.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterfaceChecksTest {
    private static final NodeEntry ONE = UdpTestNode.member(1, "127.0.0.1");
    private static final NodeEntry TWO = UdpTestNode.member(2, "127.0.0.2");

    private int port;
    private UdpTestNode node;

    @BeforeEach
    void setUp() throws IOException {
        port = UdpTestNode.freePort();
        node = UdpTestNode.unicast(1, port, ONE, TWO);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void shouldOpenItsSocketsAfter100Ms() {
        assertEquals(Long.MAX_VALUE, node.transport.nextDeadlineNs());
        node.transport.start(node.input, 0);
        assertEquals(100 * UdpTestNode.MS, node.transport.nextDeadlineNs());
        node.advance(99);
        assertFalse(node.transport.isOpen());
        node.advance(1);
        assertTrue(node.transport.isOpen());
        assertEquals(List.of("up"), node.input.reports);
        assertEquals(Long.MAX_VALUE, node.transport.nextDeadlineNs());
    }

    @Test
    void shouldFailUdpuWhenTheInterfaceIsDownAtTheStart() {
        node.setInterfaceUp(false);
        assertThrows(TransportFailedException.class, node::start);
    }

    @Test
    void shouldStartUdpAloneWhenTheInterfaceIsDown() {
        node.close();
        node = new UdpTestNode(UdpTestSettings.multicast(ONE, port, List.of(ONE, TWO)));
        node.setInterfaceUp(false);
        node.start();
        assertEquals(List.of("down"), node.input.reports);
        assertFalse(node.transport.isOpen());
        node.multicast(1, 20);
        node.transport.flush();
        assertEquals(1, node.transport.txDropped());
        node.setInterfaceUp(true);
        node.advance(1000);
        assertEquals(List.of("down", "up"), node.input.reports);
        assertTrue(node.transport.isOpen());
    }

    @Test
    void shouldCloseSocketsOfFailedInterfaceOnlyAfterTokenLoss() {
        node.start();
        node.transport.membershipSize(2);
        node.setInterfaceUp(false).advance(0);
        assertEquals(List.of("up"), node.input.reports);
        node.transport.ringLost(node.nowNs);
        node.advance(0);
        assertEquals(List.of("up", "down"), node.input.reports);
        assertFalse(node.transport.isOpen());
        node.multicast(1, 20);
        node.token(2, 1, 20);
        node.transport.flush();
        assertEquals(0, node.transport.receive(0, node.nowNs));
        assertEquals(2, node.transport.txDropped());
        assertFalse(node.transport.discardPending());
        node.setInterfaceUp(true).advance(0);
        assertEquals(List.of("up", "down", "up"), node.input.reports);
        assertTrue(node.transport.isOpen());
    }

    @Test
    void shouldCloseSocketsOfFailedInterfaceWhenTheRingShrinksToOneMember() {
        node.start();
        node.transport.membershipSize(2);
        node.transport.setInterface(0, null);
        node.advance(0).transport.membershipSize(1);
        node.advance(0);
        assertEquals(List.of("up", "down"), node.input.reports);
    }

    @Test
    void shouldKeepSocketsThroughShortOutageAndTokenLoss() throws IOException {
        node.start();
        final Path first = socket();
        node.transport.membershipSize(2);
        node.setInterfaceUp(false).advance(0).setInterfaceUp(true).advance(0);
        node.transport.ringLost(node.nowNs);
        node.advance(0);
        assertEquals(first, socket());
        assertEquals(List.of("up"), node.input.reports);
    }

    @Test
    void shouldBindToAnotherAddressOnlyAfterTokenLoss() throws IOException {
        node.start();
        final Path first = socket();
        node.transport.membershipSize(2);
        node.transport.setInterface(
                0, new LocalInterface(InetAddress.ofLiteral("127.0.0.9"), 1, /* up= */ true, /* needsJoin= */ false));
        node.advance(0);
        assertEquals(first, socket());
        node.transport.ringLost(node.nowNs);
        node.advance(0);
        assertNotEquals(first, socket());
    }

    @ParameterizedTest
    @CsvSource({"7, false", "1, true"})
    void shouldReopenSocketsOnceForNewIndexOrJoin(final int index, final boolean needsJoin) throws IOException {
        try (UdpTestNode two = UdpTestNode.unicast(2, port, ONE, TWO);
                Arena arena = Arena.ofConfined()) {
            two.start();
            final int epoll = Epoll.epollCreate1(0);
            node.transport.register(epoll, 42, () -> {});
            node.start();
            final Path first = socket();
            node.transport.membershipSize(2);
            node.transport.setInterface(
                    0, new LocalInterface(UdpTestNode.address(ONE), index, /* up= */ true, needsJoin));
            node.advance(0);
            final Path second = socket();
            assertNotEquals(first, second);
            node.transport.membershipSize(3);
            node.advance(0);
            assertEquals(second, socket());
            assertEquals(List.of("up"), node.input.reports);
            two.multicast(1, 20);
            two.transport.flush();
            final SegmentView events = Epoll.allocateEvents(arena, 4);
            assertEquals(1, Epoll.epollWait(epoll, events, 4, 10_000));
            assertEquals(42, Epoll.data(events, 0));
            node.await(1);
            assertEquals(0, Epoll.epollWait(epoll, events, 4, 0));
            FileSyscalls.close(epoll);
        }
    }

    @Test
    void shouldRetryBindWithoutBlockingWhenPortIsInUse() throws IOException {
        try (DatagramSocket squatter = new DatagramSocket(null)) {
            squatter.bind(new InetSocketAddress(UdpTestNode.address(ONE), port));
            node.start();
            assertEquals(node.nowNs + 100 * UdpTestNode.MS, node.transport.nextDeadlineNs());
            node.advance(100);
            assertEquals(node.nowNs + 200 * UdpTestNode.MS, node.transport.nextDeadlineNs());
            node.transport.membershipSize(1);
            assertEquals(node.nowNs + 200 * UdpTestNode.MS, node.transport.nextDeadlineNs());
            assertEquals(List.of(), node.input.reports);
        }
        node.advance(200);
        assertEquals(List.of("up"), node.input.reports);
    }

    @Test
    void shouldFailWhenPortStaysInUse() throws IOException {
        try (DatagramSocket squatter = new DatagramSocket(null)) {
            squatter.bind(new InetSocketAddress(UdpTestNode.address(ONE), port));
            node.start();
            for (int k = 1; k < 10; k++) {
                node.advance(100L * k);
            }
            assertThrows(TransportFailedException.class, () -> node.advance(1000));
        }
    }

    @Test
    void shouldRetryBindIndefinitelyAfterFirstSuccess() throws IOException {
        node.start();
        node.setInterfaceUp(false).advance(0);
        try (DatagramSocket squatter = new DatagramSocket(null)) {
            squatter.bind(new InetSocketAddress(UdpTestNode.address(ONE), port));
            node.setInterfaceUp(true);
            for (int i = 0; i < 100; i++) {
                node.advance(1000);
            }
            assertFalse(node.transport.isOpen());
        }
        node.advance(1000);
        assertEquals(List.of("up", "down", "up"), node.input.reports);
    }

    @Test
    void shouldWaitUntilTheInterfaceIsKnown() {
        try (SocketTransport transport = SocketTransport.create(node.settings)) {
            transport.start(node.input, 0);
            transport.doWork(1000 * UdpTestNode.MS);
            assertEquals(List.of(), node.input.reports);
            transport.setInterface(
                    0, new LocalInterface(UdpTestNode.address(ONE), 1, /* up= */ true, /* needsJoin= */ false));
            transport.doWork(1000 * UdpTestNode.MS);
            assertEquals(List.of("up"), node.input.reports);
        }
    }

    @Test
    void shouldRetryWhenEpollRegistrationFails() {
        // Descriptor 0 is not an epoll instance.
        node.transport.register(0, 42, () -> {});
        node.start();
        assertFalse(node.transport.isOpen());
        final int epoll = Epoll.epollCreate1(0);
        node.transport.register(epoll, 42, () -> {});
        node.advance(100);
        assertTrue(node.transport.isOpen());
        FileSyscalls.close(epoll);
    }

    /** Returns the name of the open socket, which has its inode number. Unlike a descriptor, that is not reused. */
    private Path socket() throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/fd/" + node.transport.sendingSocket()));
    }
}
