package org.gatun.test.sim;

import java.util.function.LongFunction;

/** Maps a seed to what its safety run on Gatun nodes violates, or to {@code null}. For the mutation tests. */
public final class SafetySeedRun implements LongFunction<String> {
    /** Called by reflection, in the class loader of a mutated engine. */
    public SafetySeedRun() {
        super();
    }

    @Override
    public String apply(final long seed) {
        final String failure = SafetyRun.run(SafetyPlan.of(seed).with(SafetyPlan.Engine.GATUN)).failure();
        return failure == null ? null : failure.lines().skip(1).findFirst().orElse(failure);
    }
}
