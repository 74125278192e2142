package org.gatun.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.gatun.sim.FaultyNetwork.Datagram;

/**
 * A simulated on-path attacker without the key. It records datagrams throughout a run, including those that the network
 * then loses, and resends them. Not thread-safe.
 */
final class ReplayAttacker {
    /** The number of datagrams kept. Further ones replace random earlier ones. */
    private static final int CAPACITY = 100_000;

    private static final int BURST = 50;

    private final SafetyPlan plan;
    private final Random random;
    private final List<Datagram> recorded = new ArrayList<>();
    /** Positions in the recording that have joins, leaves and handshakes nearby. */
    private final List<Integer> marks = new ArrayList<>(List.of(0));

    ReplayAttacker(final SafetyPlan plan, final Random random) {
        this.plan = plan;
        this.random = random;
    }

    void record(final Datagram datagram) {
        if (recorded.size() < CAPACITY) {
            recorded.add(datagram);
        } else {
            recorded.set(random.nextInt(CAPACITY), datagram);
        }
    }

    /** Makes the datagrams around the current time more likely to be replayed. */
    void mark() {
        marks.add(recorded.size());
    }

    /**
     * Returns consecutive recorded datagrams: unchanged, reordered, reflected, redirected or truncated.
     *
     * @param victims the only nodes whose datagrams are replayed, and the only receivers
     */
    List<Datagram> nextBurst(final List<Integer> victims) {
        final int position = switch (random.nextInt(4)) {
            case 0 -> random.nextInt(recorded.size());
            case 1 -> recorded.size() - random.nextInt(BURST);
            default -> SafetyPlan.pick(random, marks) + random.nextInt(-2 * BURST, 2 * BURST);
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

    private Datagram alter(final Datagram datagram, final int mode) {
        final int link = datagram.link();
        final byte[] bytes = datagram.bytes();
        return switch (mode) {
            case 0 -> new Datagram(link, datagram.to(), datagram.from(), bytes);
            case 1 -> new Datagram(link, datagram.from(), anyNode(), bytes);
            case 2 -> new Datagram(random.nextInt(plan.links()), anyNode(), anyNode(), bytes);
            case 3 ->
                new Datagram(link, datagram.from(), datagram.to(), Arrays.copyOf(bytes, random.nextInt(bytes.length)));
            default -> datagram;
        };
    }

    private int anyNode() {
        return 1 + random.nextInt(plan.nodes());
    }
}
