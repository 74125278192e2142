package org.gatun.engine.transport.knet;

/**
 * A node at the other end of up to eight links: which of its messages have come, and by which links it is reached. One
 * thread.
 */
final class KnetPeer {
    final int nodeId;
    final SequenceWindow window = new SequenceWindow();
    final Reassembly reassembly;
    /** By link, {@code null} where there is none. */
    final PeerLink[] links = new PeerLink[KnetFrame.LINKS];
    /** Those by which the next message goes, {@link #inUse} of them. */
    final PeerLink[] used = new PeerLink[KnetFrame.LINKS];
    int inUse;
    /** It has answered a ping that says that this node began anew. */
    boolean knowsThisNode;
    /** Whether its last ping came from libknet. */
    boolean usesLibknet;
    /** What the log was last told of the links that are up: see {@link LinkMonitor}. */
    int loggedLinks = -1;
    private int lastTimed;
    private int lastUntimed;
    private boolean dataSinceTimed;
    private boolean dataSinceUntimed;
    private int turn;

    KnetPeer(final int nodeId, final Reassembly reassembly) {
        this.nodeId = nodeId;
        this.reassembly = reassembly;
    }

    /** The number of a message whose data have come; see {@link SequenceWindow#reach}. */
    long onData(final int sequence) {
        dataSinceTimed = true;
        dataSinceUntimed = true;
        return window.reach(sequence);
    }

    /**
     * Pings keep the window in step with the node's numbers, and tell that it began anew: timed ones say 0 until it has
     * sent a message. One that ended soon after its first message may have sent no other ping, which libknet does not
     * notice.
     */
    void onPing(final int sequence, final int timed) {
        if (timed != 0) {
            if (sequence == 0 && (lastTimed != 0 || dataSinceTimed)) {
                window.restart();
            }
            lastTimed = sequence;
            dataSinceTimed = false;
        } else {
            if (sequence != lastUntimed && !dataSinceUntimed) {
                window.restart();
            }
            lastUntimed = sequence;
            dataSinceUntimed = false;
            window.reach(sequence);
        }
    }

    /** Whether any link is up. */
    boolean isReachable() {
        return linksUp() > 0;
    }

    private boolean hasLink(final LinkHealth.State state) {
        for (final PeerLink link : links) {
            if (link != null && link.health.state() == state) {
                return true;
            }
        }
        return false;
    }

    int linksUp() {
        int up = 0;
        for (final PeerLink link : links) {
            up += link != null && link.health.isUp() ? 1 : 0;
        }
        return up;
    }

    /** Selects the links for the next message among those that are up. Overdue links are the last resort. */
    void choose(final LinkPolicy policy) {
        inUse = 0;
        final boolean skipOverdue = policy != LinkPolicy.ACTIVE && hasLink(LinkHealth.State.UP);
        for (final PeerLink link : links) {
            if (link != null && (skipOverdue ? link.health.state() == LinkHealth.State.UP : link.health.isUp())) {
                used[inUse++] = link;
            }
        }
        if (inUse == 0) {
            // The sequence number may wrap before the peer is reachable again.
            window.restart();
        } else if (policy == LinkPolicy.PASSIVE) {
            for (int i = 1; i < inUse; i++) {
                if (used[i].priority() > used[0].priority()) {
                    used[0] = used[i];
                }
            }
            inUse = 1;
        } else if (policy == LinkPolicy.ROUND_ROBIN) {
            turn = (turn + 1) % inUse;
            used[0] = used[turn];
            inUse = 1;
        }
    }
}
