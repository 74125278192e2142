package org.gatun.replica.wire;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The nodes that count towards a replicated state's majority, and the one directory with which each votes. The set
 * belongs to the state, so all replicas count the same, regardless of their own configuration.
 *
 * <p>Nodes change by joint consensus (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm",
 * section 6): an epoch that needs majorities of both sets must be active before the first with only the new set.
 *
 * <p>An epoch that replaces a directory becomes active only when every majority has another voter that has stored its
 * start. The former directory can therefore never be part of a majority that does not know of the replacement.
 *
 * @param nodes the voters' sorted node ids
 * @param next the voters after the change in progress, or empty
 * @param replaced the nodes whose directories have been replaced since the last epoch that is known to have been active
 */
public record VoterSet(
        List<Integer> nodes, List<Integer> next, List<Integer> replaced, Map<Integer, Long> directories) {
    /** The voter set of a replica that has no state. */
    public static final VoterSet NONE = of(Set.of());

    /** Returns a set of these voters, without directories. */
    public static VoterSet of(final Collection<Integer> nodes) {
        return new VoterSet(nodes.stream().sorted().toList(), List.of(), List.of(), Map.of());
    }

    static VoterSet get(final ByteBuffer buffer) {
        final VoterSet voters = new VoterSet(getNodes(buffer), getNodes(buffer), getNodes(buffer), new TreeMap<>());
        voters.all().forEach(node -> voters.directories.put(node, buffer.getLong()));
        return voters;
    }

    private static List<Integer> getNodes(final ByteBuffer buffer) {
        return IntStream.range(0, buffer.getInt())
                .mapToObj(i -> buffer.getInt())
                .toList();
    }

    int length() {
        return (3 + nodes.size() + next.size() + replaced.size()) * Integer.BYTES + all().size() * Long.BYTES;
    }

    void put(final ByteBuffer buffer) {
        for (final List<Integer> list : List.of(nodes, next, replaced)) {
            buffer.putInt(list.size());
            list.forEach(buffer::putInt);
        }
        all().forEach(node -> buffer.putLong(directories.get(node)));
    }

    /** Returns the old and new voters, sorted. */
    public Set<Integer> all() {
        final Set<Integer> all = new TreeSet<>(nodes);
        all.addAll(next);
        return all;
    }

    /** Returns the directory with which a node votes, or 0 if it is no voter. */
    public long directoryOf(final int node) {
        return directories.getOrDefault(node, 0L);
    }

    public boolean isJoint() {
        return !next.isEmpty();
    }

    /** Returns whether a change to these nodes may begin, because the added ones and a majority hold the state. */
    public boolean canChangeTo(final VoterSet target, final Set<Integer> holders) {
        return !isJoint()
                && !nodes.equals(target.nodes)
                && target.isQuorum(holders)
                && target.nodes.stream().allMatch(node -> nodes.contains(node) || holders.contains(node));
    }

    public VoterSet jointWith(final VoterSet target) {
        return new VoterSet(nodes, target.nodes, replaced, directories);
    }

    /** Returns the set with which a joint one ends. */
    public VoterSet target() {
        return new VoterSet(next, List.of(), replaced, directories);
    }

    /** Returns this set as it is once its epoch is known to have been active. */
    public VoterSet activated() {
        return new VoterSet(nodes, next, List.of(), directories);
    }

    /** Returns the set in which the given directories vote for their nodes. */
    public VoterSet with(final Map<Integer, Long> present) {
        final Map<Integer, Long> recorded = new TreeMap<>();
        all().forEach(node -> recorded.put(node, present.getOrDefault(node, directoryOf(node))));
        final List<Integer> changed = all().stream()
                .filter(node -> replaced.contains(node)
                        || (directories.containsKey(node) && directoryOf(node) != recorded.get(node)))
                .toList();
        return new VoterSet(nodes, next, changed, recorded);
    }

    /** Returns whether the given nodes include a majority, of the old and of the new voters. */
    public boolean isQuorum(final Set<Integer> candidates) {
        return 2 * count(nodes, candidates) > nodes.size() && (!isJoint() || 2 * count(next, candidates) > next.size());
    }

    /** Returns whether each majority, of the old and of the new voters, includes one of the given nodes. */
    public boolean intersectsEveryQuorum(final Set<Integer> candidates) {
        return 2 * count(nodes, candidates) >= nodes.size() && 2 * count(next, candidates) >= next.size();
    }

    /** Returns whether the epoch is active once these nodes have stored its start. */
    public boolean isActivatedBy(final Set<Integer> candidates) {
        final Set<Integer> unchanged = new HashSet<>(candidates);
        replaced.forEach(unchanged::remove);
        return isQuorum(candidates) && intersectsEveryQuorum(unchanged);
    }

    private static int count(final List<Integer> voters, final Set<Integer> candidates) {
        int count = 0;
        for (final Integer voter : voters) {
            count += candidates.contains(voter) ? 1 : 0;
        }
        return count;
    }
}
