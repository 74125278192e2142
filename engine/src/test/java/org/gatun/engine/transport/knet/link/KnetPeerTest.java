package org.gatun.engine.transport.knet.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.transport.knet.FakeNetwork;
import org.junit.jupiter.api.Test;

class KnetPeerTest {
    private final KnetPeer peer = new KnetPeer(2, null);

    @Test
    void shouldAcceptMessagesWhenPeerRestartsBeforeSecondPing() {
        for (int incarnation = 0; incarnation < 3; incarnation++) {
            peer.onPing(0, 1);
            assertEquals(100, accepted(100));
        }
    }

    @Test
    void shouldForgetMessagesOfAnEarlierProcessThatArriveAfterTheFirstPingOfTheNext() {
        peer.usesLibknet = true;
        peer.onPing(0, 1);
        assertEquals(100, accepted(100));

        peer.onPing(3, 1);
        peer.onPing(3, 1);
        assertEquals(0, accepted(100), "the pings may only have been overtaken");

        peer.onPing(5, 1);
        assertEquals(100, accepted(100));
    }

    @Test
    void shouldDropDuplicatesWhenPingsArriveOnAllLinks() {
        peer.onPing(0, 1);
        peer.onPing(0, 1);
        assertEquals(100, accepted(100));
        peer.onPing(100, 1);
        peer.onPing(100, 1);
        assertEquals(0, accepted(100));
    }

    @Test
    void shouldPreferALinkThatIsNotOverdue() {
        final PeerLink primary = linkUp(0, 2, 0);
        final PeerLink backup = linkUp(1, 1, 900_000_000L);
        peer.selectLinks(LinkPolicy.PASSIVE, /* all= */ false);
        assertEquals(primary, peer.selectedLinks[0]);

        primary.health.checkTimeout(1_100_000_000L);
        peer.selectLinks(LinkPolicy.PASSIVE, /* all= */ false);
        assertEquals(2, peer.linksUp());
        assertEquals(backup, peer.selectedLinks[0]);

        backup.health.checkTimeout(2_000_000_000L);
        peer.selectLinks(LinkPolicy.PASSIVE, /* all= */ false);
        assertEquals(primary, peer.selectedLinks[0]);
    }

    /** Adds a link with a ping timeout of one second, whose last pong arrived at {@code nowNs}. */
    private PeerLink linkUp(final int number, final int priority, final long nowNs) {
        final InetAddress address = InetAddress.getLoopbackAddress();
        final LinkSettings settings = new LinkSettings(
                number,
                address,
                null,
                /* broadcast= */ false,
                5405,
                0,
                priority,
                /* knetSctp= */ false,
                500,
                1000,
                2048,
                2,
                0);
        final PeerLink link = new PeerLink(
                peer, settings, new LinkSocket(settings, new FakeNetwork().open(settings), null), address, 0);
        for (int i = 1; i <= 3; i++) {
            link.health.onPong(link.health.ping(nowNs + i), nowNs + i);
        }
        peer.links[number] = link;
        return link;
    }

    /** Feeds sequence numbers 1 to {@code count} to the peer and returns how many were accepted as new. */
    private int accepted(final int count) {
        int accepted = 0;
        for (int sequence = 1; sequence <= count; sequence++) {
            final long number = peer.onData(sequence);
            accepted += peer.window.isNew(number) ? 1 : 0;
            peer.window.mark(number);
        }
        return accepted;
    }
}
