package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.chaos.WriteCampaign.Outcome;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Trials of {@code bin/chaos writes} on real Gatun rings. */
@Tag("interop")
@Tag("busy")
final class LostWritesTest {
    /** The first of three seeds whose faults cut off a minority, in which members can deliver each other's messages. */
    private static final long SEED = 5;

    @Test
    void shouldLoseNoWriteWhenMinorityIsCutOff() {
        assertNoLoss(SEED, 3, List.of(5));
    }

    @Test
    @Tag("full")
    @Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldLoseNoWriteInFreshTrials() {
        assertNoLoss(System.currentTimeMillis() / 1000, 63, List.of(3, 5, 8));
    }

    private static void assertNoLoss(final long seed, final int trials, final List<Integer> sizes) {
        final StringBuffer report = new StringBuffer();
        final WriteCampaign campaign = new WriteCampaign(
                EngineKind.GATUN, 1000, List.of(), null, Compilers::ofSeed, line -> report.append(line + "\n"));
        campaign.run(seed, trials, sizes, 1);
        assertTrue(campaign.hasPassed(), report::toString);
        assertEquals(trials, campaign.outcomes().size(), report::toString);
        assertTrue(
                2 * campaign.outcomes().stream().filter(Outcome::hasExclusion).count() > trials,
                () -> "most faults had no effect:\n" + report);
    }
}
