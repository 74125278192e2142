package org.gatun.tools.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.service.HealthReport;
import org.gatun.tools.check.TimeoutRecommendation.Evidence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutRecommendationTest {
    /** Returns the keys of a five-node cluster with default timeouts. */
    private static ConfigMap defaults() {
        final ConfigMap keys = new ConfigMap();
        TotemTunables.of(keys, 5).publish(keys);
        return keys;
    }

    /** Covers each deciding factor: the lower bound, long rotations, and node pauses. */
    @ParameterizedTest
    @CsvSource({
        "0.4, 12, 1000, 1000, rare pauses",
        "0.4, 12, 100, 100, rare pauses",
        "60, 70, 100, 300, avoids token retransmits",
        "0.4, 730, 1000, 1500, twice the longest",
        "0.4, 6000, 1000, 7500, has survived"
    })
    void shouldDeriveTokenTimeoutFromMeasurements(
            final double p99Ms, final double pauseMs, final long minTokenMs, final long token, final String reason) {
        final TimeoutRecommendation advice = TimeoutRecommendation.of(
                defaults(), new Evidence(p99Ms, pauseMs, 0), /* mayLower= */ true, minTokenMs, Optional.empty());
        assertEquals(new FailureDetectionTimeouts(4950, 5940), advice.before());
        assertEquals(new FailureDetectionTimeouts(token, token * 12 / 10), advice.after());
        assertTrue(advice.reason().contains(reason), advice::reason);
        assertEquals(List.of(), advice.obsolete());
    }

    /** The current token timeout is 4950 ms. An sbd timeout of 0 stands for Proxmox VE. */
    @ParameterizedTest
    @CsvSource({
        "0, 16000, 20000, 0",
        "0, 17000, 20400, 1",
        "15, 11200, 14000, 0",
        "15, 12000, 14900, 1",
        "5, 11000, 4950, 1",
        "3, 11000, 4950, 2",
        "3, 10, 1000, 1"
    })
    void shouldRespectWatchdogLimit(final long sbdSeconds, final double pauseMs, final long token, final int warnings) {
        final WatchdogLimit limit =
                sbdSeconds == 0 ? WatchdogLimit.PROXMOX : WatchdogLimit.sbd(sbdSeconds, /* isAssumed= */ false);
        final TimeoutRecommendation advice = TimeoutRecommendation.of(
                defaults(), new Evidence(1, pauseMs, 0), /* mayLower= */ true, 1000, Optional.of(limit));
        assertEquals(token, advice.after().token());
        assertEquals(warnings, advice.warnings().size(), advice.warnings()::toString);
    }

    /** The current token timeout is 4950 ms. */
    @ParameterizedTest
    @CsvSource({
        "0, 0, false, 4950",
        "3900, 0, false, 4950",
        "4000, 0, false, 5000",
        "0, 45000, false, 4950",
        "0, 45000, true, 4950",
        "0, 930, true, 1900",
        "2460, 0, true, 4950"
    })
    void shouldRaiseOnlyForSurvivedStallsAndLowerOnlyOnRequest(
            final double stallMs, final double delayMs, final boolean mayLower, final long token) {
        final Evidence evidence = new Evidence(1, stallMs, delayMs);
        assertEquals(
                token,
                TimeoutRecommendation.of(defaults(), evidence, mayLower, 1000, Optional.empty())
                        .after()
                        .token());
    }

    @Test
    void shouldKeepALongConsensusTimeoutWhenRaising() {
        final ConfigMap keys = new ConfigMap();
        keys.put("totem.consensus", ConfigValue.ofU32(60000));
        TotemTunables.of(keys, 2).publish(keys);
        final TimeoutRecommendation advice =
                TimeoutRecommendation.of(keys, new Evidence(1, 4000, 0), /* mayLower= */ false, 1000, Optional.empty());
        assertEquals(new FailureDetectionTimeouts(5000, 60000), advice.after());
        assertEquals(List.of(), advice.obsolete());
    }

    @Test
    void shouldTakeTheLongestGapAndTheShortestObservationOfAnyMember() {
        final String report =
                HealthReport.LONGEST_GAP + "=%d " + HealthReport.LONGEST_STALL + "=%d " + HealthReport.OBSERVED + "=%d";
        final String veteran = report.formatted(9000, 8000, 500_000);
        assertEquals(
                new SurvivedGaps(9000, 8000, 2000), SurvivedGaps.of(List.of(report.formatted(700, 0, 2000), veteran)));
        assertEquals(
                new SurvivedGaps(9000, 8000, 0), SurvivedGaps.of(List.of(veteran, HealthReport.LONGEST_GAP + "=x")));
    }

    @Test
    void shouldRememberTheJournalsStallsButNotItsDeadHosts() {
        final String past = "stall; stopped 10000 | formed; stopped 40000";
        assertEquals(40_000, SurvivedGaps.recordedStallMs(Journal.parse(past).entries()));
        assertEquals(
                10_000,
                SurvivedGaps.recordedStallMs(Journal.parse(past + "; missing 2").entries()));
    }

    @Test
    void shouldListKeysThatOverrideDerivedTimeouts() {
        final ConfigMap keys = defaults();
        keys.put("totem.consensus", ConfigValue.ofU32(9000));
        final TimeoutRecommendation advice =
                TimeoutRecommendation.of(keys, new Evidence(1, 1, 1), /* mayLower= */ true, 1000, Optional.empty());
        assertEquals(List.of("consensus"), advice.obsolete());
        assertEquals(2200, advice.after().failoverMs());
        assertTrue(advice.after().toString().endsWith("after 2.2 s"), advice.after()::toString);
    }
}
