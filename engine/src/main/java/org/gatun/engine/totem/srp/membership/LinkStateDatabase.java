package org.gatun.engine.totem.srp.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * The latest advertisement of each other node, received directly or relayed.
 *
 * <p>An advertisement ages from the moment its sequence number was first seen, so relaying cannot keep it alive. Two
 * incarnations of one node id that both keep advertising are two running hosts. Confined to the ring thread.
 */
final class LinkStateDatabase {
    /**
     * The number of incarnation changes that indicates two hosts with one node id. A restart changes the incarnation
     * once, and late relayed copies can change it back and forth once more.
     */
    private static final int DUPLICATE_CHANGES = 6;

    private static final class Entry {
        private LinkStateAdvertisement latest;
        private long receivedNs;
        /** The last advertisement of the previous incarnation, or null. */
        private LinkStateAdvertisement previous;

        private int incarnationChanges;
        private long changedNs;
    }

    private final RingContext ring;
    private final Map<Integer, Entry> entries = new TreeMap<>();

    LinkStateDatabase(final RingContext ring) {
        this.ring = ring;
    }

    /**
     * Stores an advertisement unless a later one is known.
     *
     * @return true if it differs in content from the recent one that it replaces
     */
    boolean update(final LinkStateAdvertisement received, final long nowNs) {
        Entry entry = entries.get(received.origin());
        if (entry == null) {
            entries.keySet().removeIf(nodeId -> !ring.network.isConfigured(nodeId));
            if (entries.size() == NodeSet.MAX - 1) {
                return false;
            }
            entry = new Entry();
            entries.put(received.origin(), entry);
        } else if (nowNs - entry.receivedNs < ring.detector.timeoutNs()
                && (supersedes(entry.latest, received) || supersedes(entry.previous, received))) {
            // Ignore a stale advertisement. The time limit above lets a node that was restored from a snapshot
            // advertise again.
            return false;
        } else if (entry.latest.incarnation() != received.incarnation()) {
            onIncarnationChange(entry, received, nowNs);
        }
        final boolean changed = !isRecent(entry, nowNs) || !received.hasSameContent(entry.latest);
        entry.latest = received;
        entry.receivedNs = nowNs;
        return changed;
    }

    private static boolean supersedes(final LinkStateAdvertisement known, final LinkStateAdvertisement received) {
        return known != null
                && known.incarnation() == received.incarnation()
                && received.sequence() - known.sequence() <= 0;
    }

    private void onIncarnationChange(final Entry entry, final LinkStateAdvertisement received, final long nowNs) {
        final boolean alternates = entry.previous != null
                && entry.previous.incarnation() == received.incarnation()
                && nowNs - entry.changedNs < ring.detector.timeoutNs();
        if (!alternates) {
            entry.incarnationChanges = 1;
        } else if (entry.incarnationChanges < DUPLICATE_CHANGES && ++entry.incarnationChanges == DUPLICATE_CHANGES) {
            ring.trace.duplicateNode(received.origin());
        }
        if (entry.incarnationChanges == DUPLICATE_CHANGES) {
            ring.detector.onDuplicate(received.origin(), nowNs);
        }
        entry.previous = entry.latest;
        entry.changedNs = nowNs;
    }

    /** Returns the recent advertisements in a new list. */
    List<LinkStateAdvertisement> recent(final long nowNs) {
        final List<LinkStateAdvertisement> recent = new ArrayList<>();
        for (final Entry entry : entries.values()) {
            if (isRecent(entry, nowNs)) {
                recent.add(entry.latest);
            }
        }
        return recent;
    }

    private boolean isRecent(final Entry entry, final long nowNs) {
        return entry.latest != null && nowNs - entry.receivedNs < ring.detector.silenceNs();
    }
}
