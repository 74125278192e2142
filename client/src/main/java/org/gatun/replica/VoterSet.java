package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.gatun.PartitionPolicy;

/**
 * The nodes that count towards a replicated state's quorum. The set is fixed when the state is created, so all replicas
 * count the same nodes, regardless of later replicas or configuration changes.
 *
 * @param quorumSize the number of voters that must accept a command before it is committed
 * @param nodes the voters' node ids, or empty if every node votes
 */
record VoterSet(int quorumSize, List<Integer> nodes) {
    /** The voter set of a replica that has no state. */
    static final VoterSet NONE = new VoterSet(0, List.of());

    /**
     * Returns the voter set for a new state.
     *
     * @param nodes the sorted ids of the nodes that run a replica
     */
    static VoterSet of(final PartitionPolicy rule, final List<Integer> nodes) {
        return new VoterSet(
                rule.quorumSize(),
                rule.voterCount() == Integer.MAX_VALUE ? List.of() : List.copyOf(nodes.subList(0, rule.voterCount())));
    }

    static VoterSet get(final ByteBuffer buffer) {
        final int quorumSize = buffer.getInt();
        final List<Integer> nodes = new ArrayList<>();
        for (int i = buffer.getInt(); i > 0; i--) {
            nodes.add(buffer.getInt());
        }
        return new VoterSet(quorumSize, nodes);
    }

    int length() {
        return (2 + nodes.size()) * Integer.BYTES;
    }

    void put(final ByteBuffer buffer) {
        buffer.putInt(quorumSize).putInt(nodes.size());
        nodes.forEach(buffer::putInt);
    }

    /** Returns whether the given nodes include a quorum of voters. */
    boolean isQuorum(final Set<Integer> candidates) {
        return (nodes.isEmpty()
                        ? candidates.size()
                        : nodes.stream().filter(candidates::contains).count())
                >= quorumSize;
    }

    /** Returns whether the given nodes include every voter. */
    boolean isCoveredBy(final Set<Integer> candidates) {
        return !nodes.isEmpty() && candidates.containsAll(nodes);
    }

    /** Returns whether the quorum is a majority, so that no two partitions can both have one. */
    boolean requiresMajority() {
        return !nodes.isEmpty() && quorumSize > nodes.size() / 2;
    }
}
