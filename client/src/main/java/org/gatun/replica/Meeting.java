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
import org.gatun.MergeRule;
import org.gatun.Side;

/**
 * One leader election (phase 1 of Paxos): the members of a view report their log positions so that one of them can lead
 * a new epoch. Not thread-safe.
 */
final class Meeting {
    final Epoch epoch;
    /** The member that started the election, and the only one that may announce its result. */
    final Member host;
    /**
     * Whether the coordinator has announced the result. Used only on the coordinator, as is the next field, which
     * records that it has started another election.
     */
    boolean isSaid;
    boolean isRepeated;
    /** Number of ticks without progress, in the election or in the resulting epoch. */
    int quiet;
    private final List<Member> members;
    private final MergeRule rule;
    private final Map<Member, Position> positions = new HashMap<>();
    private int reminders;

    Meeting(final Epoch epoch, final Member host, final List<Member> members, final MergeRule rule) {
        this.epoch = epoch;
        this.host = host;
        this.members = members;
        this.rule = rule;
    }

    void put(final Member member, final Position position) {
        positions.put(member, position);
    }

    /** Returns the positions reported so far. */
    Map<Member, Position> positions() {
        return positions;
    }

    /** Records a timer tick. Ticks are a few seconds apart, but the first may come right after the election starts. */
    void remind() {
        reminders++;
    }

    /** Returns whether the positions reported so far are enough to begin the epoch. */
    boolean isDecided() {
        // A member that has been silent for this long is not a replica, or is effectively unreachable.
        final boolean isComplete = positions.size() == members.size() || reminders > 1;
        final Set<Integer> nodes = nodesWhere(positions::containsKey);
        final Set<Integer> holders = new HashSet<>();
        positions.forEach((member, position) -> {
            if (position.hasMemory()) {
                holders.add(member.nodeId());
            }
        });
        if (holders.isEmpty()) {
            // An absent node may hold a state. A new state therefore needs all voters, unless every partition may
            // proceed anyway.
            return isComplete && nodes.size() >= (rule.nodes() == Integer.MAX_VALUE ? rule.needed() : rule.nodes());
        }
        final Founders founders = positions.get(leader()).founders();
        if (founders.areEnough(holders)) {
            // One of the quorum has every committed entry, so the others may report later.
            return isComplete || founders.areExclusive();
        }
        // Replicas that have lost their state do not count, unless no absent voter could still have it.
        return isComplete && founders.areAll(nodes);
    }

    /** Returns the nodes on which every replica that has reported its position satisfies the predicate. */
    Set<Integer> nodesWhere(final Predicate<Member> isSo) {
        final Set<Integer> nodes = new HashSet<>();
        positions.keySet().forEach(member -> nodes.add(member.nodeId()));
        positions.keySet().stream().filter(isSo.negate()).forEach(member -> nodes.remove(member.nodeId()));
        return nodes;
    }

    /** Returns the replica with the longest log in the winning partition, or the first replica if none has a state. */
    Member leader() {
        final Map<Epoch, List<Member>> sides = new HashMap<>();
        positions.forEach((member, position) -> {
            if (position.hasMemory()) {
                sides.computeIfAbsent(position.epoch(), epoch -> new ArrayList<>()).add(member);
            }
        });
        if (sides.isEmpty()) {
            return Collections.min(positions.keySet());
        }
        final Comparator<Map.Entry<Epoch, List<Member>>> better = Comparator.comparing(this::side, rule.better());
        return furthest(sides.entrySet().stream().max(better.thenComparingLong(side -> side.getKey().line()))
            .orElseThrow()
            .getValue());
    }

    /** Returns the position at which the epoch begins: the leader's state, or a new state if it has none. */
    Position start() {
        final Position start = positions.get(leader());
        return start.hasMemory() ? start : new Position(start.promised(), start.epoch(), start.index(),
            Founders.of(rule, positions.keySet().stream().sorted().map(Member::nodeId).distinct().toList()));
    }

    private Side side(final Map.Entry<Epoch, List<Member>> side) {
        return new Side(side.getValue().stream().sorted().toList(), side.getKey().number(),
            positions.get(furthest(side.getValue())).index());
    }

    /** Returns the first of the members with the longest log. */
    private Member furthest(final List<Member> side) {
        return side.stream().sorted().max(Comparator.comparingLong(member -> positions.get(member).index()))
            .orElseThrow();
    }
}
