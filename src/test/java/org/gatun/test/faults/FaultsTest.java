package org.gatun.test.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs as many faults of {@link FaultCampaign} as fit in the time limit. {@code bin/faults} runs all of them. */
@Tag("full")
@Tag("busy")
final class FaultsTest {
    private static final int SECONDS = 35;
    /** The first batch alone has more faults, so this holds on a slow machine too. */
    private static final int MIN_FAULTS = 10;

    @ParameterizedTest
    @EnumSource(names = {"UDPU_IPV4", "KNET_IPV4"})
    @Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldContinueOrExitWithReasonWhenNativeCallsFail(final ClusterTransport transport) {
        final FaultCampaign runs = new FaultCampaign();
        try (FaultRing ring = new FaultRing(new EngineMix("GCC"), ClusterSettings.QUICK.withTransport(transport))) {
            runs.run(ring, fault -> true, SECONDS);
        }
        System.out.print(transport + ": " + runs);
        assertEquals(List.of(), runs.findings());
        assertTrue(runs.triggered() >= MIN_FAULTS, runs::toString);
    }
}
