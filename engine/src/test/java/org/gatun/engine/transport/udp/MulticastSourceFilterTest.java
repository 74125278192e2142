package org.gatun.engine.transport.udp;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The filter of node 1 in a cluster whose nodes 1 to 3 are on hosts 1 to 3. */
@ParameterizedClass
@ValueSource(strings = {"192.0.2.", "2001:db8::", "fe80::"})
class MulticastSourceFilterTest {
    private static final int UNLISTED = 8;
    private static final int OTHER_UNLISTED = 9;

    private final MemberTable members = new MemberTable();
    private final Set<Integer> healthy = new HashSet<>(List.of(1, 2, 3));
    private final MulticastSourceFilter filter = new MulticastSourceFilter(1, members, healthy::contains, nodeId -> {});

    @Parameter
    private String network;

    @BeforeEach
    void configure() {
        healthy.forEach(nodeId -> members.put(nodeId, InetAddress.ofLiteral(network + nodeId)));
    }

    private boolean accepts(final int host, final int nodeId) {
        return filter.accepts(SocketEndpoint.of(InetAddress.ofLiteral(network + host), 5404, 7), nodeId, 0);
    }

    @Test
    void shouldDropDuplicateOfHealthyMember() {
        assertFalse(accepts(UNLISTED, 2));
        assertTrue(accepts(2, 2));
    }

    @Test
    void shouldDropDuplicateOfLocalNodeWhileRingIsForming() {
        healthy.clear();
        assertFalse(accepts(UNLISTED, 1));
    }

    @Test
    void shouldKeepDroppingProvenDuplicateAfterMemberFails() {
        accepts(UNLISTED, 2);
        accepts(2, 2);
        healthy.clear();
        assertFalse(accepts(UNLISTED, 2));
    }

    @Test
    void shouldDropForeignNodeOnceRealNodeStarts() {
        healthy.remove(2);
        assertTrue(accepts(UNLISTED, 2));
        accepts(2, 2);
        assertFalse(accepts(UNLISTED, 2));
    }

    @Test
    void shouldAcceptNodeBehindNatAndItsRetransmissions() {
        healthy.remove(2);
        assertTrue(accepts(UNLISTED, 2));
        healthy.add(2);
        assertTrue(accepts(UNLISTED, 3));
        accepts(3, 3);
        assertTrue(accepts(UNLISTED, 3));
        assertTrue(accepts(UNLISTED, 2));
        assertFalse(accepts(OTHER_UNLISTED, 2));
    }

    @Test
    void shouldAcceptNewSourceOfMemberOnceRingStalls() {
        accepts(2, 2);
        assertFalse(accepts(UNLISTED, 2));
        // A retransmission by another node does not show that node 2 still uses its own address.
        assertTrue(accepts(3, 2));
        healthy.clear();
        assertTrue(accepts(UNLISTED, 2));
    }

    @Test
    void shouldLeaveUnconfiguredNodesToTheRing() {
        members.remove(3);
        assertTrue(accepts(3, 3));
    }

    @Test
    void shouldFollowAddressChange() {
        accepts(UNLISTED, 2);
        accepts(OTHER_UNLISTED, 2);
        accepts(2, 2);
        members.put(2, InetAddress.ofLiteral(network + UNLISTED));
        filter.forget(2);
        healthy.remove(2);
        assertTrue(accepts(UNLISTED, 2));
        assertTrue(accepts(OTHER_UNLISTED, 2));
    }
}
