package org.gatun.engine.transport.knet;

import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.TransportListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects two processes that use the same node id and address, such as a cloned virtual machine, from the pings and
 * pongs of one link. A restart or a delayed datagram looks the same once, so only repeated observations are logged.
 * Confined to the ring thread.
 */
final class DuplicateNodeDetector {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");
    private static final long NANOS_PER_S = 1_000_000_000L;
    /**
     * A ping timestamp that goes back by this many seconds indicates a second sender, because reordering cannot explain
     * it.
     */
    private static final long CLOCK_REGRESSION_S = 3;

    private final Observations alternations = new Observations();
    private final Observations foreignPongs = new Observations();
    private boolean pinged;
    private long instance;
    private long previousInstance;
    private long clockSeconds;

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

    /** Returns true if the ping is from another process than the previous ping of the link. */
    boolean onPing(final PeerLink link, final byte[] ping, final TransportListener input, final long nowNs) {
        final long sender = KnetFrame.instance(ping);
        final long seconds = sender == KnetFrame.NO_INSTANCE
                ? Integer.reverseBytes((int) (KnetFrame.getLong(ping, KnetFrame.TIME) >>> Integer.SIZE))
                : KnetFrame.getLong(ping, KnetFrame.TIME) / NANOS_PER_S;
        final boolean otherInstance = pinged && sender != instance;
        final boolean clockRegressed = pinged && sender == instance && clockSeconds - seconds >= CLOCK_REGRESSION_S;
        if ((clockRegressed || otherInstance && sender == previousInstance) && alternations.add(nowNs)) {
            input.onDuplicate(link.peer.nodeId, nowNs);
            if (alternations.logLimit.permits(nowNs)) {
                LOG.warn(
                        "Possible duplicate of node {}: pings from {} on link {} alternate between two senders",
                        link.peer.nodeId,
                        IpAddressFormatter.of(link.destination),
                        link.number());
                input.onIdConflict(NodeIdConflict.TWO_SENDERS, link.peer.nodeId);
            }
        }
        if (otherInstance) {
            previousInstance = instance;
        }
        pinged = true;
        instance = sender;
        clockSeconds = seconds;
        return otherInstance || clockRegressed;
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
