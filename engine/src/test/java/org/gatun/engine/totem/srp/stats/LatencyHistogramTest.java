package org.gatun.engine.totem.srp.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
    @Test
    void shouldCountByPowersOfTwo() {
        final LatencyHistogram counts = new LatencyHistogram();
        for (final long us : new long[] {0, 15, 16, 31, 32, 1000, 1L << 24, 1L << 40}) {
            counts.add(us * 1000 + 999);
        }
        assertEquals(
                "16:2 32:2 64:1 1024:1 longer:2 sum:" + (15 + 16 + 31 + 32 + 1000 + (1L << 24) + (1L << 40) + 7),
                counts.toString().strip());
        counts.clear();
        assertEquals("sum:0", counts.toString().strip());
    }
}
