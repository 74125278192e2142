package org.gatun.engine.transport.knet.link;

/**
 * Measures the ring's load while links are being rated or one is degraded, and sends the trains of {@link LinkCapacity}.
 * The load is all data that this node sends and receives, which bounds what its own port and the peer's must carry.
 * Confined to the ring thread.
 */
final class LinkCapacityMonitor {
    /** Traffic that outgrows a link leaves it after this time. */
    private static final long INTERVAL_NS = 100_000_000L;
    /** The load is the peak of the samples, which halves in seven seconds, so that a pause of the senders moves no traffic. */
    private static final double DECAY = 0.99;

    private final LinkTable table;
    private final ControlFrameSender control;
    private boolean isActive;
    private long sampledNs;
    private long sampledBytes;
    /** In bytes per second. */
    private double load;

    LinkCapacityMonitor(final LinkTable table, final ControlFrameSender control) {
        this.table = table;
        this.control = control;
    }

    /** Takes a sample if one is due, and returns when the next is. */
    long sample(final long nowNs) {
        if (isActive && nowNs - sampledNs < INTERVAL_NS) {
            return sampledNs + INTERVAL_NS;
        }
        long bytes = 0;
        for (final KnetPeer peer : table.peers()) {
            for (final PeerLink link : peer.links) {
                bytes += link == null ? 0 : link.counters.dataBytes();
            }
        }
        // The counters fall when they are cleared, which the peak hides.
        load = isActive ? Math.max(DECAY * load, 1e9 * (bytes - sampledBytes) / (nowNs - sampledNs)) : 0;
        isActive = true;
        sampledNs = nowNs;
        sampledBytes = bytes;
        applyLoad(nowNs);
        return nowNs + INTERVAL_NS;
    }

    /** Ends the sampling, because no link is degraded or being rated. */
    void stop() {
        isActive = false;
    }

    private void applyLoad(final long nowNs) {
        boolean hasChanged = false;
        for (final KnetPeer peer : table.peers()) {
            for (final PeerLink link : peer.links) {
                hasChanged |= link != null && link.capacity.onLoad(load);
            }
        }
        if (hasChanged) {
            table.selectLinks();
        }
        for (final KnetPeer peer : table.peers()) {
            measureSpares(peer, nowNs);
        }
    }

    /** Sends a train on each link that only its unknown capacity keeps from replacing another. */
    void measureSpares(final KnetPeer peer, final long nowNs) {
        final boolean needsSpare = peer.hasDegradedLink();
        for (final PeerLink link : peer.links) {
            if (link != null && !needsSpare) {
                link.capacity.forget();
            } else if (link != null && isWanted(link) && link.capacity.isTrainDue(nowNs)) {
                sendTrain(link, nowNs);
            }
        }
    }

    private boolean isWanted(final PeerLink link) {
        boolean isBetter = false;
        for (final PeerLink other : link.peer.links) {
            isBetter |= other != null && other.inUse && link.quality.isBetterThan(other.quality);
        }
        return isBetter && link.health.isUp() && table.policy() != LinkPolicy.ACTIVE;
    }

    private void sendTrain(final PeerLink link, final long nowNs) {
        if (link.socket.budget.tryTrain(nowNs)) {
            final int bytes = Math.min(link.mtu.length(), PeerLink.ETHERNET_MTU);
            link.capacity.onTrain(bytes, nowNs);
            for (int i = 0; i < LinkCapacity.TRAIN_PINGS; i++) {
                control.qualityPing(link, bytes, nowNs + i);
            }
        }
    }
}
