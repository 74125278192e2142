package org.gatun.engine.transport.knet.link;

import java.util.StringJoiner;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.knet.link.LinkMeasurement.Length;
import org.slf4j.Logger;

/**
 * Starts a {@link LinkMeasurement} on suspicion, and applies and logs the ratings. Without suspicion it sends nothing.
 * A measurement that is pausing ignores a suspicion. Confined to the ring thread.
 *
 * <pre>
 *  suspicion                                        peers that are measured
 *  the ring suspects a loss                         all for which there is a choice of links; every 400 ms at most
 *  a healthy link has missed a heartbeat pong       that link's
 *  a healthy link has delayed a heartbeat pong      that link's, if another link to it is up
 *  this node or a peer retransmits                  all, with full pings; every 2 s at most
 *  a link is degraded                               that link's, every 5 s; with full pings if those degraded it
 * </pre>
 */
public final class LinkQualityMonitor {
    private static final Logger LOG = Loggers.get("KNET");
    /** Limits the cost of spurious hints. In a large cluster the interval is twice the time that a screening takes. */
    private static final long HINT_INTERVAL_NS = 400_000_000L;

    private static final long RECHECK_NS = 5_000_000_000L;

    /** Full pings get one in this many slots, which is 70 kbit/s on average, unless a link loses them. */
    private static final int FULL_DUTY_CYCLE = 16;

    private static final long FULL_INTERVAL_NS = 2_000_000_000L;

    private final LinkTable table;
    private final ControlFrameSender control;
    private final LinkCapacityMonitor capacities;
    private boolean hinted;
    private long nextHintNs = Long.MIN_VALUE;
    private long nextFullNs = Long.MIN_VALUE;
    private long nextRecheckNs = Long.MAX_VALUE;
    private long nextNs = Long.MAX_VALUE;

    public LinkQualityMonitor(final LinkTable table, final ControlFrameSender control) {
        this.table = table;
        this.control = control;
        capacities = new LinkCapacityMonitor(table, control);
    }

    /** Handles a hint from the ring. A hint that comes too soon after the last is deferred, not dropped. */
    public void onLossSuspected(final long nowNs) {
        if (!hinted && table.hasChoiceOfLinks()) {
            hinted = true;
            nextNs = Math.min(nextNs, Math.max(nowNs, nextHintNs));
        }
    }

    /** Handles a retransmission of data, which short pings may not explain. One that follows another too soon is ignored. */
    void onDataLoss(final long nowNs) {
        if (nextFullNs <= nowNs) {
            nextFullNs = nowNs + Math.max(FULL_INTERVAL_NS, FULL_DUTY_CYCLE * screeningNs());
            for (final KnetPeer peer : table.peers()) {
                peer.needsFullPings = true;
            }
            nextNs = Math.min(nextNs, nowNs);
        }
    }

    private long screeningNs() {
        return ControlBudget.SLOT_NS * LinkMeasurement.SCREENING_ROUNDS * table.peers().length;
    }

    /** Checks that the last heartbeat ping was answered. Called before the next one is sent. */
    void beforeHeartbeat(final PeerLink link, final long nowNs) {
        if (link.health.unansweredForNs(nowNs) > link.quality.rttLimitNs()) {
            suspect(link, nowNs);
        }
    }

    void onHeartbeatPong(final PeerLink link, final long rttNs, final long nowNs) {
        final boolean wasReported = link.quality.isDegradedOrCongested();
        link.quality.onHeartbeat(rttNs, nowNs);
        if (link.quality.isDegradedOrCongested() != wasReported) {
            log(link);
        }
        if (rttNs > link.quality.rttLimitNs() && link.peer.linksUp() > 1) {
            suspect(link, nowNs);
        }
    }

    private void suspect(final PeerLink link, final long nowNs) {
        if (link.health.state() == LinkHealth.State.UP && !link.quality.isDegraded()) {
            link.peer.measurement.start(link.peer.links, /* mustComplete= */ false, Length.SHORT, nowNs);
            nextNs = Math.min(nextNs, link.peer.measurement.nextDeadlineNs());
        }
    }

    /** Returns when {@link #doWork} is due, or {@link Long#MAX_VALUE}. */
    public long nextDeadlineNs() {
        return nextNs;
    }

    /** Starts and advances measurements. Returns false if the deadline has not been reached. */
    public boolean doWork(final long nowNs) {
        if (nextNs > nowNs) {
            return false;
        }
        final boolean hint = hinted && nextHintNs <= nowNs;
        if (hint) {
            hinted = false;
            nextHintNs = nowNs + Math.max(HINT_INTERVAL_NS, 2 * screeningNs());
        }
        final boolean recheck = nextRecheckNs <= nowNs;
        boolean anyDegraded = false;
        boolean isAnyMeasured = false;
        nextNs = hinted ? nextHintNs : Long.MAX_VALUE;
        for (final KnetPeer peer : table.peers()) {
            if (recheck && losesFullPackets(peer)) {
                peer.needsFullPings = true;
            } else if (recheck && hasDegradedLinkUp(peer)) {
                peer.measurement.start(peer.links, /* mustComplete= */ true, Length.SHORT, nowNs);
            } else if (hint && peer.linksUp() > 1) {
                peer.measurement.start(peer.links, /* mustComplete= */ false, Length.SHORT, nowNs);
            }
            advance(peer, nowNs);
            if (peer.needsFullPings && peer.measurement.isIdle()) {
                peer.needsFullPings = false;
                peer.measurement.start(peer.links, losesFullPackets(peer), Length.FULL, nowNs);
            }
            logLateMove(peer);
            anyDegraded |= peer.hasDegradedLink();
            isAnyMeasured |= !peer.measurement.isIdle();
            nextNs = Math.min(nextNs, peer.measurement.nextDeadlineNs());
        }
        if (!anyDegraded) {
            nextRecheckNs = Long.MAX_VALUE;
        } else if (recheck || nextRecheckNs == Long.MAX_VALUE) {
            nextRecheckNs = nowNs + RECHECK_NS;
        }
        nextNs = Math.min(nextNs, nextRecheckNs);
        if ((anyDegraded || isAnyMeasured) && table.hasChoiceOfLinks()) {
            nextNs = Math.min(nextNs, capacities.sample(nowNs));
        } else {
            capacities.stop();
        }
        return true;
    }

    private static boolean losesFullPackets(final KnetPeer peer) {
        for (final PeerLink link : peer.links) {
            if (link != null && link.health.isUp() && link.quality.losesFullPackets()) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasDegradedLinkUp(final KnetPeer peer) {
        for (final PeerLink link : peer.links) {
            if (link != null && link.quality.isDegraded() && link.health.isUp()) {
                return true;
            }
        }
        return false;
    }

    private void advance(final KnetPeer peer, final long nowNs) {
        final LinkMeasurement.Action action = peer.measurement.advance(table.peers().length, nowNs);
        int changed = 0;
        for (final PeerLink link : peer.links) {
            if (link != null && link.health.isUp() && peer.measurement.includes(link)) {
                if (action == LinkMeasurement.Action.SEND) {
                    control.qualityPing(link, peer.measurement.pingBytes(link), nowNs);
                } else if (action == LinkMeasurement.Action.RATE && peer.measurement.rate(link, nowNs)) {
                    changed |= 1 << link.number();
                }
            }
        }
        if (action == LinkMeasurement.Action.RATE) {
            table.selectLinks();
            capacities.measureSpares(peer, nowNs);
            for (final PeerLink link : peer.links) {
                if (link != null && (changed & 1 << link.number()) != 0) {
                    log(link);
                }
            }
        }
    }

    /** Traffic can leave a degraded link after its rating, when the capacity of another has been measured. */
    private static void logLateMove(final KnetPeer peer) {
        for (final PeerLink link : peer.links) {
            if (link != null && link.isLoggedAsUsed && !link.inUse && link.quality.isDegraded()) {
                log(link);
            }
        }
    }

    private static void log(final PeerLink link) {
        link.isLoggedAsUsed = link.inUse && link.quality.isDegraded();
        final StringJoiner used = new StringJoiner(", ");
        for (final PeerLink other : link.peer.links) {
            if (other != null && other.inUse) {
                used.add("link " + other.number());
            }
        }
        if (link.quality.isDegradedOrCongested()) {
            LOG.warn(
                    "Link {} to node {} is degraded: {}. Sending on {}",
                    link.number(),
                    link.peer.nodeId,
                    link.quality.finding().describe(),
                    used);
        } else {
            LOG.info("Link {} to node {} is no longer degraded. Sending on {}", link.number(), link.peer.nodeId, used);
        }
    }
}
