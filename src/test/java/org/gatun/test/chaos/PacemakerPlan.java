package org.gatun.test.chaos;

import static org.gatun.test.chaos.ComparePlan.pick;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineMix;

/**
 * A cluster and its faults for {@code bin/chaos compare --pacemaker}. Immutable.
 *
 * @param name         the options that repeat this plan
 * @param mix          the engines that are compared with C corosync
 * @param totemLines   further lines of the totem section
 * @param messageBytes the size of the probes' messages
 * @param down         the nodes that are down for maintenance. The end of a {@link HostFault#CRASH} starts one
 * @param healthy      the nodes that pacemaker must leave alone
 * @param episodes     groups of faults. The cluster recovers after each
 */
record PacemakerPlan(
        String name,
        EngineMix mix,
        ClusterTransport transport,
        Quorum quorum,
        int tokenMs,
        List<String> totemLines,
        int messageBytes,
        List<Integer> down,
        List<Integer> healthy,
        List<List<ScheduledFault>> episodes,
        Compilers compilers) {
    /** The default of corosync. A host that is reset can be back before it is excluded. */
    private static final int TOKEN_MS = 3000;

    /** The default of 30 would take most of the CPU time of a run. */
    private static final String IDLE_ROTATIONS = "seqno_unchanged_const: 2";

    /** How votequorum is configured. */
    enum Quorum {
        MAJORITY,
        TWO_NODE,
        AUTO_TIE_BREAKER,
        /** With corosync-qnetd on a further host. */
        DEVICE
    }

    /**
     * The size of a generated cluster.
     *
     * @param faulty   the number of nodes that fail
     * @param hasSpare whether the other nodes are quorate without the faulty ones, and those not by themselves
     */
    private record Shape(Quorum quorum, int size, int down, int faulty, boolean hasSpare) {
        static Shape withSpare(final Quorum quorum, final int size, final int down, final int faulty) {
            return new Shape(quorum, size, down, faulty, /* hasSpare= */ true);
        }

        static Shape withoutSpare(final Quorum quorum, final int size, final int down, final int faulty) {
            return new Shape(quorum, size, down, faulty, /* hasSpare= */ false);
        }
    }

    /** Any change to this list changes the meaning of all seeds. */
    private static final List<Shape> SHAPES = List.of(
            Shape.withSpare(Quorum.MAJORITY, 3, 0, 1),
            Shape.withoutSpare(Quorum.MAJORITY, 3, 0, 2),
            Shape.withoutSpare(Quorum.MAJORITY, 3, 1, 1),
            Shape.withoutSpare(Quorum.MAJORITY, 4, 0, 2),
            Shape.withoutSpare(Quorum.MAJORITY, 4, 1, 1),
            Shape.withSpare(Quorum.MAJORITY, 5, 1, 1),
            Shape.withoutSpare(Quorum.MAJORITY, 5, 2, 1),
            Shape.withoutSpare(Quorum.TWO_NODE, 2, 0, 1),
            Shape.withoutSpare(Quorum.AUTO_TIE_BREAKER, 4, 1, 1),
            Shape.withSpare(Quorum.DEVICE, 2, 0, 1),
            Shape.withSpare(Quorum.DEVICE, 4, 1, 1));

    /**
     * Generates two episodes that give pacemaker no reason to act against a healthy node. Nodes whose votes are needed
     * are back within the token timeout. The healthy nodes have only reloads, late clients and tolerated outages.
     */
    static PacemakerPlan of(final long seed) {
        final Random random = ComparePlan.random(seed);
        final Shape shape = SHAPES.get(Math.floorMod(seed, SHAPES.size()));
        final EngineMix mix = new EngineMix("G".repeat(shape.size()));
        final List<Integer> ids = new ArrayList<>(mix.nodeIds());
        Collections.shuffle(ids, random);
        final List<Integer> running = ids.subList(shape.down(), shape.size());
        final List<Integer> faulty = running.subList(0, shape.faulty());
        final List<Integer> healthy = running.subList(shape.faulty(), running.size());
        final List<List<ScheduledFault>> episodes = Arrays.asList(
                failure(random, shape, faulty, healthy),
                random.nextBoolean() ? failure(random, shape, faulty, healthy) : disturbance(random, shape, healthy));
        Collections.shuffle(episodes, random);
        return new PacemakerPlan(
                "--pacemaker --seed=" + seed,
                mix,
                random.nextInt(4) == 0 ? ClusterTransport.UDPU_IPV4 : ClusterTransport.KNET_IPV4,
                shape.quorum(),
                TOKEN_MS,
                List.of(IDLE_ROTATIONS),
                pick(random, 64, 1000),
                ids.stream().limit(shape.down()).sorted().toList(),
                healthy.stream().sorted().toList(),
                List.copyOf(episodes),
                Compilers.ofSeed(seed));
    }

    private static List<ScheduledFault> failure(
            final Random random, final Shape shape, final List<Integer> faulty, final List<Integer> healthy) {
        final List<ScheduledFault> faults = new ArrayList<>();
        for (final int node : faulty) {
            final int startMs = random.nextInt(TOKEN_MS / 6);
            if (shape.hasSpare() && random.nextInt(3) > 0) {
                final HostFault kind = pick(random, HostFault.CRASH, HostFault.KILL, HostFault.CUT, HostFault.PAUSE);
                final int durationMs = random.nextInt(3 * TOKEN_MS, 4 * TOKEN_MS);
                faults.add(fault(shape, kind, node, startMs, durationMs));
                if (kind == HostFault.PAUSE) {
                    faults.add(
                            fault(shape, HostFault.CLIENT_PAUSE, node, startMs, durationMs + random.nextInt(TOKEN_MS)));
                }
            } else {
                final HostFault kind = random.nextInt(4) == 0 ? HostFault.KILL : HostFault.CRASH;
                faults.add(fault(shape, kind, node, startMs, random.nextInt(TOKEN_MS / 6, TOKEN_MS * 2 / 3)));
            }
        }
        if (random.nextBoolean()) {
            faults.add(lateClients(random, shape, healthy));
        }
        if (random.nextInt(3) == 0) {
            faults.add(reload(random, shape, healthy));
        }
        return List.copyOf(faults);
    }

    private static List<ScheduledFault> disturbance(final Random random, final Shape shape, final List<Integer> nodes) {
        final HostFault outage = pick(random, HostFault.CUT, HostFault.PAUSE);
        return List.of(
                fault(shape, outage, any(random, nodes), random.nextInt(TOKEN_MS), random.nextInt(TOKEN_MS * 2 / 3)),
                lateClients(random, shape, nodes),
                reload(random, shape, nodes));
    }

    private static ScheduledFault lateClients(final Random random, final Shape shape, final List<Integer> nodes) {
        return fault(
                shape,
                HostFault.CLIENT_PAUSE,
                any(random, nodes),
                random.nextInt(TOKEN_MS),
                random.nextInt(TOKEN_MS / 3, TOKEN_MS));
    }

    private static ScheduledFault reload(final Random random, final Shape shape, final List<Integer> nodes) {
        return fault(shape, HostFault.RELOAD, any(random, nodes), random.nextInt(TOKEN_MS), 0);
    }

    private static int any(final Random random, final List<Integer> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Returns a fault between a node and all other hosts, including that of corosync-qnetd. */
    private static ScheduledFault fault(
            final Shape shape, final HostFault kind, final int node, final int startMs, final int durationMs) {
        final List<Integer> peers = IntStream.rangeClosed(1, shape.size() + (shape.quorum() == Quorum.DEVICE ? 1 : 0))
                .filter(id -> id != node)
                .boxed()
                .toList();
        return new ScheduledFault(kind, List.of(node), peers, Direction.BOTH, Links.ALL, startMs, durationMs, 0);
    }

    /** Returns the nodes that run at first. */
    List<Integer> running() {
        return mix.nodeIds().stream().filter(id -> !down.contains(id)).toList();
    }

    /** Returns the healthy nodes whose clients are never late, so that their probes measure the ring. */
    List<Integer> observers() {
        return healthy.stream()
                .filter(id -> episodes.stream()
                        .flatMap(List::stream)
                        .noneMatch(fault -> fault.kind() == HostFault.CLIENT_PAUSE
                                && fault.nodes().contains(id)))
                .toList();
    }

    @Override
    public String toString() {
        return name + ": " + transport + ", " + quorum + ", down " + down + ", healthy " + healthy + ", " + episodes;
    }
}
