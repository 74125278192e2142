package org.gatun.replica;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.gatun.Member;
import org.gatun.Partition;
import org.gatun.PartitionPolicy;

/**
 * One leader election (phase 1 of Paxos): the members of a view report their log positions so that one of them can lead
 * a new epoch. Not thread-safe.
 */
final class Election {
    final Epoch epoch;
    /** The member that started the election, and the only one that may announce its result. */
    final Member coordinator;
    /** Whether the coordinator has announced the election's result. Used only on the coordinator. */
    boolean isAnnounced;

    /** Whether the coordinator has started another election. Used only on the coordinator. */
    boolean isRestarted;
    /** Number of ticks without progress, in the election or in the resulting epoch. */
    int idleTicks;

    private final List<Member> members;
    private final PartitionPolicy policy;
    private final Map<Member, LogPosition> positions = new HashMap<>();
    private int ticks;

    Election(final Epoch epoch, final Member coordinator, final List<Member> members, final PartitionPolicy policy) {
        this.epoch = epoch;
        this.coordinator = coordinator;
        this.members = members;
        this.policy = policy;
    }

    void put(final Member member, final LogPosition position) {
        positions.put(member, position);
    }

    /** Returns the positions reported so far. */
    Map<Member, LogPosition> positions() {
        return positions;
    }

    /** Records a timer tick. Ticks are a few seconds apart, but the first may come right after the election starts. */
    void onTick() {
        ticks++;
    }

    /** Returns whether the positions reported so far are enough to begin the epoch. */
    boolean isDecided() {
        // A member that has been silent for this long is not a replica, or is effectively unreachable.
        final boolean isComplete = positions.size() == members.size() || ticks > 1;
        final Set<Integer> nodes = nodesWhere(positions::containsKey);
        final Set<Integer> holders = new HashSet<>();
        positions.forEach((member, position) -> {
            if (position.hasState()) {
                holders.add(member.nodeId());
            }
        });
        if (holders.isEmpty()) {
            // An absent node may hold a state. A new state therefore needs all voters, unless every partition may
            // proceed anyway.
            return isComplete
                    && nodes.size()
                            >= (policy.voterCount() == Integer.MAX_VALUE ? policy.quorumSize() : policy.voterCount());
        }
        final VoterSet voters = positions.get(leader()).voters();
        if (voters.isQuorum(holders)) {
            // Some replica in any quorum has every committed entry, so the election need not wait for the others.
            return isComplete || voters.requiresMajority();
        }
        // Replicas that have lost their state do not count, unless no absent voter could still have it.
        return isComplete && voters.isCoveredBy(nodes);
    }

    /** Returns the nodes on which every replica that has reported its position satisfies the predicate. */
    Set<Integer> nodesWhere(final Predicate<Member> predicate) {
        final Set<Integer> nodes = new HashSet<>();
        positions.keySet().forEach(member -> nodes.add(member.nodeId()));
        positions.keySet().stream().filter(predicate.negate()).forEach(member -> nodes.remove(member.nodeId()));
        return nodes;
    }

    /** Returns the replica with the longest log in the winning partition, or the first replica if none has a state. */
    Member leader() {
        final Map<Epoch, List<Member>> partitions = new HashMap<>();
        positions.forEach((member, position) -> {
            if (position.hasState()) {
                partitions
                        .computeIfAbsent(position.epoch(), epoch -> new ArrayList<>())
                        .add(member);
            }
        });
        if (partitions.isEmpty()) {
            return Collections.min(positions.keySet());
        }
        final Comparator<Map.Entry<Epoch, List<Member>>> priority =
                Comparator.comparing(this::partition, policy.mergePriority());
        return mostUpToDate(partitions.entrySet().stream()
                .max(priority.thenComparingLong(partition -> partition.getKey().nonce()))
                .orElseThrow()
                .getValue());
    }

    /** Returns the position at which the epoch begins: the leader's state, or a new state if it has none. */
    LogPosition start() {
        final LogPosition start = positions.get(leader());
        return start.hasState()
                ? start
                : new LogPosition(
                        start.promised(),
                        start.epoch(),
                        start.index(),
                        VoterSet.of(
                                policy,
                                positions.keySet().stream()
                                        .sorted()
                                        .map(Member::nodeId)
                                        .distinct()
                                        .toList()));
    }

    private Partition partition(final Map.Entry<Epoch, List<Member>> partition) {
        return new Partition(
                partition.getValue().stream().sorted().toList(),
                partition.getKey().number(),
                positions.get(mostUpToDate(partition.getValue())).index());
    }

    /** Returns the first of the members with the longest log. */
    private Member mostUpToDate(final List<Member> partition) {
        return partition.stream()
                .sorted()
                .max(Comparator.comparingLong(member -> positions.get(member).index()))
                .orElseThrow();
    }
}
