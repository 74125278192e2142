package org.gatun.engine.service.votequorum;

import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.on;
import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.NodeIds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs seeded random sequences of partitions, merges and restarts. For each option set, at most one partition may be
 * quorate (no split brain), and all nodes of a partition must agree.
 *
 * <p>last_man_standing is excluded because it does not have this property: nodes that leave a shrunken cluster can form
 * a second quorate one with nodes that it lost earlier.
 */
final class VoteSafetyTest {
    private static final int SEEDS = 60;
    private static final int STEPS = 25;

    /** Quorum option sets, and whether nodes may restart and lose their state under them. */
    enum Options {
        PLAIN(/* restarts= */ true, Map.of()),
        WAIT_FOR_ALL(/* restarts= */ true, Map.of("wait_for_all", on())),
        LOWEST(/* restarts= */ false, Map.of("wait_for_all", on(), "auto_tie_breaker", on())),
        HIGHEST(
                /* restarts= */ false,
                Map.of("wait_for_all", on(), "auto_tie_breaker", on(), "auto_tie_breaker_node", text("highest")));

        private final boolean restarts;
        private final Map<String, ConfigValue> map;

        Options(final boolean restarts, final Map<String, ConfigValue> map) {
            this.restarts = restarts;
            this.map = map;
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNeverHaveTwoQuoratePartitions(final Options options) {
        int quorateSteps = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            final Random random = new Random(seed);
            final int size = 2 + random.nextInt(5);
            final int[] all = IntStream.rangeClosed(1, size).toArray();
            final InMemoryQuorumCluster ring =
                    InMemoryQuorumCluster.of(size, options.map).start(all).ring(all);
            List<int[]> partitions = List.of(all);
            for (int step = 0; step < STEPS; step++) {
                if (options.restarts && random.nextInt(3) == 0) {
                    ring.start(1 + random.nextInt(size));
                }
                final List<int[]> next = partitions(random, size);
                fragments(partitions, next).forEach(ring::ring);
                next.forEach(ring::ring);
                partitions = next;
                if (random.nextBoolean()) {
                    ring.advance(1000);
                }
                quorateSteps += assertSafe(ring, partitions, "seed " + seed + ", step " + step);
            }
        }
        assertTrue(quorateSteps > SEEDS * STEPS / 10, "too rarely quorate: " + quorateSteps);
    }

    /** Nodes move straight from one ring into another, without the ring of their own that would end their quorum. */
    @ParameterizedTest
    @EnumSource(names = {"LOWEST", "HIGHEST"})
    void shouldNeverHaveTwoQuoratePartitionsAfterDirectMoves(final Options options) {
        for (int seed = 0; seed < 10 * SEEDS; seed++) {
            final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            final int[] all = IntStream.rangeClosed(1, random.nextInt(3, 7)).toArray();
            final InMemoryQuorumCluster ring =
                    InMemoryQuorumCluster.of(all.length, options.map).start(all).ring(all);
            for (int step = 0; step < 4; step++) {
                final List<int[]> next = partitions(random, all.length);
                next.forEach(ring::ring);
                final long quorate = next.stream()
                        .filter(ids -> Arrays.stream(ids).anyMatch(ring::isQuorate))
                        .count();
                assertTrue(quorate <= 1, "seed " + seed + ", step " + step);
            }
        }
    }

    /** Asserts the safety properties and returns the number of quorate partitions, 0 or 1. */
    private static int assertSafe(final InMemoryQuorumCluster ring, final List<int[]> partitions, final String when) {
        int quorate = 0;
        for (final int[] partition : partitions) {
            final boolean first = ring.isQuorate(partition[0]);
            for (final int id : partition) {
                assertEquals(
                        first, ring.isQuorate(id), () -> when + ": node " + id + " differs from node " + partition[0]);
            }
            quorate += first ? 1 : 0;
        }
        assertTrue(quorate <= 1, when + ": " + quorate + " quorate partitions");
        return quorate;
    }

    /** Returns the fragments into which the partitions split before they merge into the next partitions. */
    static List<int[]> fragments(final List<int[]> partitions, final List<int[]> next) {
        return partitions.stream()
                .flatMap(partition -> next.stream()
                        .map(other -> Arrays.stream(partition)
                                .filter(id -> NodeIds.contains(other, id))
                                .toArray()))
                .filter(fragment -> fragment.length > 0)
                .toList();
    }

    private static List<int[]> partitions(final Random random, final int size) {
        final List<List<Integer>> partitions =
                new ArrayList<>(List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
        final int count = 1 + random.nextInt(3);
        for (int id = 1; id <= size; id++) {
            partitions.get(random.nextInt(count)).add(id);
        }
        Collections.shuffle(partitions, random);
        return partitions.stream()
                .filter(partition -> !partition.isEmpty())
                .map(partition -> partition.stream().mapToInt(Integer::intValue).toArray())
                .toList();
    }
}
