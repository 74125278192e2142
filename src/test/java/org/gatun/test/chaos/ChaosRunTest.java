package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@link ChaosRing} with fixed seeds that together cover every kind of fault. {@code bin/chaos} runs other seeds.
 */
@Tag("interop")
@Tag("busy")
@Tag("full")
final class ChaosRunTest {
    private static final int STEPS = 12;
    private static final List<Long> SEEDS = List.of(18L, 23L, 26L);

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepDeliveryGuaranteesUnderHostFaults() {
        final ChaosSummary summary = new ChaosSummary();
        for (final long seed : SEEDS) {
            ChaosRing.run(ChaosPlan.of(seed, STEPS), false, summary);
        }
        assertEquals(EnumSet.copyOf(ChaosPlan.KINDS), summary.injectedFaults());
        assertTrue(SEEDS.stream()
                .anyMatch(seed -> !ChaosPlan.of(seed, STEPS).smallHeaps().isEmpty()));
    }
}
