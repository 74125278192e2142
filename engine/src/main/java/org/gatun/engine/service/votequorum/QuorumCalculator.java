package org.gatun.engine.service.votequorum;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.journal.VoteCount;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.slf4j.Logger;

/**
 * The votequorum arithmetic: computes the votes required for quorum and whether this partition has them. Sends and
 * receives no messages. Confined to the ring thread.
 */
final class QuorumCalculator {
    private static final Logger LOGGER = Loggers.get("VOTEQ");

    /** Notified of changes caused by a recalculation. */
    interface Listener {
        /** Called when this node's expected votes have been raised to match the votes present. */
        default void onExpectedVotes(int expectedVotes) {}

        /** Called when the expected votes exceed the highest value tracked so far. */
        default void onTrackingBarrier(int expectedVotes) {}

        /** Called when this partition has gained or lost quorum. */
        default void onQuorateChanged() {}

        /** Called after each recalculation. */
        default void onRecalculated() {}
    }

    /** How far a calculation may lower the quorum. */
    enum Mode {
        /** The quorum stays at least as high as it is. */
        NO_DECREASE,
        /** The quorum follows the expected votes, also downwards. */
        ALLOW_DECREASE,
        /** As {@link #ALLOW_DECREASE}, and a recalculation sets the expected votes to the number of voters present. */
        BY_CURRENT_NODES
    }

    final List<VoteNode> nodes = new ArrayList<>();
    final VoteNode us;
    final VoteNode device = new VoteNode(0);
    QuorumSettings settings;
    boolean quorate;
    int quorum;
    boolean waitForAllStatus;
    /** Whether all node information since the last synchronisation began has said that its sender waits for all nodes. */
    boolean areAllWaiting = true;

    boolean hasSeenWeightedNode;
    int expectedVotesBarrier;
    int trackingBarrier;
    /** The ring of the latest synchronisation, which the quorum device must quote when it polls. */
    RingId ringId = RingId.NONE;

    int[] members = {};
    int[] previousMembers = {};
    /** If a reload has removed this node, the nodes that remain. It is quorate only in a ring with one of them. */
    int[] successors = {};

    boolean masterWinsAllowed;
    private final ConfigMap config;
    private final Listener listener;
    private int lowestId;
    private int highestId;

    QuorumCalculator(final int ownId, final QuorumSettings settings, final ConfigMap config, final Listener listener) {
        this.settings = settings;
        this.config = config;
        this.listener = listener;
        this.us = new VoteNode(ownId);
        us.state = VoteNode.MEMBER;
        us.flags = VoteNode.FLAG_FIRST;
        nodes.add(us);
    }

    /** Returns whether {@code last_man_standing} is in effect. A member with more than one vote ends it. */
    boolean isLastManStanding() {
        return settings.lastManStanding() && !hasSeenWeightedNode;
    }

    VoteNode find(final int id) {
        return nodes.stream().filter(node -> node.id == id).findFirst().orElse(null);
    }

    /**
     * Inserts a new node at the position C corosync uses: before the first node with a greater id, otherwise before the
     * last node. If the list is full, the first dead node is evicted.
     *
     * @return the node, or {@code null} if the list is full and has no dead node
     */
    VoteNode create(final int id) {
        if (nodes.size() == NodeIds.MAX && !removeDead()) {
            return null;
        }
        final VoteNode node = new VoteNode(id);
        int at = 0;
        while (at < nodes.size() && nodes.get(at).id < id) {
            at++;
        }
        nodes.add(at == nodes.size() ? Math.max(0, at - 1) : at, node);
        return node;
    }

    private boolean removeDead() {
        for (final VoteNode node : nodes) {
            if (node.state == VoteNode.DEAD) {
                return nodes.remove(node);
            }
        }
        return false;
    }

    /** The votes required for quorum and the votes present. */
    record Tally(int quorum, int totalVotes) {}

    /**
     * Calculates the quorum for the current members. A positive {@code maximum} overrides the highest expected votes.
     */
    Tally calculate(final Mode mode, final int maximum) {
        final int total = totalVotes();
        final int count = memberCount() + (us.is(VoteNode.FLAG_QDEVICE_CAST_VOTE) ? 1 : 0);
        final int highest = maximum > 0 ? maximum : highestExpected();
        int needed = Math.max((highest + 2) / 2, (total + 2) / 2);
        if (mode == Mode.NO_DECREASE) {
            needed = Math.max(quorum, needed);
        }
        if (settings.twoNode() && count <= 2) {
            needed = 1;
        }
        return new Tally(needed, total);
    }

    /** Returns the votes present: those of the members, and those of the quorum device if it casts them. */
    private int totalVotes() {
        return votesOfMembers() + (us.is(VoteNode.FLAG_QDEVICE_CAST_VOTE) ? device.votes : 0);
    }

    private Stream<VoteNode> memberNodes() {
        return nodes.stream().filter(node -> node.state == VoteNode.MEMBER);
    }

    private int memberCount() {
        return (int) memberNodes().count();
    }

    /** Returns whether any member has all of the flags. */
    boolean anyMemberHas(final int flags) {
        return memberNodes().anyMatch(node -> (node.flags & flags) == flags);
    }

    /** Returns the highest expected votes among the members. */
    int highestExpected() {
        return memberNodes().mapToInt(node -> node.expectedVotes).reduce(0, Math::max);
    }

    /** Returns the sum of the members' votes, excluding the quorum device. */
    int votesOfMembers() {
        return memberNodes().mapToInt(node -> node.votes).sum();
    }

    /** Recalculates the quorum and updates the quorate state. */
    void recalculate(final Mode mode) {
        int total = votesOfMembers();
        int count = memberCount();
        if (device.votes > 0) {
            total += device.votes;
            count++;
        }
        final int maximum = mode == Mode.BY_CURRENT_NODES ? count : 0;
        if (total > us.expectedVotes) {
            us.expectedVotes = total;
            listener.onExpectedVotes(total);
        }
        if (settings.expectedVotesTracking() && us.expectedVotes > trackingBarrier) {
            setTrackingBarrier(us.expectedVotes);
            listener.onTrackingBarrier(us.expectedVotes);
        }
        final boolean downscales = settings.allowDownscale() && maximum > 0;
        final Tally tally = calculate(mode, downscales ? Math.max(expectedVotesBarrier, maximum) : maximum);
        quorum = tally.quorum() & QuorumSettings.QUORUM_MAX;
        if (maximum > 0) {
            setExpectedOfMembers(maximum);
        }
        updateQuorate(tally.totalVotes());
        listener.onRecalculated();
    }

    /**
     * Returns whether the senders of these messages have a majority beside which no other partition can be quorate. They must
     * agree with this node on the expected votes, and no option may have lowered the quorum of the absent nodes.
     */
    boolean isOnlyPossibleQuorum(final List<NodeInfo> infos) {
        final int expected = us.expectedVotes;
        final Map<Integer, Integer> votes = new HashMap<>();
        for (final NodeInfo info : infos) {
            final boolean isPlain = info.isOfDevice()
                    ? info.votes() == 0
                    : info.expectedVotes() == expected && !info.has(VoteNode.FLAG_LEAVING);
            if (!isPlain) {
                return false;
            }
            votes.put(info.nodeId(), info.votes());
        }
        final long present =
                votes.values().stream().mapToLong(Integer::longValue).sum();
        final boolean needsPlainMajority = quorum == expected / 2 + 1 && device.votes == 0;
        final boolean mayLowerQuorum = settings.lastManStanding() || settings.allowDownscale();
        // With an odd number of votes, the tie breaker also applies to the largest minority.
        final boolean absentMayTie = settings.tieBreaker().isOn() && expected - present == expected / 2;
        return needsPlainMajority && present >= quorum && !mayLowerQuorum && !absentMayTie;
    }

    /** Returns whether some nodes have more than half of the configured votes, and of those of all known nodes. */
    boolean isMajorityOfAll(final int[] ids, final int configuredVotes) {
        final Map<Integer, Long> votes = new HashMap<>();
        for (final String node : QuorumSettings.nodePrefixes(config)) {
            votes.put((int) config.getU32(node + "nodeid", 0), config.getU32(node + "quorum_votes", 1));
        }
        nodes.forEach(node -> votes.put(node.id, (long) node.votes));
        final long present =
                Arrays.stream(ids).mapToLong(id -> votes.getOrDefault(id, 0L)).sum();
        return 2 * present
                > Math.max(
                        configuredVotes,
                        votes.values().stream().mapToLong(Long::longValue).sum());
    }

    /** Returns the result of the last recalculation. */
    VoteCount result() {
        return new VoteCount(ringId, quorate, totalVotes(), highestExpected(), quorum, deviceState());
    }

    private VoteCount.Device deviceState() {
        if (!us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            return device.votes > 0 ? VoteCount.Device.UNREGISTERED : VoteCount.Device.NONE;
        }
        if (us.is(VoteNode.FLAG_QDEVICE_CAST_VOTE)) {
            return VoteCount.Device.VOTING;
        }
        return us.is(VoteNode.FLAG_QDEVICE_ALIVE) ? VoteCount.Device.ABSTAINING : VoteCount.Device.SILENT;
    }

    /** Returns which sets of current and former members would be quorate. */
    QuorumRule rule() {
        if (!quorate && !mayOtherMembersBeQuorate()) {
            return QuorumRule.INQUORATE;
        }
        // With master_wins, the device's vote for one member makes its partition quorate.
        final int deviceVotes = masterWinsAllowed ? quorum : device.votes;
        // Once the expected votes have been lowered, former members could complete two quorums at once.
        final boolean countsFormer =
                nodes.stream().mapToLong(node -> node.votes).sum() + device.votes <= us.expectedVotes;
        final boolean isRegistered = us.is(VoteNode.FLAG_QDEVICE_REGISTERED);
        return new VoteSnapshot(
                (countsFormer ? nodes.stream() : memberNodes())
                        .collect(Collectors.toUnmodifiableMap(node -> node.id, node -> node.votes)),
                threshold(members),
                isRegistered ? deviceVotes : 0,
                (settings.twoNode() && memberCount() <= 2) || isRegistered || device.votes > 0);
    }

    /**
     * Returns whether only {@code wait_for_all} keeps this node from quorum, and may not keep the others. Unless
     * {@link #isOnlyPossibleQuorum} holds, the wait can start again on some members only, as in C corosync.
     */
    private boolean mayOtherMembersBeQuorate() {
        return waitForAllStatus
                && !areAllWaiting
                && !isRemoved()
                && threshold(previousMembers).isMetBy(members, totalVotes());
    }

    /** Returns the test of a partition that has split off from the given members. */
    private QuorumThreshold threshold(final int[] previous) {
        return new QuorumThreshold(quorum, us.expectedVotes / 2, settings.tieBreaker(), previous, lowestId, highestId);
    }

    void setExpectedOfMembers(final int votes) {
        memberNodes().forEach(node -> node.expectedVotes = votes);
    }

    void setTrackingBarrier(final int votes) {
        trackingBarrier = votes;
        config.put("runtime.votequorum.ev_tracking_barrier", ConfigValue.ofU32(votes));
    }

    void setExpectedBarrier(final int votes) {
        expectedVotesBarrier = votes;
        config.put("runtime.votequorum.ev_barrier", ConfigValue.ofU32(votes));
    }

    void setWaitForAllStatus(final boolean waiting) {
        waitForAllStatus = waiting;
        us.assign(VoteNode.FLAG_WFA_STATUS, waiting);
        config.put("runtime.votequorum.wait_for_all_status", ConfigValue.ofU8(waiting ? 1 : 0));
    }

    private void updateQuorate(final int total) {
        final boolean before = quorate;
        if (settings.waitForAll() && waitForAllStatus && total != us.expectedVotes) {
            LOGGER.info(
                    LogMarkers.NOTICE,
                    "Waiting for all cluster members. Current votes: {} expected_votes: {}",
                    total,
                    us.expectedVotes);
            quorate = false;
        } else {
            if (settings.waitForAll()) {
                setWaitForAllStatus(false);
            }
            quorate = (threshold(previousMembers).isMetBy(members, total) || masterWins()) && !isRemoved();
            if (quorum <= total) {
                recordLowestAndHighestIds();
            }
            us.assign(VoteNode.FLAG_QUORATE, quorate);
            if (settings.waitForAll()) {
                setWaitForAllStatus(!quorate);
            }
        }
        if (quorate != before) {
            listener.onQuorateChanged();
        }
    }

    private boolean isRemoved() {
        return successors.length > 0 && Arrays.stream(successors).noneMatch(id -> NodeIds.contains(members, id));
    }

    private boolean masterWins() {
        return masterWinsAllowed && anyMemberHas(VoteNode.FLAG_QDEVICE_MASTER_WINS | VoteNode.FLAG_QDEVICE_CAST_VOTE);
    }

    /** Unlike Totem, C corosync's votequorum compares node ids as signed numbers. All nodes must choose the same. */
    private void recordLowestAndHighestIds() {
        lowestId = us.id;
        highestId = us.id;
        for (final VoteNode node : nodes) {
            if (node.state == VoteNode.MEMBER) {
                lowestId = Math.min(lowestId, node.id);
                highestId = Math.max(highestId, node.id);
            }
        }
        config.put("runtime.votequorum.lowest_node_id", ConfigValue.ofU32(lowestId));
        config.put("runtime.votequorum.highest_node_id", ConfigValue.ofU32(highestId));
    }

    /** Returns whether the node with the lowest id in the last quorate membership is still a member. */
    boolean hasLowest() {
        return NodeIds.contains(members, lowestId);
    }
}
