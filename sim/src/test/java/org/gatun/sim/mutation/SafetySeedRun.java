package org.gatun.sim.mutation;

import java.util.function.LongFunction;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.run.SafetyScenario;

/**
 * Performs the safety run of a seed on Gatun nodes and returns its first violation, or {@code null}. Used by the
 * mutation tests.
 */
public final class SafetySeedRun implements LongFunction<String> {
    /** Called by reflection, in the class loader of a mutated engine. */
    public SafetySeedRun() {
        super();
    }

    @Override
    public String apply(final long seed) {
        return SafetyScenario.of(SafetyScenario.planOf(seed).with(ClusterPlan.Engine.GATUN))
                .run()
                .cause();
    }
}
