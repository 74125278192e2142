package org.gatun.engine.transport.knet.link;

import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.frame.DuplicateMessageFilter;
import org.gatun.engine.transport.knet.frame.KnetFragmentAssembler;
import org.gatun.engine.transport.knet.frame.KnetFrame;

/**
 * The state of a remote knet node: its links (up to eight), and which of its messages have been received. Not
 * thread-safe.
 */
public final class KnetPeer {
    /** Decides the format of the frames to and from the peer. */
    public enum SessionState {
        /** Frames use knet's format. A link then comes up only if the peer does not support session keys. */
        NONE,
        /** Frames use session keys. Only the handshake is accepted in knet's format. */
        ESTABLISHED,
        /** The peer is stopping. It gets only challenges, since libknet may follow it and logs all else as an error. */
        CLOSED
    }

    /** How the frames for a peer are sealed. */
    public enum Format {
        /** knet's format, under the shared key or in plaintext. */
        LEGACY,
        /** A {@code SessionDatagram}. */
        SESSION,
        /** The peer has closed its session and gets only pings, in knet's format. */
        PINGS_ONLY
    }

    public final int nodeId;
    public final DuplicateMessageFilter window = new DuplicateMessageFilter();
    public final KnetFragmentAssembler reassembly;
    final LinkMeasurement measurement = new LinkMeasurement();
    /** The links to this peer, indexed by link number; {@code null} for unconfigured links. */
    public final PeerLink[] links = new PeerLink[KnetFrame.LINKS];

    /** Written only by the session layer. Other threads may read it. */
    public SessionState sessionState = SessionState.NONE;
    /** The links selected for the next message. The first {@link #selectedCount} entries are valid. */
    public final PeerLink[] selectedLinks = new PeerLink[KnetFrame.LINKS];

    public int selectedCount;
    /** Whether the peer has replied to a ping that announced this node's restart. */
    boolean knowsThisNode;
    /** Whether the peer's last ping was sent by libknet. */
    boolean usesLibknet;
    /** Whether the next {@link #measurement} must have full pings. */
    boolean needsFullPings;
    /** The link state that {@link LinkMonitor} last logged for this peer. */
    int loggedLinks = -1;

    private int lastTimed;
    /** The highest extended sequence number that had been received at the last periodic ping. */
    private long highestAtLastTimed;

    private int lastUntimed;
    private boolean dataSinceTimed;
    private boolean dataSinceUntimed;
    private int roundRobinIndex;

    KnetPeer(final int nodeId, final KnetFragmentAssembler reassembly) {
        this.nodeId = nodeId;
        this.reassembly = reassembly;
    }

    /** Returns the link with a number from a frame, or {@code null} if there is none. */
    public PeerLink link(final int number) {
        return number >= 0 && number < links.length ? links[number] : null;
    }

    /** Returns whether the peer is reachable and runs libknet, with C corosync or with Gatun. */
    public boolean isReachableWithLibknet() {
        return usesLibknet && isReachable();
    }

    public Format format(final KeyRing keys) {
        if (sessionState == SessionState.NONE || keys.derivation() == null) {
            return Format.LEGACY;
        }
        return sessionState == SessionState.ESTABLISHED ? Format.SESSION : Format.PINGS_ONLY;
    }

    /** Records received data and returns its extended sequence number; see {@link DuplicateMessageFilter#advanceTo}. */
    public long onData(final int sequence) {
        dataSinceTimed = true;
        dataSinceUntimed = true;
        return window.advanceTo(sequence);
    }

    /**
     * Updates the sequence window from a ping, and detects a restart of the peer: periodic pings carry 0 until the peer
     * has sent a message. Unlike libknet, this also detects the restart of a peer that exited after its first message
     * without sending another ping.
     */
    void onPing(final int sequence, final int timed) {
        if (timed != 0) {
            final boolean hasRestarted = sequence == 0 && (lastTimed != 0 || dataSinceTimed);
            if (hasRestarted || (usesLibknet && isBehindWindow(sequence))) {
                window.restart();
            }
            highestAtLastTimed = window.highest();
            lastTimed = sequence;
            dataSinceTimed = false;
        } else {
            if (sequence != lastUntimed && !dataSinceUntimed) {
                window.restart();
            }
            lastUntimed = sequence;
            dataSinceUntimed = false;
            window.advanceTo(sequence);
        }
    }

    /**
     * Returns whether the peer's counter has advanced since its last periodic ping, but is still behind a number that had been
     * received by then. That number is of an earlier process: its message was late, or the pings with 0 were lost.
     */
    private boolean isBehindWindow(final int sequence) {
        final boolean hasAdvanced = (short) (sequence - lastTimed) > 0;
        final boolean isBehind = (short) (sequence - (int) highestAtLastTimed) < 0;
        return hasAdvanced && isBehind && window.highest() == highestAtLastTimed;
    }

    /** Returns whether at least one link is up. */
    public boolean isReachable() {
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

    boolean hasDegradedLink() {
        for (final PeerLink link : links) {
            if (link != null && link.quality.isDegraded()) {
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

    /**
     * Selects the links for the next message among those that are up. Overdue links are the last resort. Among the
     * others, {@link LinkQuality} decides, and then the priority.
     *
     * @param all whether to select every link that is up, whatever the policy
     */
    void selectLinks(final LinkPolicy policy, final boolean all) {
        selectUpLinks(policy != LinkPolicy.ACTIVE && hasLink(LinkHealth.State.UP));
        if (selectedCount == 0) {
            // The sequence number may wrap before the peer is reachable again.
            window.restart();
        } else if (policy != LinkPolicy.ACTIVE) {
            deselectWorseLinks();
        }
        if (policy == LinkPolicy.PASSIVE && selectedCount > 1) {
            for (int i = 1; i < selectedCount; i++) {
                if (selectedLinks[i].priority() > selectedLinks[0].priority()) {
                    selectedLinks[0] = selectedLinks[i];
                }
            }
            selectedCount = 1;
        }
        markLinksInUse();
        if (all) {
            selectUpLinks(/* skipOverdue= */ false);
        } else if (policy == LinkPolicy.ROUND_ROBIN && selectedCount > 0) {
            roundRobinIndex = (roundRobinIndex + 1) % selectedCount;
            selectedLinks[0] = selectedLinks[roundRobinIndex];
            selectedCount = 1;
        }
    }

    private void selectUpLinks(final boolean skipOverdue) {
        selectedCount = 0;
        for (final PeerLink link : links) {
            if (link != null && (skipOverdue ? link.health.state() == LinkHealth.State.UP : link.health.isUp())) {
                selectedLinks[selectedCount++] = link;
            }
        }
    }

    /** Deselects each link that is worse than another. That relation has no cycles, so one link always remains. */
    private void deselectWorseLinks() {
        int worse = 0;
        for (int i = 0; i < selectedCount; i++) {
            for (int j = 0; j < selectedCount; j++) {
                worse |= isBetter(selectedLinks[j], selectedLinks[i]) ? 1 << i : 0;
            }
        }
        final int candidates = selectedCount;
        selectedCount = 0;
        for (int i = 0; i < candidates; i++) {
            if ((worse & 1 << i) == 0) {
                selectedLinks[selectedCount++] = selectedLinks[i];
            }
        }
    }

    /** Pings are short and few, so a link replaces another only if it is known to pass long packets, and enough of them. */
    private static boolean isBetter(final PeerLink link, final PeerLink other) {
        final boolean passesLongPackets = !link.blackHole.isBlocked()
                && (link.mtu.isFixed() || link.mtu.length() > PathMtuDiscovery.DATAGRAM_MIN);
        return link.quality.isBetterThan(other.quality) && passesLongPackets && link.capacity.suffices();
    }

    private void markLinksInUse() {
        for (final PeerLink link : links) {
            if (link != null) {
                boolean selected = false;
                for (int i = 0; i < selectedCount; i++) {
                    selected |= selectedLinks[i] == link;
                }
                link.inUse = selected;
            }
        }
    }
}
