package org.gatun.engine.transport.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.config.model.NodeEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MulticastTransportTest {
    private static final NodeEntry ONE = UdpTestNode.member(1, "127.0.0.1");
    private static final NodeEntry TWO = UdpTestNode.member(2, "127.0.0.2");
    private static final List<NodeEntry> BOTH = List.of(ONE, TWO);

    private UdpTestNode one;
    private UdpTestNode two;

    @BeforeEach
    void setUp() throws IOException {
        final int port = UdpTestNode.freePort();
        one = new UdpTestNode(UdpTestSettings.multicast(ONE, port, BOTH)).start();
        two = new UdpTestNode(UdpTestSettings.multicast(TWO, port, BOTH)).start();
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void shouldSendMulticastsToTheGroupAndTokensToOne() {
        one.multicast(1, 1500);
        one.multicast(2, 20);
        one.token(2, 3, 73);
        one.transport.flush();
        two.await(3);
        assertEquals(List.of(1, 2, 3), two.input.kinds());
        two.token(1, 4, 73);
        two.transport.flush();
        one.await(1);
        assertEquals(List.of(4), one.input.kinds());
        assertEquals(0, one.transport.txDropped());
        assertEquals(0, one.transport.continuousSendFailures());
    }

    @Test
    void shouldDeliverMulticastsBeforeTokenThatOvertookThem() {
        one.token(2, 100, 73);
        for (int i = 0; i < 40; i++) {
            one.multicast(i, 30);
        }
        one.transport.flush();
        two.await(41);
        assertEquals(
                IntStream.concat(IntStream.range(0, 40), IntStream.of(100))
                        .boxed()
                        .toList(),
                two.input.kinds());
    }

    @Test
    void shouldDiscardMulticastsButNotTokens() {
        one.multicast(1, 30);
        one.multicast(2, 30);
        one.token(2, 3, 73);
        one.transport.flush();
        assertTrue(two.transport.discardPending());
        two.await(1);
        assertEquals(List.of(3), two.input.kinds());
    }

    @Test
    void shouldCountConsecutiveMulticastSendFailures() {
        one.multicast(1, 65_536);
        one.multicast(1, 65_536);
        one.transport.flush();
        assertEquals(2, one.transport.continuousSendFailures());
        one.token(2, 2, 65_536);
        one.transport.flush();
        assertEquals(2, one.transport.continuousSendFailures());
        assertEquals(3, one.transport.txDropped());
        one.multicast(1, 20);
        one.transport.flush();
        assertEquals(0, one.transport.continuousSendFailures());
        two.await(1);
    }

    @Test
    void shouldFilterMulticastsButNotTokensOfUnlistedSource() {
        two.transport.addMember(UdpTestNode.member(1, "127.0.0.9"));
        two.input.healthy.add(1);
        one.multicast(1, 30);
        one.token(2, 1, 73);
        one.transport.flush();
        two.await(1);
        assertEquals(73, two.input.frames.getFirst().length);
        assertEquals(1, two.transport.rxDropped());

        two.transport.tune(UdpTestSettings.allowingUnlistedIps(two.settings));
        one.multicast(1, 30);
        one.transport.flush();
        two.await(2);
    }

    @Test
    void shouldRejectMembersOfAnotherAddressFamily() {
        assertThrows(
                IllegalArgumentException.class,
                () -> SocketTransport.create(UdpTestSettings.unicast(UdpTestNode.member(1, "::1"), 5405, BOTH)));
        assertThrows(IllegalArgumentException.class, () -> one.transport.addMember(UdpTestNode.member(3, "::1")));
    }
}
