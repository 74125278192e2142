package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Detects a slow path to other nodes. At a fixed rate, joins and probes fill the queue of a slow port, which delays or
 * drops the token and so prolongs their cause. On such a path, they and the token are not repeated before a reply can
 * have arrived.
 *
 * <p>The round trip is the longer of two measurements. The transport's, if it has one, is known before a gather and
 * covers the link that carries the token. The other comes from the timestamps in joins and probes.
 *
 * <p>The <em>transit time</em> of such a frame is the receiver's clock at its arrival, less its timestamp. Each frame
 * reports the transit time from every other node. The offset between two clocks cancels in the sum of both directions, as
 * in Babel (RFC 9616). The least of several times counts, which tells a standing queue from late, reordered and replayed
 * frames, as in CoDel (RFC 8289). Confined to the ring thread.
 */
public final class PathRoundTrips {
    /** If a third of the frames are late, all of a window are late once in 81 times. */
    private static final int WINDOW = 4;
    /** The longest result, in probe intervals. Each consensus timeout then still has eight joins. */
    private static final int MAX_INTERVALS = 4;

    private static final long NANOS_PER_MS = 1_000_000;

    private static final class Peer {
        /** The transit times of the last frames, in a ring buffer. They wrap, so only differences are meaningful. */
        private final short[] inboundMs = new short[WINDOW];

        private long samples;
        private long arrivalNs;
        private short outboundMs;

        short leastInboundMs() {
            if (samples < WINDOW) {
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
            return samples < WINDOW || outboundMs == JoinMessage.NO_TRANSIT
                    ? 0
                    : (short) (leastInboundMs() + outboundMs);
        }
    }

    private final RingContext ring;
    private final NodeSet senders = new NodeSet();
    /** The samples of each of {@link #senders}. */
    private final Peer[] peers = new Peer[NodeSet.MAX];

    PathRoundTrips(final RingContext ring) {
        this.ring = ring;
    }

    /** Returns the timestamp for a frame that is sent now. */
    public static short timestampMs(final long nowNs) {
        return (short) Math.floorDiv(nowNs, NANOS_PER_MS);
    }

    /**
     * Takes a sample from a join or probe.
     *
     * @param outboundMs the transit time that the sender reports for this node
     */
    public void addSample(final int sender, final short timestampMs, final short outboundMs, final long nowNs) {
        Peer peer = recentPeer(sender, nowNs);
        if (peer == null) {
            if (senders.isFull()) {
                reset();
            }
            senders.add(sender);
            peer = new Peer();
            peers[senders.indexOf(sender)] = peer;
        }
        peer.samples++;
        peer.inboundMs[(int) (peer.samples % WINDOW)] = (short) (timestampMs(nowNs) - timestampMs);
        peer.outboundMs = outboundMs;
        peer.arrivalNs = nowNs;
    }

    /** Forgets all samples, so that a path that has recovered does not slow down the next gather. */
    public void reset() {
        senders.clear();
    }

    /** Returns the transit time to report for a node, or {@link JoinMessage#NO_TRANSIT} if it is not known. */
    public short transitMs(final int nodeId, final long nowNs) {
        final Peer peer = recentPeer(nodeId, nowNs);
        return peer != null ? peer.leastInboundMs() : JoinMessage.NO_TRANSIT;
    }

    /**
     * Returns the round trip of the slowest path to the given nodes in nanoseconds, or 0 if none is slow. A path is slow
     * if its round trip exceeds the probe interval. Does not allocate.
     */
    public long slowPathNs(final NodeSet nodes, final long nowNs) {
        long longestNs = 0;
        for (int i = 0; i < nodes.size(); i++) {
            final Peer peer = recentPeer(nodes.get(i), nowNs);
            longestNs = Math.max(longestNs, peer == null ? 0 : peer.roundTripMs() * NANOS_PER_MS);
            longestNs = Math.max(longestNs, ring.network.roundTripNs(nodes.get(i)));
        }
        final long intervalNs = ring.detector.intervalNs();
        return longestNs > intervalNs ? Math.min(longestNs, MAX_INTERVALS * intervalNs) : 0;
    }

    /** Returns a node's samples, or null if it has sent none within the consensus timeout. */
    private Peer recentPeer(final int nodeId, final long nowNs) {
        final int index = senders.indexOf(nodeId);
        return index >= 0 && nowNs - peers[index].arrivalNs < ring.detector.consensusNs() ? peers[index] : null;
    }
}
