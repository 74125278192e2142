package org.gatun.tools.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TotemTunables;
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
        "0.4, 6000, 1000, 12000, twice the longest"
    })
    void shouldDeriveTokenTimeoutFromMeasurements(
            final double p99Ms, final double pauseMs, final long minTokenMs, final long token, final String reason) {
        final TimeoutRecommendation advice =
                TimeoutRecommendation.of(defaults(), p99Ms, pauseMs, minTokenMs, Optional.empty());
        assertEquals(new FailureDetectionTimeouts(4950, 5940), advice.before());
        assertEquals(new FailureDetectionTimeouts(token, token * 12 / 10), advice.after());
        assertTrue(advice.reason().contains(reason), advice::reason);
        assertEquals(List.of(), advice.obsolete());
    }

    /** The current token timeout is 4950 ms. An sbd timeout of 0 stands for Proxmox VE. */
    @ParameterizedTest
    @CsvSource({
        "0, 10000, 20000, 0",
        "0, 11000, 20400, 1",
        "15, 7000, 14000, 0",
        "15, 7500, 14900, 1",
        "5, 11000, 4950, 1",
        "3, 11000, 4950, 2",
        "3, 10, 1000, 1"
    })
    void shouldRespectWatchdogLimit(final long sbdSeconds, final double pauseMs, final long token, final int warnings) {
        final WatchdogLimit limit = sbdSeconds == 0 ? WatchdogLimit.PROXMOX : WatchdogLimit.sbd(sbdSeconds, false);
        final TimeoutRecommendation advice = TimeoutRecommendation.of(defaults(), 1, pauseMs, 1000, Optional.of(limit));
        assertEquals(token, advice.after().token());
        assertEquals(warnings, advice.warnings().size(), advice.warnings()::toString);
    }

    @Test
    void shouldListKeysThatOverrideDerivedTimeouts() {
        final ConfigMap keys = defaults();
        keys.put("totem.consensus", ConfigValue.ofU32(9000));
        final TimeoutRecommendation advice = TimeoutRecommendation.of(keys, 1, 1, 1000, Optional.empty());
        assertEquals(List.of("consensus"), advice.obsolete());
        assertEquals(2200, advice.after().failoverMs());
        assertTrue(advice.after().toString().endsWith("after 2.2 s"), advice.after()::toString);
    }
}
