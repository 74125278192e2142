package org.gatun.sim.evs;

import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;

/** A mutation that makes a correct trace incorrect, used to test the checker. */
interface TraceMutation {
    /**
     * A mutation and the properties that must detect it.
     *
     * @param violates the properties that it always violates
     * @param mayViolate the properties that it may also violate, depending on the surrounding events
     * @param change the mutation; see {@link #apply}
     */
    record Fault(Set<EvsProperty> violates, Set<EvsProperty> mayViolate, BiPredicate<TraceEditor, Random> change) {}

    /** Returns the mutation and its expected violations. */
    Fault fault();

    /** Mutates the trace. Returns {@code false} if the trace has no suitable event. */
    default boolean apply(final TraceEditor trace, final Random random) {
        return fault().change().test(trace, random);
    }
}
