package org.gatun.sim.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;

/** The faults of a {@link RandomScenario}. They depend only on the seed and the plan, not on the engines' behavior. */
final class RandomSchedule {
    /** The longest delay of a reordered frame. */
    private static final int REORDERING_MS = 8;

    /** The faults in the order of their beginning. All end with the last pause at the latest. */
    final List<Fault> faults = new ArrayList<>();
    /** The time after each step. */
    final List<Integer> pausesMs = new ArrayList<>();

    private final RandomScenario scenario;
    private final Random random;
    private final int nodes;
    private long nowMs;

    RandomSchedule(final RandomScenario scenario) {
        this.scenario = scenario;
        random = scenario.plan().random(7, 0);
        nodes = scenario.plan().nodes();
        for (int step = 0; step < scenario.steps(); step++) {
            step(1 + random.nextInt(nodes));
            pausesMs.add(1 + random.nextInt(random.nextBoolean() ? 60 : 2500));
            nowMs += pausesMs.getLast();
        }
        end(_ -> true);
    }

    private void step(final int node) {
        final boolean up = faults.stream().noneMatch(fault -> fault.endMs() == Fault.OPEN && fault.stops(node));
        final boolean runs = up
                && faults.stream().noneMatch(fault -> fault.endMs() == Fault.OPEN && is(fault, FaultKind.PAUSE, node));
        switch (random.nextInt(24)) {
            case 0, 1 -> {
                end(fault -> is(fault, FaultKind.PAUSE, node));
                final FaultKind kind = scenario.losesDisks() && random.nextBoolean()
                        ? FaultKind.DISK_LOSS
                        : random.nextInt(4) == 0 ? FaultKind.KILL : FaultKind.CRASH;
                beginIf(up, Fault.ofNode(kind, node, 0));
            }
            case 2 -> beginIf(runs, Fault.ofNode(FaultKind.SHUTDOWN, node, 0));
            // A restart also empties the disk and frees the CPU.
            case 3, 4 -> end(fault -> !up && fault.culprits().contains(node));
            case 5, 6 -> beginIf(runs, Fault.ofNode(FaultKind.PAUSE, node, 0));
            case 7, 8 -> end(fault -> fault.kind() == FaultKind.PAUSE);
            case 9, 10, 11 -> partition();
            case 12, 13 -> cutOneWay(node);
            case 14 -> impair(FaultKind.MULTICAST_CUT, (_, to) -> to == node);
            case 15, 16 -> disturb();
            case 17 -> {
                end(fault -> is(fault, FaultKind.SLOW_CPU, node));
                inject(Fault.ofNode(FaultKind.SLOW_CPU, node, random.nextInt(400)));
            }
            case 18 ->
                actIf(
                        /* possible= */ true,
                        FaultKind.CLOCK_JUMP,
                        node,
                        1 + random.nextInt(random.nextBoolean() ? 10 : 5000));
            case 19 -> inject(Fault.ofNode(FaultKind.DISK_FULL, node, 0));
            case 20 -> actIf(runs, random.nextBoolean() ? FaultKind.CLIENT_LEAVE : FaultKind.CLIENT_CRASH, node, 0);
            case 21 -> actIf(runs, FaultKind.INTERFACE_CHANGE, node, 0);
            default -> end(fault -> fault.kind().isNetworkFault());
        }
    }

    /** Replaces all cuts by a random partition, usually into two or three groups. */
    private void partition() {
        final int groups = 2 + random.nextInt(random.nextInt(4) == 0 ? nodes : 2);
        final int[] group = random.ints(nodes + 1, 0, groups).toArray();
        end(fault -> fault.kind() == FaultKind.CUT);
        impair(FaultKind.CUT, (from, to) -> group[from] != group[to]);
    }

    /** Cuts one outgoing path of a node, all its incoming paths, or all its outgoing paths. */
    private void cutOneWay(final int node) {
        final int direction = random.nextInt(3);
        final int other = 1 + random.nextInt(nodes);
        impair(
                FaultKind.CUT,
                (from, to) -> direction == 1 ? to == node : from == node && (direction == 2 || to == other));
    }

    /** Degrades a few paths further, or replaces the degradation of all. */
    private void disturb() {
        final boolean all = random.nextBoolean();
        end(fault -> all && fault.kind().isNetworkFault() && fault.level() > 0);
        degradation(Fault.paths(nodes, (_, _) -> all || random.nextInt(nodes) == 0), scenario.corrupts(), random)
                .forEach(this::inject);
    }

    /** Returns {@link Fault#OPEN} faults that lose, duplicate, delay, reorder or corrupt frames on some of the paths. */
    static List<Fault> degradation(final List<Fault.Path> paths, final boolean corrupts, final Random random) {
        // Each fault affects a path with a probability of the given number of sixths.
        final IntFunction<List<Fault.Path>> some =
                sixths -> paths.stream().filter(_ -> random.nextInt(6) < sixths).toList();
        final List<Fault> drawn = List.of(
                Fault.ofPaths(FaultKind.LOSS, some.apply(4), 1 + random.nextInt(24), 0),
                Fault.ofPaths(FaultKind.DUPLICATION, some.apply(3), 1 + random.nextInt(20), 0),
                Fault.ofPaths(FaultKind.JITTER, some.apply(3), 1 + random.nextInt(2), 0),
                Fault.ofPaths(FaultKind.DELAY, some.apply(2), 1 + random.nextInt(2), 0),
                Fault.ofPaths(FaultKind.REORDERING, some.apply(2), 1 + random.nextInt(10), REORDERING_MS),
                Fault.ofPaths(FaultKind.CORRUPTION, some.apply(corrupts ? 6 : 0), 1 + random.nextInt(20), 0));
        // Even a corruption without a path would turn off the checks of the run.
        return drawn.stream().filter(fault -> !fault.paths().isEmpty()).toList();
    }

    private void impair(final FaultKind kind, final BiPredicate<Integer, Integer> impaired) {
        final List<Fault.Path> paths = Fault.paths(nodes, impaired);
        beginIf(!paths.isEmpty(), Fault.ofPaths(kind, paths, 0, 0));
    }

    private void beginIf(final boolean possible, final Fault fault) {
        if (possible) {
            inject(fault);
        }
    }

    private void inject(final Fault fault) {
        faults.add(fault.during(nowMs, Fault.OPEN));
    }

    private void actIf(final boolean possible, final FaultKind kind, final int node, final int level) {
        if (possible) {
            faults.add(Fault.ofNode(kind, node, level).during(nowMs, nowMs));
        }
    }

    private void end(final Predicate<Fault> ends) {
        faults.replaceAll(fault ->
                fault.endMs() == Fault.OPEN && ends.test(fault) ? fault.during(fault.startMs(), nowMs) : fault);
    }

    private static boolean is(final Fault fault, final FaultKind kind, final int node) {
        return fault.kind() == kind && fault.culprits().contains(node);
    }
}
