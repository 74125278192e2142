package org.gatun.engine.transport.knet.link;

/**
 * Limits the requests that this node sends on one link, to all peers together: challenges, initiations, key statuses,
 * MTU probes and quality pings. It allows 100 per second after a burst of 32, whatever the size of the cluster.
 *
 * <p>Slots are reserved in the order of the calls and each exchange holds at most one, so no request
 * starves. Replies and the heartbeat are exempt: a request gets one reply, and the heartbeat has libknet's rate. This is
 * the generic cell rate algorithm (ITU-T I.371). Confined to the ring thread.
 */
final class ControlBudget {
    /** The time between two requests once the burst is spent. */
    static final long SLOT_NS = 10_000_000L;
    /** Enough for a node to join a cluster of eight without waiting. */
    static final int BURST = 32;

    /** The time at which the reserved slots would end without bursts. */
    private long busyUntilNs = Long.MIN_VALUE;

    private long nextTrainNs = Long.MIN_VALUE;

    /**
     * Returns true if a train of {@link #BURST} challenges or pings may be sent now. Trains have the same
     * packet rate as requests, but take none of their slots, which would delay handshakes by seconds in a large cluster.
     */
    boolean tryTrain(final long nowNs) {
        if (nowNs < nextTrainNs) {
            return false;
        }
        nextTrainNs = nowNs + BURST * SLOT_NS;
        return true;
    }

    /**
     * Reserves a slot on each of the links, of which some may be {@code null}.
     *
     * @return when the request may be sent, which is {@code nowNs} or later
     */
    static long reserve(final PeerLink[] links, final long nowNs) {
        long atNs = nowNs;
        for (final PeerLink link : links) {
            atNs = link == null ? atNs : Math.max(atNs, link.socket.budget.reserve(nowNs));
        }
        return atNs;
    }

    private long reserve(final long nowNs) {
        busyUntilNs = Math.max(busyUntilNs, nowNs) + SLOT_NS;
        return busyUntilNs - BURST * SLOT_NS;
    }
}
