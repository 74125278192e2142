package org.gatun.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import org.gatun.sim.InjectedFault.Path;

/**
 * Generates the random faults of one episode. They depend only on the seed and the configuration, not on the engines'
 * behavior.
 */
final class FaultSchedule {
    private static final List<SafetyFaultKind> OUTAGES = List.of(
            SafetyFaultKind.CUT,
            SafetyFaultKind.CUT,
            SafetyFaultKind.CUT,
            SafetyFaultKind.CUT,
            SafetyFaultKind.REJECT_INPUT,
            SafetyFaultKind.REJECT_OUTPUT,
            SafetyFaultKind.LOSS,
            SafetyFaultKind.LOSS,
            SafetyFaultKind.BURSTS,
            SafetyFaultKind.DELAY,
            SafetyFaultKind.JITTER,
            SafetyFaultKind.REORDERING,
            SafetyFaultKind.DUPLICATION,
            SafetyFaultKind.LINE_RATE,
            SafetyFaultKind.MTU_BLACK_HOLE,
            SafetyFaultKind.PAUSE,
            SafetyFaultKind.PAUSE,
            SafetyFaultKind.KILL,
            SafetyFaultKind.KILL,
            SafetyFaultKind.KILL_NOTICE_LOST,
            SafetyFaultKind.SHUTDOWN);
    /**
     * Faults that affect everything a node sends. Used only with knet, because the plain simulated transport does not
     * model how {@code udpu} handles them.
     */
    private static final List<SafetyFaultKind> INTERFACE_FAULTS =
            List.of(SafetyFaultKind.SLOW_INTERFACE, SafetyFaultKind.SMALL_MTU);

    private final SafetyPlan plan;
    private final SafetyChecker.Cluster cluster;
    private final Random random;

    FaultSchedule(final SafetyPlan plan, final SafetyChecker.Cluster cluster, final Random random) {
        this.plan = plan;
        this.cluster = cluster;
        this.random = random;
    }

    /** Returns one random fault, or up to three that overlap. The first begins at {@code startMs}. */
    List<InjectedFault> generate(final long startMs) {
        final int special = random.nextInt(24);
        if (special < 2 && plan.encrypted()) {
            return List.of(action(SafetyFaultKind.FORGERY, startMs, cluster.exclusionMs()));
        }
        if (special == 2 && plan.isKnet() || special == 3 && plan.encrypted()) {
            return List.of(action(
                    special == 2 ? SafetyFaultKind.RELOAD : SafetyFaultKind.KEY_CHANGE, startMs, cluster.tokenMs()));
        }
        final int toleratedMs = cluster.tokenMs() - cluster.retransmitMs() - 1;
        final boolean brief = random.nextInt(4) == 0;
        final List<InjectedFault> faults = new ArrayList<>();
        for (int left = random.nextInt(3) == 0 ? 2 + random.nextInt(2) : 1; left > 0; left--) {
            final SafetyFaultKind kind = plan.isKnet() && random.nextInt(12) == 0
                    ? SafetyPlan.pick(random, INTERFACE_FAULTS)
                    : SafetyPlan.pick(random, OUTAGES);
            final int offsetMs = faults.isEmpty() ? 0 : random.nextInt(brief ? toleratedMs / 2 : cluster.exclusionMs());
            final int endMs = brief && !kind.stopsEngine()
                    ? toleratedMs - (random.nextBoolean() ? 0 : random.nextInt(toleratedMs - offsetMs))
                    : offsetMs + durationMs();
            final InjectedFault fault = kind.isNetworkFault()
                    ? networkFault(kind, startMs + offsetMs, startMs + endMs)
                    : nodeFault(kind, startMs + offsetMs, startMs + endMs);
            // An engine is not paused or stopped twice at once.
            if (kind.isNetworkFault()
                    || faults.stream()
                            .noneMatch(other -> !other.kind().isNetworkFault()
                                    && other.culprits().equals(fault.culprits()))) {
                faults.add(fault);
            }
        }
        return List.copyOf(faults);
    }

    /**
     * Returns faults that target the session handshake: an upgrade or rollback, the loss of handshake frames, or a
     * replay. The last two may overlap with other faults.
     */
    List<InjectedFault> generateForSessions(final long startMs) {
        final long endMs = startMs + durationMs();
        final int choice = random.nextInt(6);
        if (choice < 2 && !plan.requiresSessions()) {
            return List.of(nodeFault(SafetyFaultKind.ENGINE_CHANGE, startMs, endMs));
        }
        final List<InjectedFault> faults = new ArrayList<>();
        if (choice == 3 || choice == 4) {
            faults.add(nodeFault(SafetyFaultKind.KILL, startMs, random.nextLong(startMs, endMs) + 1));
        } else if (choice != 2) {
            faults.addAll(generate(startMs));
        }
        faults.add(
                choice == 2 || choice == 3
                        ? networkFault(SafetyFaultKind.HANDSHAKE_LOSS, startMs, endMs)
                        : action(SafetyFaultKind.REPLAY, startMs, (int) (endMs - startMs) + cluster.tokenMs()));
        return List.copyOf(faults);
    }

    /** Returns a replay that lasts long enough to get a node excluded. */
    List<InjectedFault> generateReplay(final long startMs) {
        return List.of(action(SafetyFaultKind.REPLAY, startMs, cluster.exclusionMs() + cluster.tokenMs()));
    }

    /** Returns a random fault duration, biased towards faults that end while the ring is re-forming. */
    private int durationMs() {
        final int exclusionMs = cluster.exclusionMs();
        return switch (random.nextInt(8)) {
            case 0, 1 -> 1 + random.nextInt(2 * exclusionMs);
            case 2 -> exclusionMs - cluster.retransmitMs() + random.nextInt(2 * cluster.retransmitMs());
            case 3 -> 8 * exclusionMs;
            default -> 2 * exclusionMs + random.nextInt(2 * exclusionMs);
        };
    }

    private static InjectedFault action(final SafetyFaultKind kind, final long startMs, final int durationMs) {
        return new InjectedFault(kind, startMs, startMs + durationMs, List.of(), List.of(), InjectedFault.ALL_LINKS, 0);
    }

    private InjectedFault nodeFault(final SafetyFaultKind kind, final long startMs, final long endMs) {
        final int node = 1 + random.nextInt(plan.nodes());
        return new InjectedFault(
                kind,
                startMs,
                endMs,
                List.of(node),
                paths((from, to) -> from == node || to == node),
                InjectedFault.ALL_LINKS,
                0);
    }

    private InjectedFault networkFault(final SafetyFaultKind kind, final long startMs, final long endMs) {
        final int node = 1 + random.nextInt(plan.nodes());
        final int peer = 1 + (node + random.nextInt(plan.nodes() - 1)) % plan.nodes();
        // A bit set of node ids that includes the peer and excludes the node.
        final int some = (random.nextInt() | 1 << peer) & ~(1 << node);
        final int shape = INTERFACE_FAULTS.contains(kind) ? 3 : random.nextInt(9);
        final List<Path> paths = paths((from, to) -> switch (shape) {
            case 0, 1 -> from == node || to == node;
            case 2 -> to == node;
            case 3 -> from == node;
            case 4 -> from == node && (some >> to & 1) != 0 || to == node && (some >> from & 1) != 0;
            case 5, 6 -> from == node && to == peer || from == peer && to == node;
            case 7 -> from == node && to == peer;
            default -> (some >> from & 1) != (some >> to & 1);
        });
        final List<Integer> culprits = shape < 5 ? List.of(node) : shape < 8 ? List.of(node, peer) : List.of();
        final int link =
                plan.links() > 1 && random.nextInt(3) == 0 ? random.nextInt(plan.links()) : InjectedFault.ALL_LINKS;
        return new InjectedFault(kind, startMs, endMs, culprits, paths, link, level(kind));
    }

    private int level(final SafetyFaultKind kind) {
        return switch (kind) {
            case LOSS, REORDERING, DUPLICATION -> 1 + random.nextInt(95);
            case BURSTS -> logUniform(10, cluster.exclusionMs());
            case DELAY, JITTER -> logUniform(2, cluster.tokenMs());
            case LINE_RATE, SLOW_INTERFACE -> logUniform(64, 10_000);
            case SMALL_MTU, MTU_BLACK_HOLE -> 576 + random.nextInt(850);
            default -> 0;
        };
    }

    private int logUniform(final int min, final int max) {
        return (int) (min * Math.pow((double) max / min, random.nextDouble()));
    }

    private List<Path> paths(final BiPredicate<Integer, Integer> impaired) {
        final List<Path> paths = new ArrayList<>();
        for (int from = 1; from <= plan.nodes(); from++) {
            for (int to = 1; to <= plan.nodes(); to++) {
                if (from != to && impaired.test(from, to)) {
                    paths.add(new Path(from, to));
                }
            }
        }
        return paths;
    }
}
