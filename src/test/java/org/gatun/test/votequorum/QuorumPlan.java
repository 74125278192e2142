package org.gatun.test.votequorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A random quorum configuration, valid or not. Immutable.
 *
 * @param size the number of nodes in the nodelist
 * @param votes the votes of each possible node, starting with node 1
 * @param fixed the lines of the quorum section that an engine reads only at startup
 * @param reloadable its other lines, apart from the provider
 */
record QuorumPlan(int size, List<Integer> votes, List<String> fixed, List<String> reloadable) {
    private static final int NODES_MAX = 6;
    private static final List<Integer> WEIGHTS = List.of(0, 1, 1, 1, 2, 2, 3, 300);
    private static final List<String> TIE_BREAKERS =
            List.of("lowest", "highest", "2", "3 1", "2,1", "9", "0", "0 1", "first");

    static QuorumPlan of(final Random random) {
        return new QuorumPlan(1 + random.nextInt(NODES_MAX), votes(random), fixed(random), reloadable(random));
    }

    /** Returns this plan without the options that track expected votes. */
    QuorumPlan withoutTracking() {
        final List<String> kept = fixed.stream()
                .filter(line -> !line.startsWith("allow_downscale") && !line.startsWith("expected_votes_tracking"))
                .toList();
        return new QuorumPlan(size, votes, kept, reloadable);
    }

    /** Returns a plan with a random number of nodes, and at times with other reloadable options. */
    QuorumPlan resize(final Random random) {
        return new QuorumPlan(
                1 + random.nextInt(NODES_MAX), votes, fixed, random.nextBoolean() ? reloadable : reloadable(random));
    }

    private static List<Integer> votes(final Random random) {
        final boolean isWeighted = random.nextInt(4) == 0;
        return random.ints(NODES_MAX, 0, WEIGHTS.size())
                .mapToObj(index -> isWeighted ? WEIGHTS.get(index) : Integer.valueOf(1))
                .toList();
    }

    private static List<String> fixed(final Random random) {
        final List<String> lines = new ArrayList<>();
        add(lines, random, 35, "wait_for_all: " + random.nextInt(2));
        add(lines, random, 40, "auto_tie_breaker: 1");
        add(lines, random, 40, "auto_tie_breaker_node: " + TIE_BREAKERS.get(random.nextInt(TIE_BREAKERS.size())));
        // The window outlasts the test, so that the results do not depend on timing.
        add(lines, random, 20, "last_man_standing: 1\nlast_man_standing_window: 3600000");
        add(lines, random, 10, "allow_downscale: 1");
        add(lines, random, 15, "expected_votes_tracking: 1");
        return lines;
    }

    private static List<String> reloadable(final Random random) {
        final List<String> lines = new ArrayList<>();
        add(lines, random, 30, "two_node: 1");
        add(lines, random, 30, "expected_votes: " + random.nextInt(2 * NODES_MAX));
        add(lines, random, 10, "votes: 2");
        final String deviceVotes = random.nextBoolean() ? "votes: " + random.nextInt(4) + '\n' : "";
        final String device = "model: net\nnet {\nhost: 127.0.0.1\n}\ntimeout: 3600000\nsync_timeout: 1000\n";
        add(lines, random, 30, "device {\n" + device + deviceVotes + '}');
        return lines;
    }

    private static void add(final List<String> lines, final Random random, final int percent, final String line) {
        if (random.nextInt(100) < percent) {
            lines.add(line);
        }
    }

    boolean hasDevice() {
        return reloadable.stream().anyMatch(line -> line.startsWith("device"));
    }

    /**
     * Replaces the nodelist and the quorum section of a configuration file.
     *
     * @param network the first three bytes of the nodes' addresses, with a trailing dot
     */
    String applyTo(final String file, final String network) {
        final StringBuilder text = new StringBuilder("nodelist {\n");
        for (int id = 1; id <= size; id++) {
            text.append("node {\nnodeid: %d\nname: node%d\nring0_addr: %s%d\nquorum_votes: %d\n}\n"
                    .formatted(id, id, network, id, votes.get(id - 1)));
        }
        text.append("}\nquorum {\nprovider: corosync_votequorum\n");
        Stream.concat(fixed.stream(), reloadable.stream())
                .forEach(line -> text.append(line).append('\n'));
        return file.replaceFirst("(?s)nodelist \\{.*logging \\{", text + "}\nlogging {");
    }
}
