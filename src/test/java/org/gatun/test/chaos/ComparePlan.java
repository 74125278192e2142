package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;

/**
 * A configuration and fault schedules for {@code bin/chaos compare}. A seed stands for a schedule of
 * {@value #EPISODES} episodes. Groups of {@value #SEEDS_PER_CONFIGURATION} consecutive seeds share a configuration and
 * can run on the same rings, because starting the engines takes as much CPU time as a schedule. Immutable.
 *
 * @param mixed        the engines of the mixed ring
 * @param votes        the votes of each node, node 1 first
 * @param messageBytes the size of the probes' messages
 */
record ComparePlan(
        EngineMix mixed,
        ClusterTransport transport,
        boolean encrypted,
        int tokenMs,
        List<Integer> votes,
        boolean twoNode,
        boolean tcpBlocked,
        int messageBytes,
        List<Episode> episodes) {
    static final int EPISODES = 3;
    static final int SEEDS_PER_CONFIGURATION = 4;
    /** The faults to choose from. Any change to this list changes the meaning of all seeds. */
    static final List<HostFault> KINDS = List.of(
            HostFault.CUT,
            HostFault.LOSS,
            HostFault.BURSTS,
            HostFault.MTU_BLACK_HOLE,
            HostFault.REJECT,
            HostFault.PORT_BYTE_RATE,
            HostFault.DELAY,
            HostFault.REORDERING,
            HostFault.PAUSE,
            HostFault.KILL,
            HostFault.SHUTDOWN);

    /**
     * One fault or two overlapping ones, which hit a complete and stable ring.
     *
     * @param number its position in the schedule of the seed, from 1
     */
    record Episode(long seed, int number, List<ScheduledFault> faults) {
        @Override
        public String toString() {
            return "episode " + number + " " + faults;
        }
    }

    /** Returns the plans for a range of seeds, one for each configuration. */
    static List<ComparePlan> of(final long firstSeed, final int count) {
        return LongStream.range(firstSeed, firstSeed + count)
                .boxed()
                .collect(Collectors.groupingBy(
                        seed -> Math.floorDiv(seed - 1, SEEDS_PER_CONFIGURATION), TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(group -> of(random(~group.getKey()), group.getValue()))
                .toList();
    }

    /** {@link Random} alone would give similar first values for consecutive seeds. */
    static Random random(final long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    private static ComparePlan of(final Random random, final List<Long> seeds) {
        final int size = pick(random, 2, 2, 3, 3, 3, 3, 4, 5);
        final ClusterTransport transport = pick(
                random,
                ClusterTransport.KNET_IPV4,
                ClusterTransport.KNET_IPV4,
                ClusterTransport.KNET_IPV4,
                ClusterTransport.KNET_TWO_LINKS,
                ClusterTransport.KNET_TWO_LINKS,
                ClusterTransport.UDPU_IPV4,
                ClusterTransport.UDPU_IPV4,
                ClusterTransport.UDP_MULTICAST_IPV4);
        final boolean knet = transport == ClusterTransport.KNET_IPV4 || transport == ClusterTransport.KNET_TWO_LINKS;
        final int tokenMs = pick(random, 1000, 1000, 1000, 1500);
        final boolean twoNode = size == 2 && random.nextInt(4) > 0;
        final boolean weighted = !twoNode && random.nextInt(3) == 0;
        final List<Integer> votes = IntStream.range(0, size)
                .mapToObj(_ -> weighted ? pick(random, 1, 1, 2, 3) : 1)
                .toList();
        final List<String> letters = new ArrayList<>(List.of("C", "G"));
        while (letters.size() < size) {
            letters.add(pick(random, "C", "G"));
        }
        Collections.shuffle(letters, random);
        final List<Episode> episodes = new ArrayList<>();
        for (final long seed : seeds) {
            final Random schedule = random(seed);
            for (int number = 1; number <= EPISODES; number++) {
                episodes.add(new Episode(
                        seed, number, faults(schedule, size, transport == ClusterTransport.KNET_TWO_LINKS, tokenMs)));
            }
        }
        return new ComparePlan(
                new EngineMix(String.join("", letters)),
                transport,
                knet && random.nextInt(4) > 0,
                tokenMs,
                votes,
                twoNode,
                random.nextInt(3) == 0,
                pick(random, 64, 1000, 1000, 3000),
                episodes);
    }

    private static List<ScheduledFault> faults(
            final Random random, final int size, final boolean twoLinks, final int tokenMs) {
        final ScheduledFault first = fault(random, size, twoLinks, tokenMs, 0);
        if (random.nextInt(4) > 0) {
            return List.of(first);
        }
        ScheduledFault second;
        do {
            second = fault(random, size, twoLinks, tokenMs, random.nextInt(first.durationMs()));
        } while (second.kind() == first.kind()
                || !first.kind().isNetworkFault()
                        && !second.kind().isNetworkFault()
                        && first.nodes().equals(second.nodes()));
        return List.of(first, second);
    }

    private static ScheduledFault fault(
            final Random random, final int size, final boolean twoLinks, final int tokenMs, final int startMs) {
        final HostFault kind = random.nextInt(4) == 0
                ? pick(random, HostFault.CUT, HostFault.CUT, HostFault.REJECT)
                : KINDS.get(random.nextInt(KINDS.size()));
        final List<Integer> ids =
                new ArrayList<>(IntStream.rangeClosed(1, size).boxed().toList());
        Collections.shuffle(ids, random);
        final boolean wholeNode = !kind.isNetworkFault() || kind == HostFault.PORT_BYTE_RATE;
        final boolean onePath = !wholeNode && random.nextBoolean();
        final int nodeCount = kind == HostFault.CUT && !onePath && size > 3 && random.nextBoolean() ? 2 : 1;
        final List<Integer> nodes = ids.subList(0, nodeCount).stream().sorted().toList();
        final List<Integer> peers =
                ids.subList(nodeCount, onePath ? 2 : size).stream().sorted().toList();
        final Links links = twoLinks && !wholeNode
                ? pick(random, Links.ALL, Links.ALL, Links.LINK_0, Links.LINK_0, Links.LINK_1)
                : Links.ALL;
        // Shorter than the token timeout less a retransmission; shorter than token + consensus; longer than both.
        final int percentOfToken = switch (random.nextInt(4)) {
            case 0 -> random.nextInt(20, 70);
            case 1 -> random.nextInt(110, 190);
            default -> random.nextInt(300, 600);
        };
        final int amount = switch (kind) {
            case LOSS -> pick(random, 2, 10, 30, 60, 90);
            case BURSTS -> pick(random, 2, 5, 20);
            case MTU_BLACK_HOLE -> pick(random, 300, 600, 1200);
            case PORT_BYTE_RATE -> pick(random, 64, 256, 1000);
            case DELAY, REORDERING -> pick(random, 5, 30, 100, 300);
            default -> 0;
        };
        return new ScheduledFault(
                kind,
                nodes,
                peers,
                pick(random, Direction.values()),
                links,
                startMs,
                tokenMs * percentOfToken / 100,
                amount);
    }

    @SafeVarargs
    static <T> T pick(final Random random, final T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns this plan with only some of its episodes. */
    ComparePlan only(final Predicate<Episode> selected) {
        return new ComparePlan(
                mixed,
                transport,
                encrypted,
                tokenMs,
                votes,
                twoNode,
                tcpBlocked,
                messageBytes,
                episodes.stream().filter(selected).toList());
    }

    int size() {
        return votes.size();
    }

    /** Returns the ring in which every node runs the engine with this letter. */
    EngineMix pure(final char letter) {
        return new EngineMix(String.valueOf(letter).repeat(size()));
    }

    /** Returns the token timeout plus the default consensus timeout: the time after which C excludes a node. */
    int exclusionMs() {
        return tokenMs + tokenMs * 6 / 5;
    }

    /** Returns the nodes that are suspects of none of the episode's faults. */
    List<Integer> healthy(final List<ScheduledFault> episode) {
        return mixed.nodeIds().stream()
                .filter(id -> episode.stream()
                        .noneMatch(
                                fault -> fault.suspects(size(), exclusionMs()).contains(id)))
                .toList();
    }

    /** Returns whether the nodes that the episode never stops or kills have enough votes for quorum. */
    boolean survivorsHaveQuorum(final List<ScheduledFault> episode) {
        final List<Integer> ended = episode.stream()
                .filter(fault -> fault.kind().stopsEngine())
                .map(fault -> fault.nodes().getFirst())
                .toList();
        final int total = votesOf(mixed.nodeIds());
        return total - votesOf(ended) >= (twoNode ? 1 : total / 2 + 1);
    }

    private int votesOf(final Collection<Integer> nodes) {
        return nodes.stream().mapToInt(id -> votes.get(id - 1)).sum();
    }

    /** Returns the settings. An idle token is held after 2 rotations instead of 30, which saves CPU time. */
    ClusterSettings settings() {
        return ClusterSettings.DEFAULT
                .withTransport(transport)
                .withTokenMs(tokenMs)
                .with(List.of("token_coefficient: 0", "seqno_unchanged_const: 2"))
                .with(encrypted ? ClusterSettings.crypto("openssl", "aes256", "sha256") : List.of());
    }

    /** Adds the votes and {@code two_node} to the text of a configuration made from {@link #settings}. */
    String withQuorumOptions(final String configuration) {
        String text = configuration;
        for (final int id : mixed.nodeIds()) {
            final String line = "        nodeid: " + id + "\n";
            text = text.replace(line, line + "        quorum_votes: " + votes.get(id - 1) + "\n");
        }
        return twoNode ? text.replace("quorum {\n", "quorum {\n    two_node: 1\n") : text;
    }

    @Override
    public String toString() {
        return mixed + ", " + transport + (encrypted ? ", encrypted" : "") + ", token " + tokenMs + " ms, votes "
                + votes + (twoNode ? ", two_node" : "") + (tcpBlocked ? ", TCP blocked" : "") + ", " + messageBytes
                + "-byte messages";
    }
}
