package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;

/**
 * The configuration of one chaos run, derived entirely from the seed. The seed also determines the faults, but their
 * effects depend on the machine's timing.
 *
 * @param mix the engines of three to five hosts, with at least one Gatun and usually a C corosync
 * @param crypto whether knet packets are encrypted
 * @param smallHeaps the Gatun nodes that run with the minimum heap size
 * @param rate the messages per second that each client sends
 * @param largest the maximum message size in bytes
 * @param steps the number of faults
 */
record ChaosPlan(
        long seed,
        EngineMix mix,
        ClusterTransport transport,
        boolean crypto,
        Set<Integer> smallHeaps,
        int rate,
        int largest,
        int steps) {
    /** The faults to choose from. */
    static final List<HostFault> KINDS = List.of(
            HostFault.CUT,
            HostFault.LOSS,
            HostFault.DELAY,
            HostFault.JITTER,
            HostFault.REORDERING,
            HostFault.DUPLICATION,
            HostFault.CORRUPTION,
            HostFault.PAUSE,
            HostFault.KILL,
            HostFault.SHUTDOWN,
            HostFault.SLOW_CPU,
            HostFault.MEMORY_FULL,
            HostFault.DISK_FULL,
            HostFault.CLIENT_PAUSE,
            HostFault.CLIENT_CRASH,
            HostFault.CLIENT_LEAVE);

    private static final List<HostFault> ENGINE_FAULTS = List.of(HostFault.PAUSE, HostFault.KILL, HostFault.SHUTDOWN);
    private static final List<HostFault> MEMBERSHIP_FAULTS =
            List.of(HostFault.CUT, HostFault.CUT, HostFault.PAUSE, HostFault.KILL, HostFault.SHUTDOWN);
    private static final List<ClusterTransport> TRANSPORTS = List.of(
            ClusterTransport.UDPU_IPV4,
            ClusterTransport.UDP_MULTICAST_IPV4,
            ClusterTransport.UDPU_IPV6,
            ClusterTransport.KNET_IPV4,
            ClusterTransport.KNET_IPV4,
            ClusterTransport.KNET_TWO_LINKS);
    private static final List<Integer> RATES = List.of(20, 100, 300);
    private static final List<Integer> LARGEST = List.of(100, 1_400, 20_000);

    static ChaosPlan of(final long seed, final int steps) {
        final Random random = new Random(new SplittableRandom(seed).nextLong());
        final int hosts = 3 + random.nextInt(3);
        final StringBuilder letters = new StringBuilder();
        while (letters.length() < hosts) {
            letters.append("CCGG".charAt(random.nextInt(4)));
        }
        final int gatun = random.nextInt(hosts);
        letters.setCharAt(gatun, 'G');
        if (random.nextInt(8) > 0) {
            letters.setCharAt((gatun + 1 + random.nextInt(hosts - 1)) % hosts, 'C');
        }
        final ClusterTransport transport = TRANSPORTS.get(random.nextInt(TRANSPORTS.size()));
        final boolean crypto = random.nextInt(3) == 0 && transport.name().startsWith("KNET");
        final Set<Integer> smallHeaps = new TreeSet<>();
        for (int id = 1; id <= hosts; id++) {
            if (letters.charAt(id - 1) != 'C' && random.nextInt(3) == 0) {
                smallHeaps.add(id);
            }
        }
        return new ChaosPlan(
                seed,
                new EngineMix(letters.toString()),
                transport,
                crypto,
                smallHeaps,
                RATES.get(random.nextInt(RATES.size())),
                LARGEST.get(random.nextInt(LARGEST.size())),
                steps);
    }

    /** Returns the schedule. Faults overlap, but no two of one kind at one node, and no two of one engine's process. */
    List<ScheduledFault> faults() {
        return faults(new Random(seed), KINDS, 1_200);
    }

    /**
     * Returns a schedule like {@link #faults()}.
     *
     * @param kinds the faults to choose from, besides those that change the membership
     * @param spreadMs the range of the random time between the starts of two faults
     */
    List<ScheduledFault> faults(final Random random, final List<HostFault> kinds, final int spreadMs) {
        final List<ScheduledFault> faults = new ArrayList<>();
        int startMs = 0;
        while (faults.size() < steps) {
            startMs += 100 + random.nextInt(spreadMs);
            final ScheduledFault next = fault(random, kinds, startMs);
            if (faults.stream().noneMatch(earlier -> conflicts(earlier, next))) {
                faults.add(next);
            }
        }
        return faults;
    }

    private static boolean conflicts(final ScheduledFault earlier, final ScheduledFault next) {
        return earlier.endMs() >= next.startMs()
                && !Collections.disjoint(earlier.nodes(), next.nodes())
                && (earlier.kind() == next.kind()
                        || ENGINE_FAULTS.contains(earlier.kind()) && ENGINE_FAULTS.contains(next.kind()));
    }

    private ScheduledFault fault(final Random random, final List<HostFault> all, final int startMs) {
        // Half of the faults are those that change the membership.
        final List<HostFault> kinds = random.nextBoolean() ? all : MEMBERSHIP_FAULTS;
        final HostFault kind = kinds.get(random.nextInt(kinds.size()));
        final List<Integer> ids = new ArrayList<>(mix.nodeIds());
        Collections.shuffle(ids, random);
        final int nodes = kind.isNetworkFault() ? 1 + random.nextInt(ids.size() - 1) : 1;
        final int end = random.nextInt(3) == 0 ? nodes + 1 : ids.size();
        final Direction direction = random.nextInt(3) == 0 ? Direction.OUT : Direction.BOTH;
        final int amount = switch (kind) {
            case LOSS, DUPLICATION -> 1 + random.nextInt(20);
            case DELAY, JITTER, REORDERING, CORRUPTION -> 1 + random.nextInt(5);
            case SLOW_CPU -> 2 + random.nextInt(3);
            default -> 0;
        };
        final int durationMs = 200 + random.nextInt(kind == HostFault.SLOW_CPU ? 3_000 : 8_000);
        return new ScheduledFault(
                kind,
                List.copyOf(ids.subList(0, nodes)),
                List.copyOf(ids.subList(nodes, end)),
                direction,
                Links.ALL,
                startMs,
                durationMs,
                amount);
    }

    /** Returns the command that reproduces this run. */
    String command() {
        return "bin/chaos --seed=" + seed + " --steps=" + steps;
    }

    ClusterSettings settings(final boolean debug) {
        final ClusterSettings settings =
                ClusterSettings.QUICK.withTransport(transport).withDebug(debug);
        return crypto ? settings.with(ClusterSettings.crypto("openssl", "aes256", "sha256")) : settings;
    }

    @Override
    public String toString() {
        return "seed=" + seed + " mix=" + mix + " transport=" + transport + (crypto ? "+crypto" : "") + " smallHeaps="
                + smallHeaps + " rate=" + rate
                + " largest=" + largest + " steps=" + steps;
    }
}
