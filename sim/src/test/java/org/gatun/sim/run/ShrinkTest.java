package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(DisableLoggingExtension.class)
final class ShrinkTest {
    private static Fault briefly(final FaultKind kind, final int level) {
        return Fault.ofPaths(kind, Fault.paths(3, (from, _) -> from == 1), level, 0)
                .during(0, 500);
    }

    /** Without encryption, a forged leave changes the membership. */
    @Test
    void shouldFindTheOneFaultThatViolatesAnInvariant() {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.links = 1;
        final Scenario scenario = new SafetyScenario(
                plan,
                List.of(
                        List.of(briefly(FaultKind.LOSS, 10), briefly(FaultKind.DELAY, 5)),
                        List.of(Fault.ofPaths(FaultKind.FORGERY, List.of(), 0, 0)
                                .during(0, 1000)),
                        List.of(briefly(FaultKind.CUT, 0))));
        final String cause = scenario.run().cause();
        assertNotNull(cause);
        assertEquals(List.of(2), shrink(scenario, cause));
    }

    @Test
    void shouldKeepFaultsThatFailOnlyTogetherAndIgnoreOtherFailures() {
        final Scenario scenario = new Scenario() {
            @Override
            public ClusterPlan plan() {
                return new ClusterPlan(1, 1);
            }

            @Override
            public List<Fault> faults() {
                return Collections.nCopies(21, briefly(FaultKind.CUT, 0));
            }

            @Override
            public SimResult run(final IntPredicate injects) {
                final String error = injects.test(3) && injects.test(4) && injects.test(17)
                        ? "all three"
                        : injects.test(9) ? "another" : null;
                return new SimResult(null, error, new CheckReport(), List.of(), 0);
            }
        };
        assertEquals(List.of(3, 4, 17), shrink(scenario, "all three"));
    }

    private static List<Integer> shrink(final Scenario scenario, final String cause) {
        return scenario.shrink(
                fewer -> cause.equals(scenario.run(fewer::contains).cause()));
    }
}
