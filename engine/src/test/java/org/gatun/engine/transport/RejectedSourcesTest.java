package org.gatun.engine.transport;

import static org.gatun.engine.transport.RejectedSources.Reason.UNLISTED_ADDRESS;
import static org.gatun.engine.transport.RejectedSources.Reason.WRONG_KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.transport.RejectedSources.Reason;
import org.gatun.engine.transport.RejectedSources.Rejection;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.junit.jupiter.api.Test;

final class RejectedSourcesTest {
    private static final long SECOND = 1_000_000_000L;

    private final RejectedSources sources = new RejectedSources();

    /** Returns whether the rejection was recorded. */
    private boolean offer(final int nodeId, final Reason reason, final String address, final long nowNs) {
        final String before = sources.format(nowNs);
        sources.record(nodeId, reason, SocketEndpoint.of(InetAddress.ofLiteral(address), 0, 0), nowNs);
        return !sources.format(nowNs).equals(before);
    }

    @Test
    void shouldKeepLatestAddressPerNodeAndReasonUntilItExpires() {
        assertTrue(offer(-2, WRONG_KEY, "fd00::2", 0));
        assertTrue(offer(-2, UNLISTED_ADDRESS, "10.0.0.7", 0));
        assertFalse(offer(-2, UNLISTED_ADDRESS, "10.0.0.8", SECOND - 1));
        assertTrue(offer(-2, UNLISTED_ADDRESS, "10.0.0.9", SECOND));
        final Rejection latest = new Rejection(-2, UNLISTED_ADDRESS, "10.0.0.9");
        assertEquals(
                List.of(new Rejection(-2, WRONG_KEY, "fd00::2"), latest),
                RejectedSources.parse(sources.format(SECOND)));
        assertEquals(List.of(latest), RejectedSources.parse(sources.format(RejectedSources.RETENTION_NS)));
    }

    @Test
    void shouldStayBoundedUnderAFlood() {
        final String longest = "1111:2222:3333:4444:5555:6666:7777:8888";
        for (int id = -1; id > -1000; id--) {
            offer(id, UNLISTED_ADDRESS, longest, 0);
        }
        assertEquals(
                RejectedSources.CAPACITY,
                RejectedSources.parse(sources.format(0)).size());
        assertTrue(sources.format(0).length() < ConfigMap.VALUE_LENGTH_MAX);
        assertTrue(offer(1, WRONG_KEY, "10.0.0.1", RejectedSources.RETENTION_NS));
        assertEquals("1 WRONG_KEY 10.0.0.1", sources.format(RejectedSources.RETENTION_NS));
    }
}
