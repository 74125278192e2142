package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;

/**
 * The faults of one trial of {@code bin/chaos writes}. They last long enough for the ring to exclude nodes. Immutable.
 */
record WriteTrial(long seed, int nodes, Scenario scenario, List<ScheduledFault> faults) {
    /** Consecutive seeds take these in turn. Their number is a prime, so that each meets every ring size. */
    enum Scenario {
        /** Cuts off at most half of the nodes. */
        PARTITION,
        /** The same, in one direction only. */
        ONE_WAY_CUT,
        /** Pauses a node. */
        PAUSE,
        /** Pauses a node shortly before a partition, and resumes it inside that. */
        STALL_THEN_PARTITION,
        /** Cuts one node of the minority off from the majority shortly before the others. */
        STAGGERED_PARTITION,
        /** Pauses a node that has just been cut off, and resumes it when it can merge at once. */
        CUT_THEN_PAUSE,
        /** Adds another partition before or during the recovery from the first. */
        TWO_CUTS
    }

    static WriteTrial of(final long seed, final int nodes, final int tokenMs) {
        final RandomGenerator random = new SplittableRandom(seed);
        final Scenario scenario = Scenario.values()[Math.floorMod(seed, Scenario.values().length)];
        final Split split = Split.of(random, nodes);
        final int node = split.minority().getFirst();
        // The ring is still young at time 0.
        final int first = random.nextInt(200, 700);
        final int second = first + random.nextInt(5, tokenMs / 4);
        final int exclusionMs = tokenMs + tokenMs * 6 / 5;
        final int lengthMs = exclusionMs + random.nextInt(tokenMs / 2, tokenMs);
        final int end = second + lengthMs;
        final List<ScheduledFault> faults = switch (scenario) {
            case PARTITION -> List.of(split.cut(Direction.BOTH, second, end));
            case ONE_WAY_CUT -> List.of(split.cut(random.nextBoolean() ? Direction.IN : Direction.OUT, second, end));
            case PAUSE -> List.of(pause(node, second, end));
            case STALL_THEN_PARTITION ->
                List.of(
                        pause(node, first, second + random.nextInt(5, tokenMs / 4)),
                        split.cut(Direction.BOTH, second, end));
            case STAGGERED_PARTITION ->
                List.of(
                        new Split(List.of(node), split.others())
                                .cut(Direction.values()[random.nextInt(Direction.values().length)], first, end),
                        split.cut(Direction.BOTH, second, end));
            case CUT_THEN_PAUSE ->
                List.of(split.cut(Direction.BOTH, first, end), pause(node, second, end + random.nextInt(tokenMs / 4)));
            case TWO_CUTS -> {
                final int next = first
                        + (random.nextBoolean()
                                ? random.nextInt(exclusionMs)
                                : exclusionMs + random.nextInt(-200, 100));
                yield List.of(
                        split.cut(Direction.BOTH, first, next + lengthMs),
                        Split.of(random, nodes).cut(Direction.BOTH, next, next + lengthMs));
            }
        };
        return new WriteTrial(seed, nodes, scenario, faults);
    }

    private static ScheduledFault pause(final int node, final int startMs, final int endMs) {
        return new ScheduledFault(
                HostFault.PAUSE, List.of(node), List.of(), Direction.BOTH, Links.ALL, startMs, endMs - startMs, 0);
    }

    /** A random choice of at most half of the nodes, and the other nodes. */
    private record Split(List<Integer> minority, List<Integer> others) {
        static Split of(final RandomGenerator random, final int nodes) {
            final List<Integer> ids =
                    new ArrayList<>(IntStream.rangeClosed(1, nodes).boxed().toList());
            Collections.shuffle(ids, random);
            // Prefer large minorities, whose members can acknowledge each other's messages.
            final int size = 1 + Math.max(random.nextInt(nodes / 2), random.nextInt(nodes / 2));
            return new Split(List.copyOf(ids.subList(0, size)), List.copyOf(ids.subList(size, nodes)));
        }

        ScheduledFault cut(final Direction direction, final int startMs, final int endMs) {
            return new ScheduledFault(
                    HostFault.CUT, minority, others, direction, Links.ALL, startMs, endMs - startMs, 0);
        }
    }

    @Override
    public String toString() {
        return "seed " + seed + ", " + nodes + " nodes, " + scenario;
    }
}
