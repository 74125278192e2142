package org.gatun.engine.transport.knet.link;

import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.slf4j.Logger;

/**
 * Detects two processes that use the same node id and address, such as a cloned virtual machine, from the pings and
 * pongs of one link. A restart looks the same once, so only repeated observations count. The ring is told only if a
 * Gatun process returns after another process and its clock has advanced, which a restart cannot imitate. libknet's
 * pings do not identify the process, so a clock that goes back further than reordering explains is only logged.
 * Confined to the ring thread.
 */
final class DuplicateNodeDetector {
    private static final Logger LOG = Loggers.get("KNET");
    private static final long NANOS_PER_S = 1_000_000_000L;
    /** A timestamp that goes back by this many seconds may come from a new process. */
    private static final long CLOCK_REGRESSION_S = 3;
    /** No datagram is older than this many seconds, the maximum segment lifetime of BSD. */
    private static final long LIFETIME_MAX_S = 30;
    /** After this many ping intervals without a newer ping, an older one counts: a snapshot may have been restored. */
    private static final int STALE_INTERVALS = 3;

    private final Observations alternations = new Observations();
    private final Observations unverifiedPings = new Observations();
    private final Observations foreignPongs = new Observations();
    private boolean pinged;
    private long instance;
    private long previousInstance;
    /** The timestamps of the last pings of the two instances, in nanoseconds. Those of libknet are whole seconds. */
    private long clockNs;

    private long previousClockNs;
    private long receivedNs;

    /** A series of observations, each at least a second and at most half a minute after the last. */
    private static final class Observations {
        private static final int THRESHOLD = 3;
        private static final long EXPIRY_NS = 30 * NANOS_PER_S;

        private final RateLimiter logLimit = new RateLimiter(60 * NANOS_PER_S);
        private int count;
        private long lastNs;

        /** Adds an observation and returns true if it extends a series that is long enough to report. */
        boolean add(final long nowNs) {
            if (count > 0 && nowNs - lastNs < NANOS_PER_S) {
                return false;
            }
            count = nowNs - lastNs > EXPIRY_NS ? 1 : Math.min(count + 1, THRESHOLD);
            lastNs = nowNs;
            return count == THRESHOLD;
        }
    }

    /** Returns true if a Gatun process has already sent this ping or a later one. Such a ping must change nothing. */
    boolean isStale(final byte[] ping, final long intervalNs, final long nowNs) {
        return !advancesClock(ping) && nowNs - receivedNs < STALE_INTERVALS * intervalNs;
    }

    private boolean advancesClock(final byte[] ping) {
        final long sender = KnetFrame.instance(ping);
        if (!pinged || sender == KnetFrame.NO_INSTANCE || (sender != instance && sender != previousInstance)) {
            return true;
        }
        return KnetFrame.getLong(ping, KnetFrame.TIME) - (sender == instance ? clockNs : previousClockNs) > 0;
    }

    /** Returns true if the ping is from another process than the previous ping of the link. */
    boolean onPing(final PeerLink link, final byte[] ping, final TransportListener input, final long nowNs) {
        final long sender = KnetFrame.instance(ping);
        final long time = KnetFrame.getLong(ping, KnetFrame.TIME);
        final boolean isLibknet = sender == KnetFrame.NO_INSTANCE;
        final long sentNs = isLibknet ? Integer.reverseBytes((int) (time >>> Integer.SIZE)) * NANOS_PER_S : time;
        final boolean otherInstance = pinged && sender != instance;
        final boolean clockRegressed =
                pinged && sender == instance && clockNs - sentNs >= CLOCK_REGRESSION_S * NANOS_PER_S;
        // All libknet processes look alike, so one that follows a Gatun process need not be the one that preceded it.
        final boolean alternates = otherInstance && !isLibknet && sender == previousInstance && advancesClock(ping);
        final boolean hasOtherClock = clockRegressed && isLibknet && clockNs - sentNs > LIFETIME_MAX_S * NANOS_PER_S;
        if ((alternates || hasOtherClock) && alternations.add(nowNs)) {
            if (alternates && link.peer.isReachable()) {
                input.onDuplicate(link.peer.nodeId, nowNs);
            }
            logTwoSenders(link, input, nowNs);
        }
        if (otherInstance) {
            previousInstance = instance;
            previousClockNs = clockNs;
        }
        pinged = true;
        instance = sender;
        clockNs = sentNs;
        receivedNs = nowNs;
        return otherInstance || clockRegressed;
    }

    /**
     * Logs if a process keeps sending challenges after another has taken over its session. The ring is not notified,
     * because they may have been recorded before a restart.
     */
    void onUnverifiedPing(final PeerLink link, final byte[] ping, final TransportListener input, final long nowNs) {
        if (KnetFrame.instance(ping) == previousInstance && advancesClock(ping)) {
            previousClockNs = KnetFrame.getLong(ping, KnetFrame.TIME);
            if (unverifiedPings.add(nowNs)) {
                logTwoSenders(link, input, nowNs);
            }
        }
    }

    private void logTwoSenders(final PeerLink link, final TransportListener input, final long nowNs) {
        if (alternations.logLimit.permits(nowNs)) {
            LOG.warn(
                    "Possible duplicate of node {}: pings from {} on link {} alternate between two senders",
                    link.peer.nodeId,
                    IpAddressFormatter.of(link.destination),
                    link.number());
            input.onIdConflict(NodeIdConflict.TWO_SENDERS, link.peer.nodeId);
        }
    }

    /** Records a pong for a ping that another process has sent under this node's id. */
    void onForeignPong(final PeerLink link, final long nowNs) {
        if (foreignPongs.add(nowNs) && foreignPongs.logLimit.permits(nowNs)) {
            LOG.warn(
                    "Possible duplicate of this node: node {} on link {} replies to pings that another process sent",
                    link.peer.nodeId,
                    link.number());
        }
    }
}
