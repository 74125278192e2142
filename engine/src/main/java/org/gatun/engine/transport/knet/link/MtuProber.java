package org.gatun.engine.transport.knet.link;

import java.util.List;
import org.gatun.engine.config.model.KnetSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.slf4j.Logger;

/**
 * Runs the {@link PathMtuDiscovery} and the {@link BlackHoleDetector} of each link and applies their results. Confined
 * to the ring thread.
 */
public final class MtuProber {
    private static final Logger LOG = Loggers.get("KNET");
    private static final long NANOS_PER_S = 1_000_000_000L;

    private final LinkTable table;
    private final KeyRing keys;
    private final ControlFrameSender control;
    private long intervalNs;
    private int loggedMtu;
    private long nextCheckNs = Long.MIN_VALUE;
    private long nextPeerCheckNs = Long.MIN_VALUE;

    public MtuProber(final LinkTable table, final KeyRing keys, final ControlFrameSender control) {
        this.table = table;
        this.keys = keys;
        this.control = control;
    }

    void configure(final KnetSettings settings, final long nowNs) {
        intervalNs = settings.pmtudInterval() * NANOS_PER_S;
        for (final PeerLink link : table.links()) {
            if (settings.mtu() > 0) {
                link.mtu.setFixed(settings.mtu() - link.headerBytes());
                link.blackHole.cancel();
            } else {
                link.mtu.clearFixed(nowNs);
            }
        }
        table.selectLinks();
    }

    /** Continues the discovery and the black hole check of a link that is up. */
    void doWork(final PeerLink link, final long nowNs) {
        final boolean wasBlocked = link.blackHole.isBlocked();
        if (link.blackHole.takeDetection(nowNs)) {
            onBlackHole(link, nowNs);
        } else if (link.blackHole.poll(nowNs)) {
            attempt(link, nowNs);
        }
        if (link.mtu.isDue(nowNs)) {
            link.mtu.begin(Math.max(1, keys.inUse().blockLength()), nowNs + intervalNs);
        }
        final int before = link.mtu.length();
        // Sizes that the local host refuses cost nothing, so the search continues until it accepts one.
        for (int length = link.mtu.poll(nowNs); length != 0; ) {
            final SendResult result = control.probe(link, length);
            length = 0;
            if (result == SendResult.TOO_LONG) {
                length = link.mtu.onTooLarge();
            } else if (result == SendResult.BACK_PRESSURED) {
                link.mtu.onBackPressure(link.health.intervalNs());
            } else {
                link.mtu.onProbeSent(control.ping(link, nowNs));
            }
        }
        onProgress(link, before, wasBlocked);
    }

    void onProbeReply(final PeerLink link, final int length) {
        final boolean wasBlocked = link.blackHole.isBlocked();
        final int before = link.mtu.length();
        link.blackHole.onProbeReply(length);
        link.mtu.onProbeReply(length);
        onProgress(link, before, wasBlocked);
    }

    private void onProgress(final PeerLink link, final int lengthBefore, final boolean wasBlocked) {
        final int lost = link.mtu.takeLost();
        if (lost > 0) {
            logBlackHole(link, lost);
        }
        if (link.mtu.length() != lengthBefore) {
            onMtuChange(link);
        } else if (link.blackHole.isBlocked() != wasBlocked) {
            table.selectLinks();
        }
    }

    /**
     * Starts a black hole check, unless one was started recently. A black hole keeps causing losses.
     *
     * @return true if {@link #doWork} may be due
     */
    boolean onDataLoss(final long nowNs) {
        return nextCheckNs <= nowNs && startCheck(nowNs);
    }

    /**
     * Like {@link #onDataLoss}, when a peer is making a check: it may be retransmitting this node's frames. The longer
     * holdoff keeps the nodes from triggering each other for ever.
     */
    boolean onPeerCheck(final long nowNs) {
        return nextPeerCheckNs <= nowNs && startCheck(nowNs);
    }

    /**
     * Checks the links in use. The holdoff is twice the sum of the peers' retransmission timeouts, which include the time
     * that a probe occupies a slow line. The checks therefore leave most of any line to the ring.
     */
    private boolean startCheck(final long nowNs) {
        final int length = table.maxDatagramLength();
        final List<PeerLink> links = table.links();
        long timeoutsNs = 0;
        long pingIntervalNs = 0;
        for (int i = 0; i < links.size(); i++) {
            final PeerLink link = links.get(i);
            if (link.inUse && !link.mtu.isFixed() && length > PathMtuDiscovery.DATAGRAM_MIN) {
                timeoutsNs += link.retransmitTimeoutNs();
                pingIntervalNs = Math.max(pingIntervalNs, link.health.intervalNs());
                link.blackHole.check(length);
            }
        }
        nextCheckNs = nowNs + 2 * timeoutsNs;
        nextPeerCheckNs = nowNs + Math.max(4 * timeoutsNs, pingIntervalNs);
        return timeoutsNs > 0;
    }

    private void attempt(final PeerLink link, final long nowNs) {
        if (link.blackHole.probesMinimum()) {
            control.probe(link, PathMtuDiscovery.DATAGRAM_MIN);
        }
        if (control.probe(link, link.blackHole.length()) == SendResult.SENT) {
            link.blackHole.onAttempt(nowNs);
            control.blackHolePing(link, nowNs);
        } else {
            link.blackHole.cancel();
        }
    }

    private void onBlackHole(final PeerLink link, final long nowNs) {
        LOG.warn(
                "Link {} to node {} passes pings but not outbound packets of {} bytes. Sending shorter packets and"
                        + " discovering the path MTU again",
                link.number(),
                link.peer.nodeId,
                link.blackHole.length() + link.headerBytes());
        link.mtu.restart(nowNs);
        onMtuChange(link);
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

    /** Logs that an MTU probe was sent but never acknowledged. Administrators search for the opening words. */
    private static void logBlackHole(final PeerLink link, final int length) {
        LOG.warn(
                "pmtud: possible MTU misconfiguration detected. Link {} to node {} loses packets of {} bytes. Sending"
                        + " shorter packets",
                link.number(),
                link.peer.nodeId,
                length + link.headerBytes());
    }
}
