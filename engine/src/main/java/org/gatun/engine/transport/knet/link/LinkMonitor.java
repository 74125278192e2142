package org.gatun.engine.transport.knet.link;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.config.model.KnetSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.slf4j.Logger;

/**
 * The heartbeat: exchanges pings and pongs, applies and logs changes of {@link LinkHealth}, and schedules the {@link
 * MtuProber}. Confined to the ring thread.
 */
public final class LinkMonitor {
    private static final Logger LOG = Loggers.get("KNET");
    private static final long IDLE_NS = 1_000_000_000L;

    private final LinkTable table;
    private final ControlFrameSender control;
    private final MtuProber prober;
    private final LinkQualityMonitor quality;
    private final Supplier<TransportListener> input;
    /** The most recent time passed in by a caller, in nanoseconds. */
    private long nowNs;

    private long nextNs;

    public LinkMonitor(
            final LinkTable table,
            final ControlFrameSender control,
            final MtuProber prober,
            final LinkQualityMonitor quality,
            final Supplier<TransportListener> input) {
        this.table = table;
        this.control = control;
        this.prober = prober;
        this.quality = quality;
        this.input = input;
    }

    /** Applies the heartbeat settings. Must be called after the links or their settings have changed. */
    public void configure(final KnetSettings settings, final long now) {
        nowNs = now;
        prober.configure(settings, now);
        nextNs = now;
    }

    /** Announces the current sequence number on all links. */
    public void announceSequence() {
        final List<PeerLink> links = table.links();
        for (int i = 0; i < links.size(); i++) {
            control.announceSequence(links.get(i), nowNs);
        }
    }

    /** Sets the time of the calls that carry none. */
    public void advanceTo(final long now) {
        nowNs = now;
    }

    /** Applies timeouts and sends what is due. Returns false if the deadline has not been reached. */
    public boolean doWork(final long now) {
        nowNs = now;
        if (nextNs - nowNs > 0) {
            return false;
        }
        final long lateNs = nowNs - nextNs;
        nextNs = nowNs + IDLE_NS;
        final List<PeerLink> links = table.links();
        final LinkHealth.Pacing unreachablePacing = pacingOfUnreachablePeers();
        for (int i = 0; i < links.size(); i++) {
            final PeerLink link = links.get(i);
            if (lateNs > link.health.intervalNs()) {
                // Discount the pause: a link that went down now would drop what has arrived during it.
                link.health.skip(lateNs, nowNs);
            }
            if (lateNs > link.health.timeoutNs()) {
                // The peer may have restarted meanwhile, and a full socket has then dropped the pings that announce it.
                link.peer.window.restart();
            }
            link.health.setPacing(pacingOf(link.peer, unreachablePacing));
            service(link);
        }
        for (final KnetPeer peer : table.peers()) {
            logActiveLinks(peer);
        }
        return true;
    }

    private LinkHealth.Pacing pacingOf(final KnetPeer peer, final LinkHealth.Pacing unreachablePacing) {
        if (peer.isReachable()) {
            return LinkHealth.Pacing.NORMAL;
        }
        return unreachablePacing == LinkHealth.Pacing.IMMEDIATE && input.get().isMember(peer.nodeId)
                ? LinkHealth.Pacing.MEMBER
                : unreachablePacing;
    }

    /**
     * If a reachable peer uses libknet, other peers must not become reachable sooner here than there: their joins would
     * start a gather that stalls the ring until libknet accepts their frames.
     */
    private LinkHealth.Pacing pacingOfUnreachablePeers() {
        LinkHealth.Pacing pacing = LinkHealth.Pacing.IMMEDIATE;
        for (final KnetPeer peer : table.peers()) {
            if (peer.isReachableWithLibknet()) {
                return LinkHealth.Pacing.LIBKNET;
            }
            pacing = peer.usesLibknet ? LinkHealth.Pacing.NORMAL : pacing;
        }
        return pacing;
    }

    /**
     * Suspends {@link LinkHealth.Pacing#LIBKNET} for a starting peer that a gather is already waiting for. Since version
     * 1.27, libknet accepts a peer's frames after one pong, so pacing would then cause the stall that it should prevent.
     */
    public void expedite(final int nodeId, final long now) {
        final KnetPeer peer = table.peer(nodeId);
        if (peer == null) {
            return;
        }
        for (final PeerLink link : peer.links) {
            if (link != null && link.health.expedite()) {
                schedule(now);
            }
        }
    }

    public long nextDeadlineNs() {
        return nextNs;
    }

    private void service(final PeerLink link) {
        final LinkHealth.State before = link.health.state();
        link.health.checkTimeout(nowNs);
        onStateChange(link, before);
        if (link.migration.isActive()) {
            schedule(link.migration.doWork(control, table, nowNs));
        }
        if (link.unansweredPing != null) {
            final byte[] ping = link.unansweredPing;
            link.unansweredPing = null;
            pong(link, ping);
        }
        if (link.health.isPingDue(nowNs)) {
            if (link.peer.sessionState == KnetPeer.SessionState.ESTABLISHED && link.health.hasMissedPong(nowNs)) {
                // The peer may have been replaced, or may have a session with a duplicate of this node.
                control.challenge(link, nowNs);
            }
            quality.beforeHeartbeat(link, nowNs);
            control.ping(link, nowNs);
        }
        if (link.health.isUp()) {
            prober.doWork(link, nowNs);
            schedule(link.mtu.nextDeadlineNs());
            schedule(link.blackHole.nextDeadlineNs());
        }
        schedule(link.health.nextDeadlineNs(nowNs));
    }

    private void schedule(final long deadlineNs) {
        nextNs = Math.min(nextNs, Math.max(nowNs, deadlineNs));
    }

    private void onStateChange(final PeerLink link, final LinkHealth.State before) {
        if (link.health.state() == before) {
            return;
        }
        if (link.health.isUp() && !before.isUp()) {
            LOG.info("rx: host: {} link: {} is up", link.peer.nodeId, link.number());
        } else if (!link.health.isUp() && before.isUp()) {
            LOG.info("link: host: {} link: {} is down", link.peer.nodeId, link.number());
            link.mtu.onLinkDown(nowNs);
            link.blackHole.cancel();
            // The pacing of all the peer's links may change.
            schedule(nowNs);
        }
        table.selectLinks();
    }

    /** Logs which links of a peer are in use, if that has changed. */
    private void logActiveLinks(final KnetPeer peer) {
        final int up = peer.linksUp();
        final boolean isPassive = table.policy() == LinkPolicy.PASSIVE;
        final int links = up > 0 && isPassive ? 1 + peer.selectedLinks[0].number() : up;
        if (links != peer.loggedLinks) {
            peer.loggedLinks = links;
            if (up == 0) {
                LOG.warn("host: host: {} has no active links", peer.nodeId);
            } else if (isPassive) {
                LOG.info(
                        "host: host: {} (passive) best link: {} (pri: {})",
                        peer.nodeId,
                        peer.selectedLinks[0].number(),
                        peer.selectedLinks[0].priority());
            } else {
                LOG.info("host: host: {} has {} active links", peer.nodeId, up);
            }
        }
    }

    /**
     * Records that a frame has arrived on a link. Must be called for every frame, before the method that handles its
     * type.
     */
    public void onReceive(final PeerLink link, final long now) {
        nowNs = now;
        link.health.onReceive(now);
        if (link.health.isPingDue(nowNs)) {
            schedule(nowNs);
        }
    }

    public void onPing(final PeerLink link, final byte[] ping) {
        if (!KnetFrame.isHeartbeat(ping)) {
            control.extraPong(link, ping);
            if (ping[KnetFrame.TIMED] == KnetFrame.BLACK_HOLE_PING) {
                quality.onDataLoss(nowNs);
                if (prober.onPeerCheck(nowNs)) {
                    schedule(nowNs);
                }
            }
            return;
        }
        if (link.duplicates.isStale(ping, link.health.intervalNs(), nowNs)) {
            pong(link, ping);
            return;
        }
        final int sequence = KnetFrame.getShort(ping, KnetFrame.PING_SEQUENCE);
        final boolean isNewProcess = link.duplicates.onPing(link, ping, input.get(), nowNs);
        if (isNewProcess) {
            // Each process has its own sequence numbers: do not drop its messages as duplicates or mix up their
            // fragments.
            link.peer.window.restart();
            link.health.onNewProcess();
        }
        link.peer.usesLibknet = KnetFrame.instance(ping) == KnetFrame.NO_INSTANCE;
        link.peer.onPing(sequence, ping[KnetFrame.TIMED]);
        if (sequence == 0 && ping[KnetFrame.TIMED] != 0) {
            if (isNewProcess && link.health.isUp() && pacingOfUnreachablePeers() == LinkHealth.Pacing.LIBKNET) {
                // libknet took its link down on the ICMP error, even if the restart was too quick for a ping timeout.
                final LinkHealth.State before = link.health.state();
                link.health.restart();
                onStateChange(link, before);
            }
            link.health.onPeerStart();
            schedule(nowNs);
        }
        pong(link, ping);
    }

    /** Repeats the pings that started a handshake, now that the peer holds this node's session key. */
    public void repeatDeferredPings(final KnetPeer peer, final long now) {
        for (final PeerLink link : peer.links) {
            if (link != null && link.health.takeDeferredPing()) {
                control.ping(link, now);
            }
        }
    }

    /** Handles a session challenge, which may be a replay. */
    public void onUnverifiedPing(final PeerLink link, final byte[] ping, final long now) {
        link.duplicates.onUnverifiedPing(link, ping, input.get(), now);
    }

    private void pong(final PeerLink link, final byte[] ping) {
        if (control.pong(link, ping) == SendResult.BACK_PRESSURED) {
            // Keep the ping and retry the pong later: without pongs the peer would take the link down.
            link.unansweredPing = Arrays.copyOf(ping, KnetFrame.PING_LENGTH);
            schedule(nowNs + link.backOff());
        } else {
            link.backoffNs = 0;
        }
    }

    public void onPong(final PeerLink link, final byte[] pong) {
        if (KnetFrame.instance(pong) != control.instance()) {
            link.duplicates.onForeignPong(link, nowNs);
            return;
        }
        final long sentNs = KnetFrame.getLong(pong, KnetFrame.TIME);
        link.rtt.onEcho(sentNs, nowNs);
        if (!KnetFrame.isHeartbeat(pong)) {
            onExtraPong(link, pong, sentNs);
            return;
        }
        link.peer.knowsThisNode = true;
        final LinkHealth.State before = link.health.state();
        if (link.health.onPong(sentNs, nowNs)) {
            quality.onHeartbeatPong(link, nowNs - sentNs, nowNs);
        }
        onStateChange(link, before);
        link.mtu.onPong(sentNs);
        schedule(nowNs);
    }

    private void onExtraPong(final PeerLink link, final byte[] pong, final long sentNs) {
        if (pong[KnetFrame.TIMED] != KnetFrame.BLACK_HOLE_PING) {
            final int count = pong[KnetFrame.TIMED] == KnetFrame.COUNTING_PONG
                    ? KnetFrame.getShort(pong, KnetFrame.PING_SEQUENCE)
                    : LinkSample.NO_COUNT;
            link.peer.measurement.onPong(link, sentNs, count, nowNs);
            if (link.capacity.onPong(sentNs, link.quality.minRttNs(), nowNs)) {
                table.selectLinks();
                schedule(nowNs);
            }
        } else {
            link.blackHole.onPong(sentNs);
            schedule(nowNs);
        }
    }

    /** Handles a frame of a {@link PathMigration}, from any address. It says nothing about the current path. */
    public void onPathFrame(final KnetPeer peer, final byte[] frame, final UdpEndpoint source, final long now) {
        final PeerLink link = peer.link(frame[KnetFrame.LINK]);
        if (link != null) {
            link.migration.onFrame(control, frame, source, now);
        }
        nowNs = now;
        schedule(now);
    }

    public void onProbe(final PeerLink link, final byte[] probe) {
        control.probeReply(link, probe);
    }

    public void onProbeReply(final PeerLink link, final byte[] reply) {
        prober.onProbeReply(link, KnetFrame.getShort(reply, KnetFrame.PROBE_SIZE));
        schedule(nowNs);
    }

    /** Handles a retransmission by the ring. */
    public void onDataLoss(final long now) {
        quality.onDataLoss(now);
        if (prober.onDataLoss(now)) {
            nowNs = now;
            schedule(now);
        }
    }

    /** Handles a data frame that the local host rejected as too long. */
    public void onTooLong(final LinkSocket socket) {
        prober.onTooLong(socket, nowNs);
        schedule(nowNs);
    }
}
