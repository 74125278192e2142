package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.chaos.PacemakerComparison.Harm;
import org.gatun.test.chaos.PacemakerComparison.Outcome;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.Compilers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs plans of {@code bin/chaos compare --pacemaker} on real clusters. */
@Tag("interop")
@Tag("full")
@Tag("busy")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PacemakerRingTest {
    /** The counts would silently stay at zero if pacemaker reworded its log. */
    @Test
    void shouldCountEachHarmToANodeThatIsCutOff() {
        final PacemakerPlan plan = new PacemakerScenario.Script("GGG", ClusterTransport.KNET_IPV4)
                .add(HostFault.CUT, 3, 0, 6)
                .plan("cut", Compilers.C1_ONLY);
        final Outcome outcome = PacemakerRing.run(plan, plan.mix());
        for (final Harm harm : List.of(Harm.FENCING_SCHEDULED, Harm.RESOURCE_STOPPED, Harm.LOST_FROM_GROUP)) {
            assertTrue(outcome.harmed().get(harm).contains(3), outcome::toString);
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "RESET_IN_BARE_QUORUM",
                "REPLACEMENT_IN_BARE_QUORUM",
                "OUTAGE_IN_GATHER",
                "TOKEN_WITHOUT_MULTICASTS"
            })
    void shouldHarmNoHealthyNode(final PacemakerScenario scenario) {
        final Outcome outcome =
                PacemakerRing.run(scenario.plan(), scenario.plan().mix());
        for (final Harm harm : Harm.values()) {
            assertEquals(0, outcome.count(harm), outcome::toString);
        }
    }
}
