package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.chaos.Comparison.Result;
import org.gatun.test.hosts.Requirement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One episode of {@code bin/chaos compare} on real rings. */
@Tag("interop")
final class HostComparisonTest {
    /** In its third episode, the firewall of one of three knet nodes rejects all traffic for almost five seconds. */
    private static final long SEED = 163;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldBeNoWorseThanCorosyncWhenFirewallRejects() {
        Requirement.require(
                Requirement.ROOT,
                Requirement.NAMESPACES,
                Requirement.NFTABLES,
                Requirement.C_COROSYNC,
                Requirement.C_COMPILER,
                Requirement.LIBCPG,
                Requirement.LIBQUORUM,
                Requirement.GATUN_IMAGE);
        final ComparePlan plan = ComparePlan.of(SEED, 1).getFirst().only(episode -> episode.number() == 3);
        assertEquals(
                ScheduledFault.Kind.REJECT,
                plan.episodes().getFirst().faults().getFirst().kind());
        final Comparison comparison = new Comparison(plan, RingRun::run);
        final Result result = comparison.run().getFirst();
        assertEquals(List.of(), result.reproducible(), comparison.report(result));
        final String measurements = comparison.measurements(SEED);
        assertFalse(measurements.contains(Metric.VIEWS + "=0"), "the fault had no effect:\n" + measurements);
    }
}
