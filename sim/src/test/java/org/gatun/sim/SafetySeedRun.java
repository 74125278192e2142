package org.gatun.sim;

import java.util.function.LongFunction;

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
        final String failure =
                SafetyRun.run(SafetyPlan.of(seed).with(SafetyPlan.Engine.GATUN)).failure();
        return failure == null ? null : failure.lines().skip(1).findFirst().orElse(failure);
    }
}
