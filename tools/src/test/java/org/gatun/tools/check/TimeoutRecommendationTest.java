package org.gatun.tools.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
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
        final TimeoutRecommendation advice = TimeoutRecommendation.of(defaults(), p99Ms, pauseMs, minTokenMs);
        assertEquals(new FailureDetectionTimeouts(4950, 5940), advice.before());
        assertEquals(new FailureDetectionTimeouts(token, token * 12 / 10), advice.after());
        assertTrue(advice.reason().contains(reason), advice::reason);
        assertEquals(List.of(), advice.obsolete());
    }

    @Test
    void shouldListKeysThatOverrideDerivedTimeouts() {
        final ConfigMap keys = defaults();
        keys.put("totem.consensus", ConfigValue.ofU32(9000));
        final TimeoutRecommendation advice = TimeoutRecommendation.of(keys, 1, 1, 1000);
        assertEquals(List.of("consensus"), advice.obsolete());
        assertEquals(2200, advice.after().failoverMs());
        assertTrue(advice.after().toString().endsWith("after 2.2 s"), advice.after()::toString);
    }
}
