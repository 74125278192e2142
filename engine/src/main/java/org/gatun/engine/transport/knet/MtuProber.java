package org.gatun.engine.transport.knet;

import java.util.List;
import org.gatun.engine.config.model.KnetSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link PathMtuDiscovery} and the {@link BlackHoleDetector} of each link and applies their results. Confined
 * to the ring thread.
 */
final class MtuProber {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");
    private static final long NANOS_PER_S = 1_000_000_000L;
    /** The time between black hole checks, for each peer: their packet rate does not grow with the cluster. */
    private static final long CHECK_SPACING_NS = 100_000_000L;

    private final LinkTable table;
    private final KeyRing keys;
    private final ControlFrameSender control;
    private long intervalNs;
    private int loggedMtu;
    private boolean dataLost;
    private long nextCheckNs = Long.MIN_VALUE;
    private long nextPeerCheckNs = Long.MIN_VALUE;

    MtuProber(final LinkTable table, final KeyRing keys, final ControlFrameSender control) {
        this.table = table;
        this.keys = keys;
        this.control = control;
    }

    void configure(final KnetSettings settings, final long nowNs) {
        intervalNs = settings.pmtudInterval() * NANOS_PER_S;
        for (final PeerLink link : table.links()) {
            if (settings.mtu() > 0) {
                link.mtu.setFixed(settings.mtu() - link.headerBytes());
            } else {
                link.mtu.clearFixed(nowNs);
            }
        }
        table.selectLinks();
    }

    /** Starts or continues the discovery on a link that is up. */
    void doWork(final PeerLink link, final long nowNs) {
        if (link.mtu.isDue(nowNs)) {
            link.mtu.begin(Math.max(1, keys.inUse().blockLength()), nowNs + intervalNs);
        }
        probe(link, nowNs);
    }

    /**
     * Passes a pong to the link's path MTU discovery.
     *
     * @param sentNs the timestamp that the pong echoes
     */
    void onPong(final PeerLink link, final long sentNs, final long nowNs) {
        if (link.mtu.onPong(sentNs)) {
            onMtuChange(link);
        }
        final int lost = link.mtu.takeLost();
        if (lost > 0) {
            logBlackHole(link, lost);
        }
        probe(link, nowNs);
    }

    void onProbeReply(final PeerLink link, final byte[] reply, final long nowNs) {
        link.blackHole.onProbeReply(KnetFrame.getShort(reply, KnetFrame.PROBE_SIZE));
        if (link.mtu.onProbeReply(KnetFrame.getShort(reply, KnetFrame.PROBE_SIZE))) {
            onMtuChange(link);
        }
        probe(link, nowNs);
    }

    /** Makes a black hole check due, unless one was made recently. A black hole keeps causing losses. */
    void onDataLoss(final long nowNs) {
        dataLost |= nextCheckNs <= nowNs;
    }

    /**
     * Makes a check due because a peer is making one: it may be retransmitting this node's frames. The longer holdoff
     * keeps the nodes from triggering each other for ever.
     */
    void onPeerCheck(final long nowNs) {
        dataLost |= nextPeerCheckNs <= nowNs;
    }

    boolean isCheckDue() {
        return dataLost;
    }

    /** Checks the links in use for a black hole. */
    void checkForBlackHoles(final long nowNs) {
        dataLost = false;
        final int length = table.maxDatagramLength();
        final long spacingNs = table.peers().size() * CHECK_SPACING_NS;
        final List<PeerLink> links = table.links();
        for (int i = 0; i < links.size(); i++) {
            final PeerLink link = links.get(i);
            if (link.inUse && !link.mtu.isFixed() && length > PathMtuDiscovery.DATAGRAM_MIN) {
                nextCheckNs = nowNs + spacingNs;
                nextPeerCheckNs = nowNs + Math.max(2 * spacingNs, link.health.intervalNs());
                link.blackHole.check(length);
                attempt(link, nowNs);
            }
        }
    }

    private void attempt(final PeerLink link, final long nowNs) {
        if (control.probe(link, link.blackHole.length()) == SendResult.SENT) {
            link.blackHole.onAttempt(nowNs);
            control.extraPing(link, KnetFrame.BLACK_HOLE_PING, nowNs);
        } else {
            link.blackHole.cancel();
        }
    }

    /**
     * Continues a black hole check.
     *
     * @param sentNs the timestamp that the pong echoes
     * @return true if a black hole was found, which makes a discovery due
     */
    boolean onBlackHolePong(final PeerLink link, final long sentNs, final long nowNs) {
        final int length = link.blackHole.length();
        if (link.mtu.isFixed() || !link.blackHole.onPong(sentNs)) {
            return false;
        }
        if (!link.blackHole.takeDetection()) {
            attempt(link, nowNs);
            return false;
        }
        LOG.warn(
                "Link {} to node {} passes pings but not outbound packets of {} bytes. Sending shorter packets and"
                        + " discovering the path MTU again",
                link.number(),
                link.peer.nodeId,
                length + link.headerBytes());
        link.mtu.restart(nowNs);
        onMtuChange(link);
        return true;
    }

    /** Restarts the discovery on all links of a socket that has refused a data frame as too long. */
    void onTooLong(final LinkSocket socket, final long nowNs) {
        for (final PeerLink link : table.links()) {
            if (link.socket == socket) {
                link.mtu.restart(nowNs);
            }
        }
        table.selectLinks();
    }

    /** Sends probes until the local host accepts one. */
    private void probe(final PeerLink link, final long nowNs) {
        boolean changed = false;
        for (int length = link.mtu.probe(nowNs); length != 0; length = link.mtu.probe(nowNs)) {
            final SendResult result = control.probe(link, length);
            if (result == SendResult.TOO_LONG) {
                changed = link.mtu.onTooLarge();
            } else if (result == SendResult.BACK_PRESSURED) {
                changed = link.mtu.onBackPressure(nowNs, link.health.intervalNs());
            } else {
                link.mtu.onProbeSent(control.ping(link, true, nowNs));
            }
        }
        if (changed) {
            onMtuChange(link);
        }
    }

    private void onMtuChange(final PeerLink link) {
        table.selectLinks();
        final FrameCrypto crypto = keys.inUse();
        final int before = link.loggedMtu > 0 ? link.loggedMtu : crypto.payloadOf(PathMtuDiscovery.DATAGRAM_MIN);
        link.loggedMtu = crypto.payloadOf(link.mtu.length());
        if (link.loggedMtu != before) {
            LOG.info(
                    "pmtud: PMTUD link change for host: {} link: {} from {} to {}",
                    link.peer.nodeId,
                    link.number(),
                    before,
                    link.loggedMtu);
        }
        final int least = crypto.payloadOf(table.maxDatagramLength());
        if (least != loggedMtu) {
            LOG.info("pmtud: Global data MTU changed to: {}", least);
            loggedMtu = least;
        }
    }

    /**
     * Logs that an MTU probe was sent but never acknowledged. Uses libknet's wording, which administrators search for,
     * but with the size of the lost probe.
     */
    private static void logBlackHole(final PeerLink link, final int length) {
        LOG.warn(
                "pmtud: possible MTU misconfiguration detected. kernel is sending packets of {} bytes to host {} link {} but the other node is not"
                        + " acknowledging packets of this size.",
                length + link.headerBytes(),
                link.peer.nodeId,
                link.number());
        LOG.warn(
                "pmtud: This can be caused by this node interface MTU too big or a network device that does not support or has been misconfigured"
                        + " to manage MTU of this size, or packet loss. knet will continue to run but performances might be affected.");
    }
}
