package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@link ChaosRun} with fixed seeds that together cover every kind of fault. {@code bin/chaos} runs other seeds.
 */
@Tag("interop")
@Tag("busy")
final class ChaosRunTest {
    private static final int STEPS = 12;
    private static final List<Long> SEEDS = List.of(306L, 3061L, 1505L);

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepDeliveryGuaranteesUnderHostFaults() {
        final ChaosSummary summary = new ChaosSummary();
        for (final long seed : SEEDS) {
            ChaosRun.run(ChaosPlan.of(seed, STEPS), false, summary);
        }
        assertEquals(EnumSet.allOf(HostFault.class), summary.injectedFaults());
    }
}
