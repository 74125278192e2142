package org.gatun.test.votequorum;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;

/**
 * A fluent fixture for quorum scenarios. Each step asserts the quorum state of all live nodes, and that no two disjoint
 * partitions are both quorate. Nodes are given as space-separated ids, such as "1 2 3". Not thread-safe.
 */
final class VoteCluster implements AutoCloseable {
    private static final String PROVIDER = "provider: corosync_votequorum";

    private final Cluster cluster;
    private final Set<String> flags = new TreeSet<>();

    /**
     * Creates a cluster with the given lines in its quorum section, without starting any engine. {@code flagNames} are
     * the flags that corosync-quorumtool must always show.
     */
    VoteCluster(final EngineMix mix, final String flagNames, final String... lines) {
        cluster = new Cluster(mix, ClusterSettings.QUICK, 7);
        configure(flagNames, lines);
    }

    /** Replaces the quorum section in all configuration files. Use {@link #run} to reload them. */
    VoteCluster configure(final String flagNames, final String... lines) {
        cluster.engines()
                .forEach(engine -> engine.editConfiguration(text -> text.replaceAll(
                        PROVIDER + "[^}]*", PROVIDER + "\n    " + String.join("\n    ", lines) + "\n")));
        flags.clear();
        flags.addAll(ids(flagNames));
        return this;
    }

    private static List<String> ids(final String words) {
        return Arrays.stream(words.split(" ")).filter(word -> !word.isEmpty()).toList();
    }

    private List<Integer> nodes(final String words) {
        return ids(words).stream().map(Integer::valueOf).toList();
    }

    EngineUnderTest engine(final int id) {
        return cluster.engine(id);
    }

    /** Sets a node's votes in all configuration files. */
    VoteCluster votes(final int id, final int votes) {
        cluster.engines()
                .forEach(engine -> engine.editConfiguration(text -> text.replace(
                        "name: node" + id + "\n", "name: node" + id + "\n        quorum_votes: " + votes + "\n")));
        return this;
    }

    VoteCluster start(final String ids) {
        nodes(ids).forEach(id -> engine(id).start());
        return this;
    }

    /** Kills nodes with SIGKILL. */
    VoteCluster kill(final String ids) {
        nodes(ids).forEach(id -> engine(id).kill());
        return this;
    }

    /** Stops nodes with SIGTERM, one after the other. */
    VoteCluster leave(final String ids) {
        nodes(ids).forEach(id -> engine(id).stop());
        return this;
    }

    /** Cuts the links between the groups. */
    VoteCluster partition(final String... groups) {
        cluster.network().partition(Arrays.stream(groups).map(this::nodes).toList());
        return this;
    }

    VoteCluster heal() {
        cluster.network().heal();
        return this;
    }

    /** Runs a tool on a node and asserts that it succeeds. */
    VoteCluster run(final int id, final String... command) {
        engine(id).run(command).orThrow();
        return this;
    }

    /** Waits until all live nodes are in one ring with the given vote counts. */
    VoteCluster expect(final String ids, final String voteCounts) {
        return expect(Map.of(ids, voteCounts));
    }

    /**
     * Waits until the live nodes are in exactly the given rings, with vote counts in the format of
     * {@link QuorumToolStatus#voteCounts}.
     */
    VoteCluster expect(final Map<String, String> rings) {
        final Map<Integer, QuorumToolStatus> expected = new TreeMap<>();
        rings.forEach((ids, voteCounts) -> nodes(ids).forEach(id -> {
            final Set<String> all = new TreeSet<>(flags);
            if (voteCounts.startsWith("yes")) {
                all.add("Quorate");
            }
            expected.put(id, new QuorumToolStatus(voteCounts, all, new TreeSet<>(nodes(ids))));
        }));
        final Set<Integer> live = new TreeSet<>();
        cluster.engines().stream().filter(EngineUnderTest::isRunning).forEach(engine -> live.add(engine.nodeId()));
        if (!live.equals(expected.keySet())) {
            throw new AssertionError(
                    "expected to live: " + expected.keySet() + ", live: " + live + "\n" + cluster.diagnosis());
        }
        Await.until(cluster.mix() + ": " + rings, () -> difference(expected), cluster::diagnosis);
        return this;
    }

    private Optional<String> difference(final Map<Integer, QuorumToolStatus> expected) {
        final List<QuorumToolStatus> views = new ArrayList<>();
        final List<String> differences = new ArrayList<>();
        expected.forEach((id, view) -> {
            final Optional<QuorumToolStatus> seen = QuorumToolStatus.of(engine(id));
            seen.ifPresent(views::add);
            if (!seen.equals(Optional.of(view))) {
                differences.add("node " + id + " has " + seen + ", not " + view);
            }
        });
        for (final QuorumToolStatus one : views) {
            for (final QuorumToolStatus other : views) {
                if (one.contradicts(other)) {
                    throw new AssertionError(cluster.mix() + ": split brain, two quorate partitions: " + one + " and "
                            + other + "\n" + cluster.diagnosis());
                }
            }
        }
        return differences.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", differences));
    }

    String diagnosis() {
        return cluster.diagnosis();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
