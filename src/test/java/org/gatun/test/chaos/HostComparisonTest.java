package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.gatun.test.chaos.ChaosComparison.Sample;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One episode of {@code bin/chaos compare} on real rings. */
@Tag("interop")
@Tag("busy")
final class HostComparisonTest {
    /** In its third episode, the firewall of one of three knet nodes rejects all traffic for almost five seconds. */
    private static final long SEED = 163;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldBeNoWorseThanCorosyncWhenFirewallRejects() {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.NAMESPACES,
                TestPrerequisite.NFTABLES,
                TestPrerequisite.C_COROSYNC,
                TestPrerequisite.C_COMPILER,
                TestPrerequisite.LIBCPG,
                TestPrerequisite.LIBQUORUM,
                TestPrerequisite.GATUN_IMAGE);
        final ComparePlan plan = ComparePlan.of(SEED, 1).getFirst().only(episode -> episode.number() == 3);
        assertEquals(
                HostFault.REJECT, plan.episodes().getFirst().faults().getFirst().kind());
        final ChaosComparison comparison = ChaosComparison.run(plan, 1, EpisodeRing::run);
        final String report = comparison.episodes(/* isVerbose= */ true);
        assertEquals("", comparison.episodes(/* isVerbose= */ false), "worse than C");
        for (final Sample sample : comparison.samples()) {
            assertNotEquals(
                    0, sample.value(EpisodeMetric.VIEWS, sample.outcome()), "the fault had no effect:\n" + report);
            assertNotEquals(
                    0, sample.value(EpisodeMetric.VIEWS, sample.reference()), "the fault had no effect:\n" + report);
            assertTrue(sample.outcome().history().recovered(), report);
        }
    }
}
