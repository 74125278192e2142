package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@link ChaosRing} with fixed seeds that together cover every kind of fault. {@code bin/chaos} runs other seeds.
 */
@Tag("interop")
@Tag("busy")
@Tag("full")
final class ChaosRunTest {
    private static final int STEPS = 12;
    private static final List<Long> SEEDS = List.of(18L, 23L, 26L);

    /** The black hole lets the token pass, but no long message to node 3. */
    @ParameterizedTest
    @CsvSource({"KNET_IPV4,GGG", "UDPU_IPV4,GGC", "UDP_MULTICAST_IPV4,GGG"})
    @Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldNotSayOkWhileAMessageWaits(final ClusterTransport transport, final String mix) {
        final List<ScheduledFault> faults = List.of(
                atNodeThree(HostFault.MTU_BLACK_HOLE, 1_000, 3_000, 900),
                atNodeThree(HostFault.CUT, 8_000, 4_000, 0),
                atNodeThree(HostFault.PAUSE, 16_000, 3_000, 0));
        final ChaosPlan plan = new ChaosPlan(
                -1 - transport.ordinal(),
                new EngineMix(mix),
                transport,
                /* crypto= */ false,
                Set.of(),
                20,
                1_400,
                faults.size());
        assertTrue(ChaosRing.run(plan, faults, /* debug= */ false, new ChaosSummary()) > 0, "no message has waited");
    }

    private static ScheduledFault atNodeThree(
            final HostFault kind, final int startMs, final int durationMs, final int amount) {
        return new ScheduledFault(
                kind,
                List.of(3),
                List.of(1, 2),
                ScheduledFault.Direction.IN,
                ScheduledFault.Links.ALL,
                startMs,
                durationMs,
                amount);
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepDeliveryGuaranteesUnderHostFaults() {
        final ChaosSummary summary = new ChaosSummary();
        for (final long seed : SEEDS) {
            ChaosRing.run(ChaosPlan.of(seed, STEPS), /* debug= */ false, summary);
        }
        assertEquals(EnumSet.copyOf(ChaosPlan.KINDS), summary.injectedFaults());
        assertTrue(SEEDS.stream()
                .anyMatch(seed -> !ChaosPlan.of(seed, STEPS).smallHeaps().isEmpty()));
    }
}
