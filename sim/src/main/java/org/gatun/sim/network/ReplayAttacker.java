package org.gatun.sim.network;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.sim.plan.ClusterPlan;

/**
 * A simulated on-path attacker without the key. It records datagrams throughout a run, including those that the network
 * then loses, and resends them. In an unencrypted ring, which trusts its network, it records only exit notices. Not
 * thread-safe.
 */
public final class ReplayAttacker {
    /** The number of datagrams kept. Further ones replace random earlier ones. */
    private static final int CAPACITY = 100_000;

    private static final int BURST = 50;
    /** The number of datagrams in a loop. */
    private static final int LOOP_LENGTH = 4;
    /** The host number of an address that is not in the nodelist. */
    private static final int UNLISTED_HOST = 99;

    private final ClusterPlan plan;
    private final Random random;
    private final List<Datagram> recorded = new ArrayList<>();
    /** Positions in the recording that have joins, leaves and handshakes nearby. */
    private final List<Integer> marks = new ArrayList<>(List.of(0));

    /** The datagrams that the current loop repeats, oldest first. */
    private final List<Datagram> loop = new ArrayList<>();

    private Predicate<Datagram> entersLoop = _ -> false;
    private List<Integer> loopTargets = List.of();
    private int loopMode;

    public ReplayAttacker(final ClusterPlan plan, final Random random) {
        this.plan = plan;
        this.random = random;
    }

    public void record(final Datagram datagram) {
        if (!plan.encrypted && !isExitNotice(datagram)) {
            return;
        }
        offerToLoop(datagram);
        if (recorded.size() < CAPACITY) {
            recorded.add(datagram);
        } else {
            recorded.set(random.nextInt(CAPACITY), datagram);
        }
    }

    /** Makes the datagrams around the current time more likely to be replayed. */
    public void mark() {
        marks.add(recorded.size());
    }

    /**
     * Returns consecutive recorded datagrams: unchanged, reordered, reflected, redirected or truncated.
     *
     * @param victims the only nodes whose datagrams are replayed, and the only receivers
     */
    public List<Datagram> nextBurst(final List<Integer> victims) {
        final int position = switch (random.nextInt(4)) {
            case 0 -> random.nextInt(recorded.size());
            case 1 -> recorded.size() - random.nextInt(BURST);
            default -> ClusterPlan.pick(random, marks) + random.nextInt(-2 * BURST, 2 * BURST);
        };
        final int end = Math.clamp(position, 0, recorded.size());
        final int mode = random.nextInt(8);
        final List<Datagram> burst = new ArrayList<>();
        for (final Datagram datagram : recorded.subList(Math.max(0, end - BURST), end)) {
            final Datagram altered = alter(datagram, mode);
            if (victims.contains(datagram.from()) && victims.contains(altered.to())) {
                burst.add(altered);
            }
        }
        if (random.nextInt(3) == 0) {
            Collections.shuffle(burst, random);
        }
        return burst;
    }

    /**
     * Starts a loop over the latest datagrams of a class that can be told without the key. It goes to a random subset of
     * the nodes.
     *
     * @param oneIn 0 for the datagrams in cleartext; otherwise how sparse a sample is, of all datagrams or of one length
     */
    public void startLoop(final int oneIn) {
        if (oneIn == 0) {
            entersLoop = ReplayAttacker::isExitNotice;
        } else {
            final int position = ClusterPlan.pick(random, marks) + random.nextInt(2 * BURST);
            final int length =
                    recorded.get(Math.min(position, recorded.size() - 1)).bytes().length;
            final boolean anyLength = random.nextBoolean();
            entersLoop = datagram -> (anyLength || datagram.bytes().length == length) && random.nextInt(oneIn) == 0;
        }
        loopTargets = random.ints(1 + random.nextInt(plan.nodes()), 1, plan.nodes() + 1)
                .boxed()
                .toList();
        loopMode = random.nextInt(4);
        loop.clear();
        recorded.forEach(this::offerToLoop);
    }

    private void offerToLoop(final Datagram datagram) {
        if (entersLoop.test(datagram)
                && loop.stream().noneMatch(other -> Arrays.equals(other.bytes(), datagram.bytes()))) {
            loop.add(datagram);
            if (loop.size() > LOOP_LENGTH) {
                loop.removeFirst();
            }
        }
    }

    /**
     * Returns the loop for one of its targets, from the recorded addresses, another node's or an unlisted one.
     *
     * @param victims see {@link #nextBurst}; exit notices go to any node
     */
    public List<Datagram> nextLoop(final List<Integer> victims) {
        final int to = ClusterPlan.pick(random, loopTargets);
        return loop.stream()
                .filter(datagram ->
                        isExitNotice(datagram) || (victims.contains(datagram.from()) && victims.contains(to)))
                .map(datagram -> new Datagram(
                        datagram.link(),
                        loopMode == 0 ? UNLISTED_HOST : loopMode == 1 ? anyNode() : datagram.from(),
                        to,
                        datagram.bytes()))
                .toList();
    }

    private static boolean isExitNotice(final Datagram datagram) {
        return ExitNotice.matches(MemorySegment.ofArray(datagram.bytes()), 0, datagram.bytes().length);
    }

    private Datagram alter(final Datagram datagram, final int mode) {
        final int link = datagram.link();
        final byte[] bytes = datagram.bytes();
        return switch (mode) {
            case 0 -> new Datagram(link, datagram.to(), datagram.from(), bytes);
            case 1 -> new Datagram(link, datagram.from(), anyNode(), bytes);
            case 2 -> new Datagram(random.nextInt(plan.links), anyNode(), anyNode(), bytes);
            case 3 ->
                new Datagram(link, datagram.from(), datagram.to(), Arrays.copyOf(bytes, random.nextInt(bytes.length)));
            default -> datagram;
        };
    }

    private int anyNode() {
        return 1 + random.nextInt(plan.nodes());
    }
}
