package org.gatun.engine.transport.knet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.config.KnetSettings;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.knet.LinkCounters.Kind;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the links: asks the other ends whether they are there and how long datagrams to them may be, and answers when
 * they ask. The ring's thread only.
 */
final class LinkKeeper {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");
    private static final long NANOS_PER_S = 1_000_000_000L;
    private static final int HEADERS_IPV4 = 28;
    private static final int HEADERS_IPV6 = 48;

    private final int nodeId;
    private final LinkTable table;
    private final FrameSealing sealing;
    private final MemorySegment datagram;
    private final byte[] frame = new byte[KnetFrame.DATAGRAM_MAX];
    private final byte[] sealed = new byte[KnetFrame.DATAGRAM_MAX + SealedFrames.ADDED_MAX];
    private long searchIntervalNs;
    /** Of the last message that this node has sent. */
    private int sequence;
    private int toldMtu;
    private long nowNs;
    private long nextNs;

    LinkKeeper(final Arena arena, final int nodeId, final LinkTable table, final FrameSealing sealing) {
        this.nodeId = nodeId;
        this.table = table;
        this.sealing = sealing;
        this.datagram = arena.allocate(KnetFrame.DATAGRAM_MAX, 64);
    }

    /** The links, or their settings, have changed. */
    void apply(final KnetSettings settings, final long now) {
        nowNs = now;
        searchIntervalNs = settings.pmtudInterval() * NANOS_PER_S;
        for (final PeerLink link : table.links()) {
            if (settings.mtu() > 0) {
                link.mtu.fix(settings.mtu() - headers(link));
            } else {
                link.mtu.release(nowNs);
            }
        }
        table.choose();
        nextNs = nowNs;
    }

    /** The number of the last message that this node has sent. */
    void reached(final int lastSequence) {
        sequence = lastSequence;
    }

    /** Tells all links how far the numbers are, beside the pings that are due. */
    void tellNumber() {
        for (final PeerLink link : table.links()) {
            ping(link, false);
        }
    }

    /** Sends what is due; whether anything was. */
    boolean doWork(final long now) {
        nowNs = now;
        if (nextNs - nowNs > 0) {
            return false;
        }
        nextNs = nowNs + NANOS_PER_S;
        final List<PeerLink> links = table.links();
        for (int i = 0; i < links.size(); i++) {
            keep(links.get(i));
        }
        final List<KnetPeer> peers = table.peers();
        for (int i = 0; i < peers.size(); i++) {
            tellOf(peers.get(i));
        }
        return true;
    }

    /** Logs which links of a peer are in use, if that has changed. */
    private void tellOf(final KnetPeer peer) {
        final int up = peer.linksUp();
        final boolean isPassive = table.policy() == LinkPolicy.PASSIVE;
        final int links = up > 0 && isPassive ? 1 + peer.used[0].number() : up;
        if (links != peer.toldLinks) {
            peer.toldLinks = links;
            if (up == 0) {
                LOG.warn("host: host: {} has no active links", peer.nodeId);
            } else if (isPassive) {
                LOG.info("host: host: {} (passive) best link: {} (pri: {})", peer.nodeId,
                    peer.used[0].number(), peer.used[0].priority());
            } else {
                LOG.info("host: host: {} has {} active links", peer.nodeId, up);
            }
        }
    }

    /** When {@link #doWork} has something to do, {@code nowNs} at the earliest. */
    long nextDeadlineNs() {
        return nextNs;
    }

    private void keep(final PeerLink link) {
        final LinkHealth.State before = link.health.state();
        link.health.checkTimeout(nowNs);
        onStateChange(link, before);
        if (link.owed != null) {
            final byte[] ping = link.owed;
            link.owed = null;
            answer(link, ping);
        }
        if (link.health.isPingDue(nowNs)) {
            ping(link, true);
        }
        if (link.health.isUp()) {
            if (link.mtu.isDue(nowNs)) {
                link.mtu.begin(Math.max(1, sealing.inUse().blockLength()), nowNs + searchIntervalNs);
            }
            probe(link);
            planned(link.mtu.nextDeadlineNs());
        }
        planned(link.health.nextDeadlineNs(nowNs));
    }

    private void onStateChange(final PeerLink link, final LinkHealth.State before) {
        if (link.health.state() == before) {
            return;
        }
        if (link.health.isUp() && !before.isUp()) {
            LOG.info("rx: host: {} link: {} is up", link.peer.nodeId, link.number());
        } else if (!link.health.isUp() && before.isUp()) {
            LOG.info("link: host: {} link: {} is down", link.peer.nodeId, link.number());
            link.mtu.forget(nowNs);
        }
        table.choose();
    }

    private void planned(final long deadlineNs) {
        if (deadlineNs != Long.MAX_VALUE && deadlineNs - nextNs < 0) {
            nextNs = deadlineNs;
        }
    }

    /** When it was sent, as the frame says. */
    private long ping(final PeerLink link, final boolean timed) {
        final long sentNs = link.health.ping(nowNs);
        KnetFrame.begin(frame, KnetFrame.PING, nodeId);
        frame[KnetFrame.LINK] = (byte)link.number();
        KnetFrame.putLong(frame, KnetFrame.TIME, sentNs);
        KnetFrame.putLong(frame, KnetFrame.TIME + Long.BYTES, 0);
        // 0 says that this node began anew, until the other has heard it.
        KnetFrame.putShort(frame, KnetFrame.PING_SEQUENCE, timed && !link.peer.knowsThisNode ? 0 : sequence);
        frame[KnetFrame.TIMED] = (byte)(timed ? 1 : 0);
        final long sent = send(link, KnetFrame.PING_LENGTH);
        link.counters.sent(Kind.PING, sent);
        if (!UdpSockets.isNoRoom(sent)) {
            link.pause.end();
        } else if (timed) {
            link.health.pingAgain(nowNs + link.pause.next(link.health.intervalNs()));
        }
        return sentNs;
    }

    /** Probes until one has left that the host itself did not refuse. */
    private void probe(final PeerLink link) {
        boolean isNew = false;
        for (int length = link.mtu.probe(nowNs); length != 0; length = link.mtu.probe(nowNs)) {
            final int clear = sealing.inUse().payloadOf(length) + KnetFrame.PING_LENGTH;
            KnetFrame.begin(frame, KnetFrame.PROBE, nodeId);
            frame[KnetFrame.LINK] = (byte)link.number();
            KnetFrame.putShort(frame, KnetFrame.PROBE_SIZE, length);
            Arrays.fill(frame, KnetFrame.PROBE_LENGTH, clear, (byte)0);
            final long sent = send(link, clear);
            link.counters.sent(Kind.PMTU, sent);
            if (sent == -Errno.EMSGSIZE) {
                isNew = link.mtu.refused();
            } else if (UdpSockets.isNoRoom(sent)) {
                isNew = link.mtu.hadNoRoom(nowNs, link.health.intervalNs());
            } else {
                link.mtu.sent(ping(link, true));
            }
        }
        if (isNew) {
            found(link);
        }
    }

    private void found(final PeerLink link) {
        table.choose();
        final int before = link.toldMtu > 0 ? link.toldMtu : sealing.inUse().payloadOf(MtuSearch.DATAGRAM_MIN);
        link.toldMtu = sealing.inUse().payloadOf(link.mtu.length());
        if (link.toldMtu != before) {
            LOG.info("pmtud: PMTUD link change for host: {} link: {} from {} to {}", link.peer.nodeId,
                link.number(), before, link.toldMtu);
        }
        final int least = sealing.inUse().payloadOf(table.datagram());
        if (least != toldMtu) {
            LOG.info("pmtud: Global data MTU changed to: {}", least);
            toldMtu = least;
        }
    }

    /**
     * In libknet's words, which administrators look for, but for the size: it is not known what the host itself would
     * send.
     */
    private static void tellLost(final PeerLink link, final int length) {
        LOG.warn("pmtud: possible MTU misconfiguration detected. kernel is sending packets of {} bytes to host {} link {} but the other node is not"
            + " acknowledging packets of this size.", length + headers(link), link.peer.nodeId, link.number());
        LOG.warn("pmtud: This can be caused by this node interface MTU too big or a network device that does not support or has been misconfigured"
            + " to manage MTU of this size, or packet loss. knet will continue to run but performances might be affected.");
    }

    private static int headers(final PeerLink link) {
        return link.destination instanceof Inet6Address ? HEADERS_IPV6 : HEADERS_IPV4;
    }

    private long send(final PeerLink link, final int length) {
        final int sealedLength = sealing.seal(frame, length, sealed);
        MemorySegment.copy(sealed, 0, datagram, ValueLayout.JAVA_BYTE, 0, sealedLength);
        return link.send(datagram, sealedLength);
    }

    /** Anything has come by a link. */
    void heard(final PeerLink link, final long now) {
        nowNs = now;
        link.health.onReceive(now);
        if (link.health.isPingDue(nowNs)) {
            nextNs = nowNs;
        }
    }

    /** A ping, which is sent back as it came. */
    void onPing(final PeerLink link, final byte[] ping) {
        final int number = KnetFrame.getShort(ping, KnetFrame.PING_SEQUENCE);
        link.peer.onPing(number, ping[KnetFrame.TIMED]);
        if (number == 0 && ping[KnetFrame.TIMED] != 0) {
            link.health.onPeerStart();
            nextNs = nowNs;
        }
        answer(link, ping);
    }

    private void answer(final PeerLink link, final byte[] ping) {
        final long sent = answer(link, ping, KnetFrame.PONG, KnetFrame.PING_LENGTH);
        link.counters.sent(Kind.PONG, sent);
        if (UdpSockets.isNoRoom(sent)) {
            // Without answers the other end takes the link for dead.
            link.owed = Arrays.copyOf(ping, KnetFrame.PING_LENGTH);
            planned(nowNs + link.pause.next(link.health.intervalNs()));
        } else {
            link.pause.end();
        }
    }

    /** A probe, whose beginning is sent back. */
    void onProbe(final PeerLink link, final byte[] probe) {
        link.counters.sent(Kind.PMTU, answer(link, probe, KnetFrame.PROBE_ANSWER, KnetFrame.PROBE_LENGTH));
    }

    private long answer(final PeerLink link, final byte[] question, final int type, final int length) {
        System.arraycopy(question, 0, frame, 0, length);
        KnetFrame.begin(frame, type, nodeId);
        return send(link, length);
    }

    void onPong(final PeerLink link, final byte[] pong) {
        link.peer.knowsThisNode = true;
        final long sentNs = KnetFrame.getLong(pong, KnetFrame.TIME);
        final LinkHealth.State before = link.health.state();
        link.health.onPong(sentNs, nowNs);
        onStateChange(link, before);
        if (link.mtu.pingAnswered(sentNs)) {
            found(link);
        }
        final int lost = link.mtu.takeLost();
        if (lost > 0) {
            tellLost(link, lost);
        }
        probe(link);
        nextNs = nowNs;
    }

    void onProbeAnswer(final PeerLink link, final byte[] answer) {
        if (link.mtu.answered(KnetFrame.getShort(answer, KnetFrame.PROBE_SIZE))) {
            found(link);
        }
        probe(link);
    }

    /** The host has refused a datagram of a message for its length: what passes is to be found anew. */
    void tooLong(final LinkSocket socket) {
        for (final PeerLink link : table.links()) {
            if (link.socket == socket) {
                link.mtu.restart(nowNs);
            }
        }
        table.choose();
        nextNs = nowNs;
    }
}
