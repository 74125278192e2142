package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.gatun.test.chaos.SoakSamples.Gauge;
import org.junit.jupiter.api.Test;

final class SoakSamplesTest {
    /** Returns what grows in the shortest run, in which only one gauge changes. */
    private static List<Gauge> growing(final Gauge gauge, final IntToLongFunction valueInRound) {
        final SoakSamples samples = new SoakSamples();
        for (int round = 0; round < SoakSamples.MIN_SAMPLES; round++) {
            final Map<Gauge, Long> values = new EnumMap<>(Gauge.class);
            List.of(Gauge.values()).forEach(other -> values.put(other, 100L));
            values.put(gauge, valueInRound.applyAsLong(round));
            samples.add(round, values);
        }
        return samples.growing();
    }

    @Test
    void shouldReportLeakOfOneDescriptorInThreeRounds() {
        assertEquals(List.of(Gauge.ENGINE_DESCRIPTORS), growing(Gauge.ENGINE_DESCRIPTORS, round -> 48 + round / 3));
    }

    @Test
    void shouldReportLatencyThatKeepsRising() {
        assertEquals(List.of(Gauge.DELIVERY_LATENCY), growing(Gauge.DELIVERY_LATENCY, round -> 1000L * round));
    }

    @Test
    void shouldIgnoreWarmUpAndSingleSpike() {
        assertEquals(List.of(), growing(Gauge.ENGINE_HEAP, round -> round < 3 ? 1000 : round == 11 ? 90_000 : 6000));
    }

    @Test
    void shouldIgnoreSingleDipInAnyRound() {
        IntStream.range(0, SoakSamples.MIN_SAMPLES)
                .forEach(dip ->
                        assertEquals(List.of(), growing(Gauge.ENGINE_HEAP, round -> round == dip ? 5400 : 5700)));
    }
}
