package org.gatun.engine.totem.srp.membership;

import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.EXITED;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.GATHERING;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.LEFT;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.LOSS_TIMEOUT;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.MEMBER;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.SILENCE_TIMEOUT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.gatun.engine.totem.srp.state.FailureDetector;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.PeerStatus;

/**
 * Sends and receives link-state probes. A probe is an {@link ExtensionEnvelope} with this body:
 * <pre>
 *  offset  size  field           type  meaning
 *       0     4  active_ms       u32   for how much longer the sender wants all nodes to probe; at least
 *                                      half of what its peers want
 *       4     a  advertisement         the sender's {@link LinkStateAdvertisement}
 *     4+a     r  relayed               any advertisements that the sender relays
 * </pre>
 * A healthy ring sends no probes. Probing starts with a lost token or a slow gather, and spreads to every node that
 * receives a probe. It ends when no link is bad and no exclusion is pending; {@link LinkStatePolicy} decides that. The
 * first advertisement also measures the link that it arrives on. Confined to the ring thread.
 */
final class LinkStateProber {
    /** How long probing continues after its last cause, in consensus timeouts. Rating the links takes one. */
    private static final int ACTIVE_TIMEOUTS = 2;
    /**
     * The size in bytes up to which a probe is filled with other nodes' advertisements. It keeps the probe within the
     * minimum MTU of IPv6, with headers and encryption.
     */
    private static final int RELAY_LIMIT = 1100;
    /** The rate in bytes per millisecond that early probes may use at a port: a quarter of the slowest supported one. */
    private static final int PORT_BYTES_PER_MS = 10_000 / Byte.SIZE / 4;

    private static final int ADVERTISEMENT = ExtensionEnvelope.BODY + Integer.BYTES;
    private static final int LENGTH_MAX = ADVERTISEMENT + LinkStateAdvertisement.LENGTH_MAX;
    private static final long NANOS_PER_MS = 1_000_000;

    private final RingContext ring;
    private final FailureDetector detector;
    private final FencingDeadline deadline;
    private final LinkStateDatabase database;
    private final Frame bytes;
    private final NodeSet described = new NodeSet();
    /** Origins whose advertisements have changed since the last tick. */
    private final NodeSet changedOrigins = new NodeSet();
    /** Members that the installed ring has just evicted. */
    private final NodeSet evicted = new NodeSet();

    private LinkStateAdvertisement sent;
    /** When the next probe is due. */
    private long dueNs;
    /** The time to which a change of content brings {@link #dueNs} forward; see {@link #holdDownNs}. */
    private long earliestNs;

    private long activeUntilNs;
    /** The part of {@link #activeUntilNs} that this node has caused itself. */
    private long wantedUntilNs;

    private long installedSeq;
    private long installedNs;
    private int incarnation;

    LinkStateProber(final RingContext ring, final FencingDeadline deadline) {
        this.deadline = deadline;
        this.ring = ring;
        this.detector = ring.detector;
        this.database = new LinkStateDatabase(ring);
        this.bytes = new Frame(ring.options.arena().allocate(LENGTH_MAX, 8));
    }

    void start(final long nowNs) {
        activeUntilNs = nowNs;
        wantedUntilNs = nowNs;
        dueNs = nowNs;
        earliestNs = nowNs;
        incarnation = ring.options.random().applyAsInt(Integer.MAX_VALUE - 1) ^ Long.hashCode(nowNs);
    }

    boolean isActive(final long nowNs) {
        return activeUntilNs - nowNs > 0;
    }

    /** Starts sending link-state probes, or extends the time for which they are sent. */
    void activate(final long nowNs) {
        activateFor(Long.MAX_VALUE, nowNs);
    }

    /** Like {@link #activate}, but for no longer than the given time unless probing already lasts longer. */
    void activateFor(final long durationNs, final long nowNs) {
        wantedUntilNs = extend(wantedUntilNs, durationNs, nowNs);
        activeUntilNs = extend(activeUntilNs, durationNs, nowNs);
    }

    private long extend(final long untilNs, final long durationNs, final long nowNs) {
        return nowNs + Math.max(untilNs - nowNs, Math.min(durationNs, ACTIVE_TIMEOUTS * detector.consensusNs()));
    }

    /** Records the ring that was just installed and the previous members that it evicted. */
    void onInstall(final NodeSet evictedMembers, final long nowNs) {
        installedSeq = ring.seq();
        installedNs = nowNs;
        evicted.set(evictedMembers);
    }

    /**
     * Processes a received probe.
     *
     * @return true if it changed the link state that this node knows
     */
    boolean onProbe(final Frame frame, final long nowNs) {
        final LinkStateAdvertisement direct = LinkStateAdvertisement.decode(frame, ADVERTISEMENT);
        if (direct == null || !isPeer(direct.origin())) {
            ring.counters.rxMsgDropped++;
            return false;
        }
        boolean changed = store(direct, nowNs);
        changed |= detector.onProbe(direct, nowNs);
        activeUntilNs = extend(
                activeUntilNs, Integer.toUnsignedLong(frame.getInt(ExtensionEnvelope.BODY)) * NANOS_PER_MS, nowNs);
        for (int at = ADVERTISEMENT + direct.length(); at < frame.length(); ) {
            final LinkStateAdvertisement relayed = LinkStateAdvertisement.decode(frame, at);
            if (relayed == null) {
                ring.counters.rxMsgDropped++;
                break;
            }
            changed |= store(relayed, nowNs);
            at += relayed.length();
        }
        return changed;
    }

    /** Stores a peer's advertisement, and returns true if its content is new. */
    private boolean store(final LinkStateAdvertisement received, final long nowNs) {
        final boolean changed = isPeer(received.origin()) && database.update(received, nowNs);
        if (changed) {
            changedOrigins.add(received.origin());
        }
        return changed;
    }

    private boolean isPeer(final int nodeId) {
        return nodeId != 0 && nodeId != ring.myId && ring.network.isConfigured(nodeId);
    }

    /**
     * Sends a probe if one is due, or if its content has changed.
     *
     * @param known the nodes of the current ring or gather
     * @return the recent advertisements of all nodes, including this one, in a new list
     */
    List<LinkStateAdvertisement> probe(final NodeSet known, final long nowNs) {
        final List<LinkStateAdvertisement> recent = database.recent(nowNs);
        if (recent.stream().anyMatch(this::hasTimedOutAMember)) {
            detector.expireTimeouts(nowNs);
        }
        final LinkStateAdvertisement own = advertise(known, nowNs);
        final List<LinkStateAdvertisement> relayed = new ArrayList<>(recent);
        final List<LinkStateAdvertisement> receivers =
                recent.stream().filter(other -> needsRelays(other, nowNs)).toList();
        relayed.removeIf(other -> !isMissedByAny(other.origin(), receivers));
        if (!own.hasSameContent(sent) || relayed.stream().anyMatch(other -> changedOrigins.contains(other.origin()))) {
            dueNs = earliestNs;
        }
        // Under back pressure a probe would only lengthen the queue.
        if (untilNextProbeNs(nowNs) <= 0 && !ring.transport.isBackPressured() && !deadline.hasExpired()) {
            send(own, relayed, nowNs);
        }
        changedOrigins.clear();
        recent.removeIf(other -> !isPeer(other.origin())
                || detector.departed().contains(other.origin())
                || detector.isDuplicate(other.origin(), nowNs));
        recent.add(own);
        return recent;
    }

    /**
     * Returns whether another member of this ring reports a timeout for any member. As in C corosync, the wait ends for
     * all members when it ends for the one with the earliest last token.
     */
    private boolean hasTimedOutAMember(final LinkStateAdvertisement other) {
        return other.ringSeq() == installedSeq && other.has(ring.myId, MEMBER) && other.hasTimedOutAMember();
    }

    /** Returns the time until the next probe; zero or less if it is due. */
    long untilNextProbeNs(final long nowNs) {
        return dueNs - nowNs;
    }

    private LinkStateAdvertisement advertise(final NodeSet known, final long nowNs) {
        if (nowNs - installedNs >= detector.silenceNs()) {
            evicted.clear();
        }
        described.set(known);
        described.merge(evicted);
        described.merge(ring.members());
        detector.addHeard(described, nowNs);
        described.remove(ring.myId);
        final int member = ring.state() == RingState.OPERATIONAL ? MEMBER : MEMBER | GATHERING;
        final long[] links = new long[described.size()];
        for (int i = 0; i < described.size(); i++) {
            final int nodeId = described.get(i);
            links[i] = LinkStateAdvertisement.link(
                    nodeId,
                    detector.status(nodeId, nowNs).ordinal()
                            | timeouts(nodeId, known, nowNs)
                            | (ring.members().contains(nodeId) ? member : 0));
        }
        return new LinkStateAdvertisement(
                ring.myId, incarnation, sent == null ? ring.firstSeq() : sent.sequence() + 1, installedSeq, links);
    }

    /**
     * Returns the departure and timeout flags for a node. Timeouts run only for nodes in a gather. Those that ended the
     * last ring are repeated for a while.
     */
    private int timeouts(final int nodeId, final NodeSet known, final long nowNs) {
        if (detector.left().contains(nodeId)) {
            return LEFT;
        }
        if ((ring.state() == RingState.OPERATIONAL || !known.contains(nodeId)) && !evicted.contains(nodeId)) {
            return 0;
        }
        return (detector.departed().contains(nodeId) ? EXITED : 0)
                | (detector.untilSilenceTimeoutNs(nodeId, nowNs) <= 0 ? SILENCE_TIMEOUT : 0)
                | (detector.untilLossTimeoutNs(nodeId, nowNs) <= 0 ? LOSS_TIMEOUT : 0);
    }

    private void send(final LinkStateAdvertisement own, final List<LinkStateAdvertisement> others, final long nowNs) {
        ExtensionEnvelope.beginFrame(bytes, ring.myId, ExtensionEnvelope.PROBE);
        // A duration does not shrink in transit, so passing on all of a peer's would prolong probing with each
        // exchange.
        final long wantedNs = Math.max(wantedUntilNs - nowNs, (activeUntilNs - nowNs) / 2);
        bytes.putInt(ExtensionEnvelope.BODY, Math.clamp(wantedNs / NANOS_PER_MS, 0, Integer.MAX_VALUE));
        sent = own;
        int length = own.encode(bytes, ADVERTISEMENT);
        // Rotate at random, so that all advertisements are relayed eventually even if they do not fit into one probe.
        Collections.rotate(others, others.isEmpty() ? 0 : ring.options.random().applyAsInt(others.size()));
        for (final LinkStateAdvertisement other : others) {
            if (length + other.length() <= RELAY_LIMIT) {
                length = other.encode(bytes, length);
            }
        }
        ring.network.useAllLinks();
        ring.multicastToOthers(bytes, length);
        ring.network.useLinkPolicy();
        dueNs = nowNs + detector.intervalNs();
        earliestNs = nowNs + holdDownNs(length);
    }

    /**
     * Returns for how long no probe follows one of the given length, at most one interval. Each peer sends a similar one to
     * the same ports. If they overflowed a port, the losses would change the ratings, and so cause more and longer probes.
     * The jitter keeps the nodes from sending at the same moment (RFC 5148, 5.2).
     */
    private long holdDownNs(final int length) {
        final int ms =
                (int) Math.min(described.size() * length / PORT_BYTES_PER_MS, detector.intervalNs() / NANOS_PER_MS);
        return (ms - ring.options.random().applyAsInt(ms / 2)) * NANOS_PER_MS;
    }

    /**
     * Returns whether relays can help a node. If it misses this node's probes too, its port may be congested, and longer
     * probes would keep it so. It then gets relays only while it is about to be excluded, to give up its quorum in time.
     */
    private boolean needsRelays(final LinkStateAdvertisement receiver, final long nowNs) {
        return receiver.status(ring.myId).isAtLeast(PeerStatus.USABLE)
                || (receiver.has(ring.myId, GATHERING)
                        && detector.untilLossTimeoutNs(receiver.origin(), nowNs) < detector.silenceNs());
    }

    private static boolean isMissedByAny(final int origin, final List<LinkStateAdvertisement> receivers) {
        return receivers.stream()
                .anyMatch(receiver ->
                        receiver.origin() != origin && !receiver.status(origin).isAtLeast(PeerStatus.USABLE));
    }

    /** Multicasts a beacon, which announces this node to others without making their ring start a membership change. */
    void sendBeacon() {
        if (!ring.transport.isBackPressured()) {
            ExtensionEnvelope.beginFrame(bytes, ring.myId, ExtensionEnvelope.BEACON);
            ring.multicastToOthers(bytes, ExtensionEnvelope.BODY);
        }
    }
}
