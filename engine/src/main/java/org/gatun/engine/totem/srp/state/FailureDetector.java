package org.gatun.engine.totem.srp.state;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.PeerStatus;

/**
 * Rates each peer by what this node has received from it, and decides when a fault has lasted long enough to act on.
 *
 * <pre>
 *  from       event                                           to
 *  SILENT     a probe, after 4 lost ones or a timeout         PROBATION, with an empty window
 *  any        a probe, after 8 lost ones                      PROBATION, with an empty window
 *  SILENT     a probe that was only late                      as below, but not CLEAN at once
 *  any other  a probe; fewer than 3 in the window             PROBATION
 *  any other  a probe; at least 1/4 lost, of fewer than 16    PROBATION
 *  any other  a probe; at least 1/4 lost, of 16 or more       LOSSY
 *  any other  a probe; at most 1/12 lost, of 16 or more       CLEAN; of 32 if it was silent while another was heard
 *  any other  a probe; otherwise                              USABLE
 *  any        no probe for 8 intervals                        SILENT
 *  any        a leave, a withdrawal or a valid exit notice    SILENT and departed
 *  any        a probe, while two processes use the id         unchanged, and so SILENT soon
 *  departed   a join, a new incarnation, or a new ring        SILENT, then as above
 * </pre>
 * The window holds the last 32 probes. A status alone never excludes a node. That also takes an expired timeout: token
 * + consensus has passed since the last token, as in C corosync, and the link has been {@code SILENT}, or below {@code
 * USABLE}, for longer than any outage that must be tolerated. Either direction counts, so that both ends of a link time
 * out together (the two-way check of RFC 2328, 10.1).
 *
 * <p>Only frames that the transport has authenticated, and exit notices, reach this class. ICMP errors and link states
 * of the transport do not. Confined to the ring thread.
 */
public final class FailureDetector {
    /** Size of the probe window, which is also the number of probes sent per consensus timeout. */
    static final int WINDOW = Integer.SIZE;

    /** The intervals without a probe that make a peer {@code SILENT}. Loss of a quarter does so once in 65,536 probes. */
    private static final int SILENT_INTERVALS = WINDOW / 4;

    /** The customary detection multiplier of BFD (RFC 5880). One stray or duplicated probe admits no peer. */
    private static final int PROBATION_PROBES = 3;
    /** The probes for a first rating. At the 3 % loss that a ring must tolerate, one such rating in 900 is lossy. */
    private static final int RATED_PROBES = WINDOW / 2;
    /** Loss of a quarter in each direction ends almost every second rotation, at which exponential backoff diverges. */
    private static final int LOSSY_ONE_IN = 4;
    /** A full window is clean 93 % of the time at 3 % loss, and 0.7 % of the time on a lossy link. */
    private static final int CLEAN_ONE_IN = 12;

    private static final long NANOS_PER_MS = 1_000_000;

    private static final class Peer {
        private PeerStatus status = PeerStatus.SILENT;
        private int incarnation;
        private int sequence;
        /** The recent probes from this peer, one bit each: 1 if received, 0 if lost. The lowest bit is the latest. */
        private int window;

        private int windowLength;
        /** Whether the window began while another peer had been heard for a while. */
        private boolean isReturning;

        private long heardNs;
        /** When the last join arrived. */
        private long joinNs;
        /** When probes last passed in both directions, well enough that the peer could not exclude this node. */
        private long twoWayNs;
        /** When the link to this peer was last usable in both directions. */
        private long usableNs;
        /** When it was last usable while both ends heard the same members. A node's fault begins with its first bad link. */
        private long faultlessNs;
        /** When two processes were last seen to use the node id. */
        private long duplicateNs;

        private boolean duplicate;
        private int capabilities;
    }

    private final RingContext ring;
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private final NodeSet departed = new NodeSet();
    /** Those of {@link #departed} that have left or withdrawn. The others have exited. */
    private final NodeSet left = new NodeSet();
    /** The members of the last complete commit token, whose ring may have been installed. */
    private final NodeSet committed = new NodeSet();
    /** Their exit notice commitments, in the same order. A used commitment is zeroed. */
    private byte[] commitments = {};

    private long timeoutsStartNs;
    /** The limit of {@link #restartConsensus}. */
    private long latestStartNs;
    /** True once a pause of this process has postponed the running failure detection timeouts. */
    private boolean deferred;

    FailureDetector(final RingContext ring) {
        this.ring = ring;
    }

    /** Returns the time between two periodic probes. */
    public long intervalNs() {
        return Math.max(1, ring.parameters().consensus() / WINDOW) * NANOS_PER_MS;
    }

    /** Returns how long a probe counts as recent. */
    public long silenceNs() {
        return SILENT_INTERVALS * intervalNs();
    }

    public long consensusNs() {
        return ring.parameters().consensus() * NANOS_PER_MS;
    }

    /** Returns token + consensus: the time after the last token at which C corosync excludes a silent member. */
    public long timeoutNs() {
        return ((long) ring.parameters().token() + ring.parameters().consensus()) * NANOS_PER_MS;
    }

    /** Restarts the failure detection timeouts of all peers from the given time. */
    public void startTimeouts(final long startNs) {
        timeoutsStartNs = startNs;
        latestStartNs = startNs + consensusNs();
        deferred = false;
    }

    /** Leaves each peer one consensus timeout from now, but postpones the timeouts by at most that much in all. */
    public void restartConsensus(final long nowNs) {
        final long startNs = nowNs - timeoutNs() + consensusNs();
        if (!hasTimeoutElapsed(nowNs)) {
            timeoutsStartNs += Math.max(0, Math.min(startNs - timeoutsStartNs, latestStartNs - timeoutsStartNs));
        }
    }

    /**
     * Treats the sum of the token and consensus timeouts as elapsed. Each peer's fault must still have lasted long
     * enough by itself.
     */
    public void expireTimeouts(final long nowNs) {
        timeoutsStartNs = nowNs - timeoutNs();
    }

    /**
     * Accounts for a pause of this process, during which it could neither receive nor answer probes.
     *
     * <p>The pause does not count against a link that worked when it began. Other links get two probe intervals to
     * read what has arrived, but only once unless the pause lasted a consensus timeout. More would let a node that is
     * cut off and short of CPU keep its quorum after it has been excluded.
     */
    public void onPause(final long startNs, final long nowNs) {
        for (final Peer peer : peers.values()) {
            peer.twoWayNs = skipPause(peer, peer.twoWayNs, startNs, nowNs);
            peer.usableNs = skipPause(peer, peer.usableNs, startNs, nowNs);
        }
        final boolean isLong = nowNs - startNs >= consensusNs();
        if ((!deferred || isLong) && nowNs - timeoutsStartNs > timeoutNs() - 2 * intervalNs()) {
            deferred = true;
            timeoutsStartNs = nowNs - timeoutNs() + 2 * intervalNs();
        }
    }

    private long skipPause(final Peer peer, final long lastGoodNs, final long startNs, final long nowNs) {
        final long ageNs = startNs - lastGoodNs;
        // A timestamp later than the last probe has already been advanced over an earlier pause.
        return ageNs < silenceNs() && peer.heardNs - lastGoodNs >= 0 ? nowNs - Math.max(0, ageNs) : lastGoodNs;
    }

    /** Returns true if the sum of the token and consensus timeouts has passed since failure detection started. */
    public boolean hasTimeoutElapsed(final long nowNs) {
        return nowNs - timeoutsStartNs >= timeoutNs();
    }

    /**
     * Counts a probe that came directly from its origin.
     *
     * @return true if the peer's status changed
     */
    public boolean onProbe(final LinkStateAdvertisement probe, final long nowNs) {
        final Peer peer = peer(probe.origin(), nowNs);
        if (peer == null || isDuplicate(probe.origin(), nowNs)) {
            return false;
        }
        if (probe.incarnation() != peer.incarnation) {
            // A node that has restarted into a ring without this one sends probes, but no join.
            onRunning(probe.origin());
        }
        final PeerStatus before = status(peer, nowNs);
        final int distance = probe.sequence() - peer.sequence;
        // After a pause this node reads old probes late, so a long gap need not follow a silence.
        final boolean confirmsSilence = distance > SILENT_INTERVALS / 2 || nowNs - peer.heardNs >= timeoutNs();
        final boolean wasOutage = distance > SILENT_INTERVALS || (before == PeerStatus.SILENT && confirmsSilence);
        if (wasOutage || probe.incarnation() != peer.incarnation) {
            peer.isReturning = hearsAnotherSteadily(peer, nowNs);
            peer.window = 1;
            peer.windowLength = 1;
        } else if (distance > 0) {
            if (before == PeerStatus.SILENT && peer.status == PeerStatus.CLEAN) {
                // A node that resumes from a pause must not tie with one that has run throughout.
                peer.window = (1 << PROBATION_PROBES) - 1;
                peer.windowLength = PROBATION_PROBES;
            }
            peer.window = distance < WINDOW ? peer.window << distance | 1 : 1;
            peer.windowLength = (int) Math.min(WINDOW, (long) peer.windowLength + distance);
        } else {
            // A reordered probe was not lost.
            peer.window |= distance > -peer.windowLength ? 1 << -distance : 0;
            return false;
        }
        peer.incarnation = probe.incarnation();
        peer.sequence = probe.sequence();
        peer.capabilities |= ProtocolExtension.LINK_STATE.bit();
        peer.heardNs = nowNs;
        peer.status = rate(peer);
        final PeerStatus outgoing = probe.status(ring.myId);
        if (peer.status.isAtLeast(PeerStatus.USABLE) && outgoing.isAtLeast(PeerStatus.USABLE)) {
            peer.usableNs = nowNs;
            peer.twoWayNs = nowNs;
            if (hearsSameMembers(probe, nowNs)) {
                peer.faultlessNs = nowNs;
            }
        } else if (outgoing == PeerStatus.SILENT) {
            // The peer reports silence only some time after it began.
            peer.twoWayNs = nowNs - Math.max(nowNs - peer.twoWayNs, silenceNs());
        } else if (!hasMajorityWithoutThisNode(probe)) {
            peer.twoWayNs = nowNs;
        }
        return peer.status != before;
    }

    private boolean hearsAnotherSteadily(final Peer peer, final long nowNs) {
        return peers.values().stream()
                .anyMatch(other -> other != peer
                        && other.windowLength >= SILENT_INTERVALS
                        && status(other, nowNs) != PeerStatus.SILENT);
    }

    private boolean hearsSameMembers(final LinkStateAdvertisement probe, final long nowNs) {
        for (int i = 0; i < ring.members().size(); i++) {
            final int nodeId = ring.members().get(i);
            if (nodeId != ring.myId
                    && nodeId != probe.origin()
                    && (status(nodeId, nowNs) == PeerStatus.SILENT) != (probe.status(nodeId) == PeerStatus.SILENT)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns true if the sender and other nodes that it may receive well hold a majority. They can exclude this node
     * for loss, so a stray probe from them must not keep it in its ring.
     */
    private boolean hasMajorityWithoutThisNode(final LinkStateAdvertisement probe) {
        final TotemParameters p = ring.parameters();
        final int[] others = probe.nodeIds()
                .filter(nodeId -> nodeId != ring.myId
                        && probe.status(nodeId) != PeerStatus.SILENT
                        && probe.status(nodeId) != PeerStatus.LOSSY)
                .toArray();
        return others.length > 0 && p.isMajority(p.votesOf(others) + p.votesOf(probe.origin()));
    }

    private static PeerStatus rate(final Peer peer) {
        final int probes = peer.windowLength;
        final int lost = probes - Integer.bitCount(peer.window);
        if (probes < PROBATION_PROBES) {
            return PeerStatus.PROBATION;
        }
        if (lost * LOSSY_ONE_IN >= probes) {
            return probes < RATED_PROBES ? PeerStatus.PROBATION : PeerStatus.LOSSY;
        }
        // A flapping node whose links come up one by one must not tie with a node that has been heard throughout.
        final int probesForClean = peer.isReturning ? WINDOW : RATED_PROBES;
        return probes >= probesForClean && lost * CLEAN_ONE_IN <= probes ? PeerStatus.CLEAN : PeerStatus.USABLE;
    }

    /** Restarts the timeouts of a node that has just become part of the gather. */
    public void onCandidate(final int nodeId, final long nowNs) {
        final Peer peer = peer(nodeId, nowNs);
        if (peer != null) {
            peer.twoWayNs = nowNs;
            peer.usableNs = nowNs;
        }
    }

    /** Records that two processes use the node id. Its probes are ignored until token + consensus has passed. */
    public void onDuplicate(final int nodeId, final long nowNs) {
        final Peer peer = peer(nodeId, nowNs);
        if (peer != null) {
            peer.duplicate = true;
            peer.duplicateNs = nowNs;
        }
    }

    /** Returns true while two processes use the node id. */
    public boolean isDuplicate(final int nodeId, final long nowNs) {
        final Peer peer = peers.get(nodeId);
        return peer != null && peer.duplicate && nowNs - peer.duplicateNs < timeoutNs();
    }

    /** Records the capabilities in a peer's join or merge detect. */
    public void onCapabilities(final int nodeId, final int capabilities, final long nowNs) {
        final Peer peer = peer(nodeId, nowNs);
        if (peer != null) {
            peer.capabilities = capabilities;
        }
    }

    /** Records the arrival of a join, whatever its content. */
    public void onJoinReceived(final int nodeId, final long nowNs) {
        final Peer peer = peer(nodeId, nowNs);
        if (peer != null) {
            peer.joinNs = nowNs;
        }
    }

    /** Returns the time since the peer's last join; at least token + consensus if it has sent none. */
    public long sinceJoinNs(final int nodeId, final long nowNs) {
        final Peer peer = peers.get(nodeId);
        return peer == null ? timeoutNs() : nowNs - peer.joinNs;
    }

    /** Returns true if the peer last announced the capability. */
    public boolean supports(final int nodeId, final ProtocolExtension capability) {
        final Peer peer = peers.get(nodeId);
        return peer != null && capability.isIn(peer.capabilities);
    }

    /**
     * Returns the state of a peer, creating it if necessary. Returns null for this node, or if the table is full, which
     * only forged node ids can cause.
     */
    private Peer peer(final int nodeId, final long nowNs) {
        Peer peer = peers.get(nodeId);
        if (peer == null && peers.size() == NodeSet.MAX) {
            peers.keySet().removeIf(known -> !ring.network.isConfigured(known));
        }
        if (peer == null && nodeId != ring.myId && peers.size() < NodeSet.MAX) {
            peer = new Peer();
            peer.heardNs = nowNs - timeoutNs();
            peer.joinNs = peer.heardNs;
            peer.twoWayNs = peer.heardNs;
            peer.usableNs = peer.heardNs;
            peer.faultlessNs = peer.heardNs;
            peers.put(nodeId, peer);
        }
        return peer;
    }

    /**
     * Returns the member whose exit notice has this hash, or 0 if there is none. The commitment is used up, so that a
     * repeated notice cannot act on the member's next incarnation.
     */
    public int takeCommitment(final byte[] commitment) {
        for (int at = 0; at < commitments.length; at += commitment.length) {
            if (Arrays.equals(commitments, at, at + commitment.length, commitment, 0, commitment.length)) {
                Arrays.fill(commitments, at, at + commitment.length, (byte) 0);
                return committed.get(at / commitment.length);
            }
        }
        return 0;
    }

    /** Records a leave message or a withdrawal, and returns true unless the node has sent one before. */
    public boolean onLeave(final int nodeId) {
        departed.add(nodeId);
        return left.add(nodeId);
    }

    /** Records a valid exit notice, and returns true if the node had not departed before. */
    public boolean onExit(final int nodeId) {
        return departed.add(nodeId);
    }

    /** Records that a node runs again, if it had departed. */
    public void onRunning(final int nodeId) {
        departed.remove(nodeId);
        left.remove(nodeId);
    }

    /** Returns the nodes that have left or withdrawn since the last ring; read-only. */
    public NodeSet left() {
        return left;
    }

    /** Returns the nodes that have left, withdrawn or exited since the last ring; read-only. */
    public NodeSet departed() {
        return departed;
    }

    /**
     * Replaces the commitments with those of a complete commit token. From now on other members may install its ring,
     * so the notice of an earlier incarnation must no longer count.
     */
    public void onCommitted(final CommitToken token) {
        committed.set(token.members);
        commitments = Arrays.copyOf(
                token.commitments,
                ProtocolExtension.EXIT_NOTICE.isIn(token.capabilities)
                        ? committed.size() * ExitNotice.COMMITMENT_LENGTH
                        : 0);
    }

    /** Called when a ring has been installed. */
    public void onInstall() {
        departed.clear();
        left.clear();
    }

    /** Adds the peers that are not {@code SILENT} to a set. */
    public void addHeard(final NodeSet nodes, final long nowNs) {
        peers.forEach((nodeId, peer) -> {
            if (status(peer, nowNs) != PeerStatus.SILENT) {
                nodes.add(nodeId);
            }
        });
    }

    public PeerStatus status(final int nodeId, final long nowNs) {
        final Peer peer = peers.get(nodeId);
        return peer == null || departed.contains(nodeId) ? PeerStatus.SILENT : status(peer, nowNs);
    }

    private PeerStatus status(final Peer peer, final long nowNs) {
        return nowNs - peer.heardNs < silenceNs() ? peer.status : PeerStatus.SILENT;
    }

    /** Returns the time until the peer has been silent for too long; zero or less if it has. */
    public long untilSilenceTimeoutNs(final int nodeId, final long nowNs) {
        final Peer peer = peers.get(nodeId);
        return untilTimeoutNs(peer, peer == null ? timeoutsStartNs : peer.twoWayNs, nowNs);
    }

    /** Returns the time until the peer's link has been lossy or silent for too long; zero or less if it has. */
    public long untilLossTimeoutNs(final int nodeId, final long nowNs) {
        final Peer peer = peers.get(nodeId);
        return untilTimeoutNs(peer, peer == null ? timeoutsStartNs : peer.usableNs, nowNs);
    }

    private long untilTimeoutNs(final Peer peer, final long lastGoodNs, final long nowNs) {
        final long linkFaultNs = nowNs - lastGoodNs;
        final long nodeFaultNs = peer == null ? linkFaultNs : Math.max(linkFaultNs, nowNs - peer.faultlessNs);
        return Math.max(
                timeoutNs() - (nowNs - timeoutsStartNs),
                Math.max(faultTimeoutNs() - linkFaultNs, nodeFaultTimeoutNs() - nodeFaultNs));
    }

    /**
     * Returns how long the fault of a node must last, whatever has ended the ring. That is as long as in a working ring,
     * whose last token can precede a fault by one retransmission period. This period also lets a minority form its ring
     * before the fencing deadline.
     */
    private long nodeFaultTimeoutNs() {
        return timeoutNs() - ring.parameters().tokenRetransmit() * NANOS_PER_MS;
    }

    /**
     * Returns how long the fault of each link must last. C corosync allows a consensus timeout. That can
     * be less than the longest tolerated outage appears to last, as the link has to recover and be rated afterwards.
     */
    private long faultTimeoutNs() {
        final TotemParameters p = ring.parameters();
        final long outageNs = ((long) p.token() - p.tokenRetransmit() + ring.network.linkRecoveryMs()) * NANOS_PER_MS
                + (PROBATION_PROBES + 1) * intervalNs();
        return Math.min(timeoutNs(), Math.max(consensusNs(), outageNs));
    }
}
