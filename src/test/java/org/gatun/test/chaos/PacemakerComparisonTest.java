package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.gatun.test.chaos.PacemakerComparison.Harm;
import org.gatun.test.chaos.PacemakerComparison.Outcome;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the verdict of {@code bin/chaos compare --pacemaker}. */
final class PacemakerComparisonTest {
    private static boolean passes(final BiFunction<PacemakerPlan, EngineMix, Outcome> runner) {
        return new PacemakerComparison(runner, _ -> {}, /* isVerbose= */ false).run(List.of(PacemakerPlan.of(1)), 2, 5);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFailOnlyIfACountIsAboveCorosync(final Harm harm) {
        final Outcome harmed = new Outcome(Map.of(harm, List.of(1)), "", "");
        final Outcome unharmed = new Outcome(Map.of(), "", "");
        assertFalse(passes((plan, mix) -> mix.equals(plan.mix()) ? harmed : unharmed));
        assertTrue(passes((plan, mix) -> mix.equals(plan.mix()) ? unharmed : harmed));
        assertTrue(passes((_, _) -> harmed));
    }

    @Test
    void shouldFailIfAClusterDoesNotStart() {
        assertFalse(passes((_, _) -> {
            throw new IllegalStateException("the cluster did not start");
        }));
    }
}
