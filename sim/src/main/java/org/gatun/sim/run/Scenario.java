package org.gatun.sim.run;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;

/** A plan and a schedule of faults, which can be played in full or in part. */
public interface Scenario {
    ClusterPlan plan();

    /** Returns the schedule. Its times count from the end of the start-up, or from the beginning of an episode. */
    List<Fault> faults();

    /**
     * Plays the scenario on a new cluster. Failures are reported in the result, not thrown.
     *
     * @param injects selects the faults to inject, by their index in {@link #faults}
     */
    SimResult run(IntPredicate injects);

    /** Plays the scenario with all its faults. */
    default SimResult run() {
        return run(_ -> true);
    }

    /**
     * Shrinks the schedule of a failing scenario by delta debugging (Zeller and Hildebrandt, 2002).
     *
     * @param fails returns whether the faults with the given indices fail in the same way as the full schedule
     * @return the indices of faults that fail in that way, and of which no single one can be omitted
     */
    default List<Integer> shrink(final Predicate<List<Integer>> fails) {
        List<Integer> kept = IntStream.range(0, faults().size()).boxed().toList();
        for (int chunk = Math.ceilDiv(kept.size(), 2); chunk > 0; ) {
            final int before = kept.size();
            // From the end, because faults after the failure are the likeliest to be irrelevant.
            for (int end = before; end > 0; end -= chunk) {
                final List<Integer> fewer = new ArrayList<>(kept);
                fewer.subList(Math.max(0, end - chunk), end).clear();
                if (fails.test(fewer)) {
                    kept = fewer;
                }
            }
            chunk = chunk > 1 ? Math.ceilDiv(chunk, 2) : kept.size() < before ? 1 : 0;
        }
        return kept;
    }
}
