package org.gatun.sim.mutation;

import java.util.function.LongFunction;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.run.RandomScenario;

/**
 * Simulates a small cluster for a seed. Returns the first violated property or another failure, or {@code null} if the run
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
        final RandomScenario drawn = RandomScenario.of(seed, NODES_MAX);
        drawn.plan().timerSlackNs = 0;
        return new RandomScenario(
                        drawn.plan(), drawn.steps(), /* corrupts= */ false, /* losesDisks= */ false, drawn.splits())
                .run(_ -> true, SimObserver.NONE)
                .cause();
    }
}
