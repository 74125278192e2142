package org.gatun.test.votequorum;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A random cluster with options of votequorum, and the steps that it goes through. Immutable.
 *
 * @param steps the first ones start all nodes
 */
record VoteSchedule(long seed, QuorumPlan plan, List<Step> steps) {
    /** Of {@code last_man_standing}, and the time for which a ring waits for the quorum device. */
    static final int WINDOW_MS = 1000;

    private static final int FAULTS = 10;
    private static final String WAIT = "wait_for_all: 1";
    private static final String TIE_BREAKER = "auto_tie_breaker: 1";
    private static final String LAST_MAN = "last_man_standing: 1\nlast_man_standing_window: " + WINDOW_MS;
    private static final String TWO_NODE = "two_node: 1";
    private static final String DEVICE =
            "device {\nmodel: net\nvotes: 1\ntimeout: 3600000\nsync_timeout: " + WINDOW_MS + "\n}";
    private static final String WEIGHTS = "# weighted votes";
    /** The seeds take these in turn. */
    private static final List<List<String>> OPTIONS = List.of(
            List.of(WAIT),
            List.of(WEIGHTS),
            List.of(WEIGHTS, WAIT),
            List.of(TWO_NODE),
            List.of(TIE_BREAKER),
            List.of(WAIT, TIE_BREAKER, "auto_tie_breaker_node: highest"),
            List.of(WAIT, LAST_MAN),
            List.of(WAIT, LAST_MAN, TIE_BREAKER),
            List.of("allow_downscale: 1"),
            List.of("expected_votes_tracking: 1", "expected_votes: 6"),
            List.of(DEVICE),
            List.of(WAIT, DEVICE));

    enum Action {
        START,
        STOP,
        KILL,
        /** Divides the hosts into the step's nodes and the others. Nodes can thus move directly from one ring to another. */
        PARTITION,
        /** Sets the expected votes to those of the node's ring. */
        LOWER_EXPECTED,
        CANCEL_WAIT,
        /** Makes a quorum device vote on the node, until the ring changes. */
        DEVICE_VOTES
    }

    record Step(Action action, List<Integer> nodes) {
        @Override
        public String toString() {
            return action + " " + nodes;
        }
    }

    static VoteSchedule of(final long seed) {
        // Random's first values are similar for consecutive seeds.
        final Random random = new Random(new Random(seed).nextLong());
        final List<String> options = OPTIONS.get(Math.floorMod(seed, OPTIONS.size()));
        final int size = options.contains(TWO_NODE) ? 2 : options.contains(DEVICE) ? 4 : random.nextInt(3, 6);
        final List<Integer> votes =
                random.ints(size, 1, options.contains(WEIGHTS) ? 4 : 2).boxed().toList();
        final List<Integer> all = IntStream.rangeClosed(1, size).boxed().toList();
        final List<Step> steps = new ArrayList<>();
        all.forEach(node -> steps.add(new Step(Action.START, List.of(node))));
        final Set<Integer> running = new HashSet<>(all);
        while (steps.size() < size + FAULTS) {
            final int node = random.nextInt(1, size + 1);
            final Action action = running.contains(node) ? randomAction(random, options) : Action.START;
            if (action == Action.START) {
                running.add(node);
            } else if (action == Action.STOP || action == Action.KILL) {
                running.remove(node);
            }
            steps.add(new Step(
                    action,
                    action == Action.PARTITION
                            ? all.stream().filter(_ -> random.nextInt(4) == 0).toList()
                            : List.of(node)));
        }
        return new VoteSchedule(seed, new QuorumPlan(size, votes, options, List.of()), List.copyOf(steps));
    }

    private static Action randomAction(final Random random, final List<String> options) {
        final List<Action> actions = Stream.of(
                        Stream.of(Action.STOP, Action.STOP, Action.KILL, Action.LOWER_EXPECTED),
                        Stream.generate(() -> Action.PARTITION).limit(6),
                        Stream.of(Action.CANCEL_WAIT).filter(_ -> options.contains(WAIT) || options.contains(TWO_NODE)),
                        Stream.of(Action.DEVICE_VOTES, Action.DEVICE_VOTES).filter(_ -> options.contains(DEVICE)))
                .flatMap(some -> some)
                .toList();
        return actions.get(random.nextInt(actions.size()));
    }

    /** Returns whether a count can still change for {@link #WINDOW_MS} after a ring has formed. */
    boolean hasTimers() {
        return plan.fixed().contains(LAST_MAN) || plan.fixed().contains(DEVICE);
    }

    @Override
    public String toString() {
        return "seed " + seed + ": votes " + plan.votes() + ", "
                + String.join(", ", plan.fixed()).replace('\n', ' ');
    }
}
