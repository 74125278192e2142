package org.gatun.engine.totem.srp.state;

import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.totem.srp.wire.JoinMessage;

/**
 * Detects a slow path between the nodes of a gather, from the timestamps in their joins. At C corosync's fixed rate,
 * joins and probes fill the queue of a slow port, which delays or drops the commit token and so prolongs the gather. On
 * such a path, joins and commit tokens are not repeated before a reply can have arrived.
 *
 * <p>The <em>transit time</em> of a join is the receiver's clock at its arrival, less its timestamp. Each join reports
 * the transit time from every other node. The offset between two clocks cancels in the sum of both directions, as in
 * Babel (RFC 9616). The least of several times counts, which tells a standing queue from late, reordered and replayed
 * joins, as in CoDel (RFC 8289). Confined to the ring thread.
 */
public final class JoinRoundTrips {
    /** If a third of the joins are late, all of a window are late once in 81 times. */
    private static final int WINDOW = 4;
    /**
     * The longest result, in probe intervals. Joins then add a quarter to the probes, and each consensus timeout still
     * has eight of them.
     */
    private static final int MAX_INTERVALS = 4;

    private static final long NANOS_PER_MS = 1_000_000;

    private static final class Peer {
        /** The transit times of the last joins, in a ring buffer. They wrap, so only differences are meaningful. */
        private final short[] inboundMs = new short[WINDOW];

        private long joins;
        private long arrivalNs;
        private short outboundMs;

        short leastInboundMs() {
            if (joins < WINDOW) {
                return JoinMessage.NO_TRANSIT;
            }
            short leastMs = inboundMs[0];
            for (final short ms : inboundMs) {
                leastMs = (short) (ms - leastMs) < 0 ? ms : leastMs;
            }
            // One millisecond is within the error of the timestamps.
            return leastMs == JoinMessage.NO_TRANSIT ? JoinMessage.NO_TRANSIT - 1 : leastMs;
        }

        int roundTripMs() {
            return joins < WINDOW || outboundMs == JoinMessage.NO_TRANSIT ? 0 : (short) (leastInboundMs() + outboundMs);
        }
    }

    private final RingContext ring;
    private final Map<Integer, Peer> peers = new HashMap<>();

    JoinRoundTrips(final RingContext ring) {
        this.ring = ring;
    }

    /** Returns the timestamp for a join that is sent now. */
    public static short timestampMs(final long nowNs) {
        return (short) Math.floorDiv(nowNs, NANOS_PER_MS);
    }

    /** Takes a sample from a join. Its sender must be in the nodelist, which bounds the number of peers. */
    public void onJoin(final JoinMessage join, final long nowNs) {
        if (join.hasTimestamp && join.systemFrom != ring.myId) {
            final Peer peer = peers.computeIfAbsent(join.systemFrom, _ -> new Peer());
            peer.joins = isRecent(peer, nowNs) ? peer.joins + 1 : 1;
            peer.inboundMs[(int) (peer.joins % WINDOW)] = (short) (timestampMs(nowNs) - join.timestampMs);
            peer.outboundMs = join.transitMs(ring.myId);
            peer.arrivalNs = nowNs;
        }
    }

    /** Forgets all samples, so that a path that has recovered does not slow down the next gather. */
    public void onInstall() {
        peers.clear();
    }

    /** Returns the transit time to report for a node, or {@link JoinMessage#NO_TRANSIT} if it is not known. */
    public short transitMs(final int nodeId, final long nowNs) {
        final Peer peer = peers.get(nodeId);
        return peer != null && isRecent(peer, nowNs) ? peer.leastInboundMs() : JoinMessage.NO_TRANSIT;
    }

    /**
     * Returns the round trip of the slowest path in nanoseconds, or 0 if no path is slow. A path is slow if its round
     * trip exceeds the probe interval.
     */
    public long slowPathNs(final long nowNs) {
        long longestNs = 0;
        for (final Peer peer : peers.values()) {
            longestNs = isRecent(peer, nowNs) ? Math.max(longestNs, peer.roundTripMs() * NANOS_PER_MS) : longestNs;
        }
        final long intervalNs = ring.detector.intervalNs();
        return longestNs > intervalNs ? Math.min(longestNs, MAX_INTERVALS * intervalNs) : 0;
    }

    private boolean isRecent(final Peer peer, final long nowNs) {
        return nowNs - peer.arrivalNs < ring.detector.consensusNs();
    }
}
