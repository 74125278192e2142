package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.gatun.PartitionPolicy;

/**
 * The nodes that count towards a replicated state's quorum. The set belongs to the state, so all replicas count the
 * same nodes, regardless of their own configuration. It changes by joint consensus (Ongaro and Ousterhout, "In Search
 * of an Understandable Consensus Algorithm", section 6): an epoch that needs quorums of both sets must be committed
 * before the first with only the new set.
 *
 * @param quorumSize the number of {@code nodes} that must accept a command before it is committed
 * @param nodes the voters' sorted node ids, or empty if every node votes
 * @param next the voters after the change in progress, of which a majority must accept too, or empty
 */
record VoterSet(int quorumSize, List<Integer> nodes, List<Integer> next) {
    /** The voter set of a replica that has no state. */
    static final VoterSet NONE = new VoterSet(0, List.of(), List.of());

    /** Returns the voter set for a new state, given the nodes that run a replica. */
    static VoterSet of(final PartitionPolicy policy, final Set<Integer> nodes) {
        final int count = policy.voterCount() == Integer.MAX_VALUE ? 0 : policy.voterCount();
        return new VoterSet(
                policy.quorumSize(), nodes.stream().sorted().limit(count).toList(), List.of());
    }

    /** Returns a set of these voters, with a majority as the quorum. */
    static VoterSet majorityOf(final Set<Integer> nodes) {
        return new VoterSet(nodes.size() / 2 + 1, nodes.stream().sorted().toList(), List.of());
    }

    static VoterSet get(final ByteBuffer buffer) {
        return new VoterSet(buffer.getInt(), getNodes(buffer), getNodes(buffer));
    }

    private static List<Integer> getNodes(final ByteBuffer buffer) {
        return IntStream.range(0, buffer.getInt())
                .mapToObj(i -> buffer.getInt())
                .toList();
    }

    int length() {
        return (3 + nodes.size() + next.size()) * Integer.BYTES;
    }

    void put(final ByteBuffer buffer) {
        buffer.putInt(quorumSize).putInt(nodes.size());
        nodes.forEach(buffer::putInt);
        buffer.putInt(next.size());
        next.forEach(buffer::putInt);
    }

    /** Returns the old and new voters, sorted. */
    Set<Integer> all() {
        final Set<Integer> all = new TreeSet<>(nodes);
        all.addAll(next);
        return all;
    }

    boolean isJoint() {
        return !next.isEmpty();
    }

    /** Returns whether a change to the target may begin, because its new voters and a quorum of it hold the state. */
    boolean canChangeTo(final VoterSet target, final Set<Integer> holders) {
        return !isJoint()
                && !nodes.equals(target.nodes)
                && target.isQuorum(holders)
                && target.nodes.stream().allMatch(node -> nodes.contains(node) || holders.contains(node));
    }

    VoterSet jointWith(final VoterSet target) {
        return new VoterSet(quorumSize, nodes, target.nodes);
    }

    /** Returns the set with which a joint one ends. */
    VoterSet target() {
        return majorityOf(Set.copyOf(next));
    }

    /** Returns whether the given nodes include a quorum of voters. */
    boolean isQuorum(final Set<Integer> candidates) {
        return isFormerQuorum(candidates) && (!isJoint() || target().isQuorum(candidates));
    }

    /** Returns whether the given nodes could have committed an entry, either before the change in progress or in it. */
    boolean isFormerQuorum(final Set<Integer> candidates) {
        return count(candidates) >= quorumSize;
    }

    /** Returns whether each quorum, of the old and of the new voters, includes one of the given nodes. */
    boolean intersectsEveryQuorum(final Set<Integer> candidates) {
        return nodes.size() - count(candidates) < quorumSize
                && (!isJoint() || target().intersectsEveryQuorum(candidates));
    }

    private long count(final Set<Integer> candidates) {
        return nodes.isEmpty()
                ? candidates.size()
                : nodes.stream().filter(candidates::contains).count();
    }

    /** Returns whether the given nodes include every voter. */
    boolean isCoveredBy(final Set<Integer> candidates) {
        return !nodes.isEmpty() && candidates.containsAll(all());
    }

    /** Returns whether the quorum is a majority, so that no two partitions can both have one. */
    boolean requiresMajority() {
        return !nodes.isEmpty() && quorumSize > nodes.size() / 2;
    }
}
