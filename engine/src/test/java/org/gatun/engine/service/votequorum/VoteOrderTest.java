package org.gatun.engine.service.votequorum;

import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.on;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.TestRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random histories in which nodes move from one ring directly into another, so that a ring can lose a needed member just
 * as it gains one. A mixed ring whose messages arrive in the order of a C ring has the outcome of C corosync.
 */
final class VoteOrderTest {
    private static final int SEEDS = 150;
    private static final int STEPS = 10;
    /** Longer than the window of {@code last_man_standing}. */
    private static final int SETTLE_MS = 11_000;

    private record Step(int restarted, List<int[]> rings, int thenMs) {}

    private record History(int size, Map<String, ConfigValue> options, List<Step> steps) {
        static History of(final int seed, final String options) {
            final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            final int size = random.nextInt(3, 7);
            final List<Step> steps = new ArrayList<>();
            for (int i = 0; i < STEPS; i++) {
                final int sides = random.nextInt(1, 3);
                final Map<Integer, List<Integer>> rings = IntStream.rangeClosed(1, size)
                        .boxed()
                        .collect(Collectors.groupingBy(_ -> random.nextInt(sides)));
                steps.add(new Step(
                        random.nextInt(3) == 0 ? random.nextInt(1, size + 1) : 0,
                        rings.values().stream()
                                .map(ids -> ids.stream().mapToInt(id -> id).toArray())
                                .toList(),
                        random.nextBoolean() ? SETTLE_MS : 0));
            }
            return new History(
                    size,
                    Stream.of(options.split(" ")).collect(Collectors.toMap(Function.identity(), _ -> on())),
                    steps);
        }

        int[] all() {
            return IntStream.rangeClosed(1, size).toArray();
        }

        InMemoryQuorumCluster start() {
            return InMemoryQuorumCluster.of(size, options).start(all()).ring(all());
        }
    }

    private static void restart(final InMemoryQuorumCluster cluster, final Step step) {
        if (step.restarted() != 0) {
            cluster.start(step.restarted()).ring(step.restarted());
        }
    }

    private static void form(final InMemoryQuorumCluster cluster, final Step step) {
        step.rings().forEach(cluster.wire()::install);
        cluster.wire().run();
    }

    private static void play(final InMemoryQuorumCluster cluster, final Step step) {
        restart(cluster, step);
        form(cluster, step);
        cluster.advance(step.thenMs());
    }

    private static List<String> views(final InMemoryQuorumCluster cluster, final int[] ids) {
        return Arrays.stream(ids).mapToObj(cluster::view).toList();
    }

    /** In a ring of C corosync, the third highest node id sends its votes first. */
    private static List<TestRing.Node> inOrderOfCorosync(final List<TestRing.Node> nodes, final Step step) {
        final List<TestRing.Node> ordered = new ArrayList<>();
        for (final int[] ring : step.rings()) {
            final List<TestRing.Node> members = new ArrayList<>(nodes);
            members.removeIf(node -> Arrays.binarySearch(ring, node.localNodeId()) < 0);
            Collections.rotate(members, 3);
            ordered.addAll(members);
        }
        return ordered;
    }

    private static long quorateRings(final InMemoryQuorumCluster cluster, final Step step) {
        return step.rings().stream()
                .filter(ring -> Arrays.stream(ring).anyMatch(cluster::isQuorate))
                .count();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wait_for_all",
                "auto_tie_breaker",
                "wait_for_all auto_tie_breaker",
                "wait_for_all last_man_standing",
                "wait_for_all last_man_standing auto_tie_breaker"
            })
    void shouldNotDependOnTheOrderOfTheVotes(final String options) {
        for (int seed = 0; seed < SEEDS; seed++) {
            final History history = History.of(seed, options);
            final InMemoryQuorumCluster sorted = history.start();
            final InMemoryQuorumCluster shuffled = history.start();
            final Random random = new Random(seed);
            shuffled.wire().reorder(nodes -> {
                Collections.shuffle(nodes, random);
                return nodes;
            });
            for (final Step step : history.steps()) {
                play(sorted, step);
                play(shuffled, step);
                assertEquals(views(sorted, history.all()), views(shuffled, history.all()), "seed " + seed);
            }
        }
    }

    /** Each step is played from the same state by both rules, because an earlier difference would change all later steps. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "wait_for_all",
                "wait_for_all auto_tie_breaker",
                "wait_for_all last_man_standing",
                "wait_for_all last_man_standing auto_tie_breaker"
            })
    void shouldAddNoQuorumBesideAnotherQuoratePartition(final String options) {
        for (int seed = 0; seed < SEEDS; seed++) {
            final History history = History.of(seed, options);
            final InMemoryQuorumCluster gatun = history.start();
            for (int last = 0; last < STEPS; last++) {
                final Step step = history.steps().get(last);
                play(gatun, step);
                final boolean absentMayTie = options.contains("auto_tie_breaker")
                        && step.rings().stream().anyMatch(ring -> 2 * ring.length == history.size() + 1);
                if (quorateRings(gatun, step) > 1 || absentMayTie) {
                    final InMemoryQuorumCluster direct = playAsCorosync(history, last, List.of());
                    final List<int[]> before = last == 0
                            ? List.of(history.all())
                            : history.steps().get(last - 1).rings();
                    final InMemoryQuorumCluster indirect =
                            playAsCorosync(history, last, VoteSafetyTest.fragments(before, step.rings()));
                    assertTrue(
                            Arrays.stream(history.all())
                                    .filter(gatun::isQuorate)
                                    .allMatch(id -> direct.isQuorate(id) || indirect.isQuorate(id)),
                            "seed " + seed);
                }
            }
        }
    }

    /** Plays the last step by the rules of C corosync. Depending on its timing, the nodes first form intermediate rings. */
    private static InMemoryQuorumCluster playAsCorosync(
            final History history, final int last, final List<int[]> intermediate) {
        final Step step = history.steps().get(last);
        final InMemoryQuorumCluster mixed = history.start();
        history.steps().subList(0, last).forEach(earlier -> play(mixed, earlier));
        restart(mixed, step);
        Arrays.stream(history.all()).forEach(id -> mixed.node(id).assumeMixedRing());
        intermediate.forEach(mixed::ring);
        mixed.wire().reorder(nodes -> inOrderOfCorosync(nodes, step));
        form(mixed, step);
        mixed.advance(step.thenMs());
        return mixed;
    }

    @Test
    void shouldGiveAllMembersOfAMajorityTheSameQuorumState() {
        for (int seed = 0; seed < SEEDS; seed++) {
            final History history = History.of(seed, "wait_for_all");
            final InMemoryQuorumCluster cluster = history.start();
            for (final Step step : history.steps()) {
                restart(cluster, step);
                final List<Boolean> hadQuorum = step.rings().stream()
                        .map(ring -> Arrays.stream(ring).anyMatch(cluster::isQuorate))
                        .toList();
                form(cluster, step);
                for (int i = 0; i < step.rings().size(); i++) {
                    final int[] ring = step.rings().get(i);
                    final boolean isMajority = 2 * ring.length > history.size();
                    final boolean expected = ring.length == history.size() || (isMajority && hadQuorum.get(i));
                    assertTrue(Arrays.stream(ring).allMatch(id -> cluster.isQuorate(id) == expected), "seed " + seed);
                }
            }
        }
    }

    @Test
    void shouldKeepTheQuorumOfAMajorityThroughInterruptedSynchronisations() {
        for (int seed = 0; seed < SEEDS; seed++) {
            final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            final History history = new History(random.nextInt(3, 6), Map.of("wait_for_all", on()), List.of());
            final InMemoryQuorumCluster cluster = history.start();
            final List<Integer> ids =
                    new ArrayList<>(Arrays.stream(history.all()).boxed().toList());
            final int needed = history.size() / 2 + 1;
            for (int change = 1; change <= STEPS; change++) {
                Collections.shuffle(ids, random);
                final int[] majority =
                        ids.stream().limit(needed).mapToInt(id -> id).sorted().toArray();
                final boolean keepsAQuorateMember = Arrays.stream(majority).anyMatch(cluster::isQuorate);
                if (!keepsAQuorateMember) {
                    break;
                }
                cluster.wire().install(majority);
                ids.stream().skip(needed).forEach(cluster.wire()::install);
                if (change % 3 == 1) {
                    cluster.wire().run();
                    assertTrue(Arrays.stream(majority).allMatch(cluster::isQuorate), "seed " + seed);
                } else {
                    final int visits = random.nextInt(2 * history.size(), 5 * history.size());
                    IntStream.range(0, visits)
                            .forEach(visit -> cluster.node(1 + visit % history.size())
                                    .ring()
                                    .visit());
                }
            }
        }
    }

    /** The C members count each message as it arrives, and all members must reach the same conclusions from it. */
    @Test
    void shouldCountOnArrivalInAMixedRing() {
        final InMemoryQuorumCluster cluster = new History(4, Map.of("wait_for_all", on()), List.of())
                .start()
                .ring(1, 2, 3)
                .start(4)
                .ring(4);
        IntStream.of(1, 2, 4).forEach(id -> cluster.node(id).assumeMixedRing());
        cluster.ring(1, 2, 4);
        assertNotEquals(Collections.nCopies(3, "yes 4 4 3 3"), views(cluster, new int[] {1, 2, 4}));
    }
}
