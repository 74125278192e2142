package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.gatun.MergeRule;

/**
 * The nodes that count towards a replicated state's quorum. The set is fixed when the state is created, so all replicas
 * count the same nodes, regardless of later replicas or configuration changes.
 *
 * @param needed the number of voters that must accept a command before it is committed
 * @param nodes the voters' node ids, or empty if every node votes
 */
record Founders(int needed, List<Integer> nodes) {
    /** The voter set of a replica that has no state. */
    static final Founders NONE = new Founders(0, List.of());

    /**
     * Returns the voter set for a new state.
     *
     * @param nodes the sorted ids of the nodes that run a replica
     */
    static Founders of(final MergeRule rule, final List<Integer> nodes) {
        return new Founders(rule.needed(),
            rule.nodes() == Integer.MAX_VALUE ? List.of() : List.copyOf(nodes.subList(0, rule.nodes())));
    }

    static Founders get(final ByteBuffer buffer) {
        final int needed = buffer.getInt();
        final List<Integer> nodes = new ArrayList<>();
        for (int i = buffer.getInt(); i > 0; i--) {
            nodes.add(buffer.getInt());
        }
        return new Founders(needed, nodes);
    }

    int length() {
        return (2 + nodes.size()) * Integer.BYTES;
    }

    void put(final ByteBuffer buffer) {
        buffer.putInt(needed).putInt(nodes.size());
        nodes.forEach(buffer::putInt);
    }

    /** Returns whether the given nodes include a quorum of voters. */
    boolean areEnough(final Set<Integer> among) {
        return (nodes.isEmpty() ? among.size() : nodes.stream().filter(among::contains).count()) >= needed;
    }

    /** Returns whether the given nodes include every voter. */
    boolean areAll(final Set<Integer> among) {
        return !nodes.isEmpty() && among.containsAll(nodes);
    }

    /** Returns whether the quorum is a majority, so that no two partitions can both have one. */
    boolean areExclusive() {
        return !nodes.isEmpty() && needed > nodes.size() / 2;
    }
}
