package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.chaos.ChaosComparison.Result;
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
        final ChaosComparison comparison = new ChaosComparison(plan, EpisodeRing::run);
        final Result result = comparison.run().getFirst();
        assertEquals(List.of(), result.reproducible(), comparison.report(result));
        final String measurements = comparison.measurements(SEED);
        assertFalse(measurements.contains(EpisodeMetric.VIEWS + "=0"), "the fault had no effect:\n" + measurements);
    }
}
