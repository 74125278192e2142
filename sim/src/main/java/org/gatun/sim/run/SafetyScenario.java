package org.gatun.sim.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.safety.SafetyChecker;

/**
 * Episodes of a few faults of known kind and duration, each checked against the guarantees; see {@link SafetyRun}.
 *
 * @param plan a plan without a workload
 * @param episodes the faults of each episode, whose times count from its beginning
 */
public record SafetyScenario(ClusterPlan plan, List<List<Fault>> episodes) implements Scenario {
    private static final int GENERAL_EPISODES = 6;
    private static final int RACK_EPISODES = 2;
    private static final List<Integer> LARGE_SIZES = List.of(16, 16, 16, 16, 20, 20, 24, 24, 32, 32, 48, 64, 128);
    private static final List<Integer> LINK_COUNTS = List.of(0, 0, 0, 1, 1, 1, 2, 2, 3);
    private static final List<String> LINK_MODES = List.of("passive", "passive", "active", "rr");

    /** Returns the plan of a seed: 2 to 7 nodes, mostly with the default timeouts. */
    public static ClusterPlan planOf(final long seed) {
        final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        final int nodes = 2 + Math.min(random.nextInt(6), random.nextInt(9));
        final ClusterPlan plan = new ClusterPlan(seed, nodes);
        plan.engines = new ArrayList<>(plan.engines);
        final int mix = random.nextInt(8);
        for (int i = mix < 3 ? random.nextInt(nodes) : -1; i >= 0; i--) {
            plan.engines.set(
                    random.nextInt(nodes), mix == 0 ? ClusterPlan.Engine.GATUN_TIMEOUT : ClusterPlan.Engine.C_STAND_IN);
        }
        final boolean twoNode = nodes == 2 && random.nextInt(4) > 0;
        final boolean weighted = !twoNode && random.nextInt(3) == 0;
        plan.votes = random.ints(nodes, 1, weighted ? 4 : 2).boxed().toList();
        final boolean tieBreaker = !twoNode && !weighted && nodes % 2 == 0 && random.nextBoolean();
        plan.links = ClusterPlan.pick(random, LINK_COUNTS);
        plan.linkMode = plan.links > 1 ? ClusterPlan.pick(random, LINK_MODES) : "passive";
        plan.encrypted = random.nextInt(4) > 0 && plan.isKnet();
        plan.tokenMs = random.nextInt(5) == 0 ? 1000 : 0;
        plan.busy = random.nextInt(3) == 0;
        plan.device = !weighted && nodes % 2 == 0 && random.nextInt(3) == 0;
        plan.steadyWriters = true;
        plan.varySmallRingMax();
        plan.twoNode = twoNode && !plan.device;
        plan.autoTieBreaker = tieBreaker && !plan.device;
        if (random.nextInt(5) == 0) {
            // The defaults, which limit reserved numbers only if they are set.
            plan.maxMessages = 17;
            plan.windowSize = random.nextBoolean() ? 50 : 0;
        }
        return plan;
    }

    /**
     * Returns the scenario of a seed in which racks fail: 16 to 128 Gatun nodes with {@code token_coefficient: 0}. The
     * cost grows with the cube of the size, so most rings are small.
     */
    public static SafetyScenario ofRacks(final long seed) {
        final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        final ClusterPlan plan = new ClusterPlan(seed, ClusterPlan.pick(random, LARGE_SIZES));
        plan.tokenGrows = false;
        plan.links = random.nextInt(2);
        plan.steadyWriters = true;
        final SafetySchedule schedule = new SafetySchedule(plan, SafetyRun.describe(plan), random);
        return new SafetyScenario(
                plan,
                Stream.generate(schedule::generateRackFailure)
                        .limit(RACK_EPISODES)
                        .toList());
    }

    /** Returns the episodes that a plan's seed generates. */
    public static SafetyScenario of(final ClusterPlan plan) {
        final List<Function<SafetySchedule, List<Fault>>> generators =
                new ArrayList<>(Collections.nCopies(GENERAL_EPISODES, SafetySchedule::generate));
        if (plan.encrypted) {
            generators.add(SafetySchedule::generateForSessions);
            generators.add(SafetySchedule::generateReplay);
        }
        generators.add(SafetySchedule::generateUnderConditions);
        if (plan.encrypted) {
            generators.add(SafetySchedule::generateUnderConditions);
        }
        if (!plan.requiresSessions() && plan.random(11, 0).nextInt(4) == 0) {
            generators.add(SafetySchedule::generateEngineChanges);
        }
        generators.add(SafetySchedule::generateReplayLoop);
        generators.add(SafetySchedule::generateLossBeforePartition);
        generators.add(SafetySchedule::generateExits);
        generators.add(SafetySchedule::generateResets);
        generators.add(SafetySchedule::generateLateClients);
        final SafetyChecker.Settings settings = SafetyRun.describe(plan);
        final List<List<Fault>> episodes = new ArrayList<>();
        for (final Function<SafetySchedule, List<Fault>> generator : generators) {
            episodes.add(generator.apply(new SafetySchedule(plan, settings, plan.random(7, episodes.size()))));
        }
        return new SafetyScenario(plan, List.copyOf(episodes));
    }

    @Override
    public List<Fault> faults() {
        return episodes.stream().flatMap(List::stream).toList();
    }

    @Override
    public SimResult run(final IntPredicate injects) {
        final List<List<Fault>> chosen = new ArrayList<>();
        int index = 0;
        for (final List<Fault> episode : episodes) {
            final int first = index;
            chosen.add(IntStream.range(0, episode.size())
                    .filter(i -> injects.test(first + i))
                    .mapToObj(episode::get)
                    .toList());
            index += episode.size();
        }
        chosen.removeIf(List::isEmpty);
        return new SafetyRun(plan).play(chosen, _ -> {});
    }

    /** Plays the scenario with all its faults, and runs an action at the beginning of each episode. */
    public SimResult runWith(final Consumer<SimCluster> action) {
        return new SafetyRun(plan).play(episodes, action);
    }
}
