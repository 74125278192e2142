package org.gatun.sim.mutation;

import java.util.function.LongFunction;
import org.gatun.sim.SimPlan;
import org.gatun.sim.SimResult;
import org.gatun.sim.Simulation;

/**
 * Simulates a small cluster for a seed. Returns the violated properties or another failure, or {@code null} if the run
 * passed.
 */
public final class SeededSimulation implements LongFunction<String> {
    private static final int NODES_MAX = 5;

    /** Called by reflection from {@link MutatedEngine}. */
    public SeededSimulation() {
        super();
    }

    @Override
    public String apply(final long seed) {
        final SimPlan plan = SimPlan.of(seed);
        final SimResult result = Simulation.run(new SimPlan(
                seed,
                Math.min(NODES_MAX, plan.nodes()),
                plan.steps(),
                plan.firstSeq(),
                false,
                false,
                plan.load(),
                plan.waitForAll(),
                plan.autoTieBreaker() && plan.nodes() <= NODES_MAX,
                plan.failRecv(),
                plan.split(),
                0,
                plan.allCapabilities(),
                plan.safe()));
        if (result.failure() == null) {
            return null;
        }
        final String broken = result.report().violated().toString();
        return result.report().violated().isEmpty()
                ? result.failure().lines().findFirst().orElseThrow()
                : broken;
    }
}
