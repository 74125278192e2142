package org.gatun.engine.transport.knet.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplayWindowTest {
    @ParameterizedTest
    @ValueSource(longs = {0, (1L << 32) - 1000, Long.MAX_VALUE / 2})
    void shouldAgreeWithASetOfAllValues(final long floor) {
        final Random random = new Random(floor);
        final ReplayWindow window = new ReplayWindow(floor);
        final Set<Long> seen = new HashSet<>();
        long highest = floor;
        for (int i = 0; i < 200_000; i++) {
            final int ahead = random.nextInt(1000) == 0 ? 3 * ReplayWindow.SIZE : 200;
            final long value = highest + random.nextInt(-ReplayWindow.SIZE - 100, ahead);
            final boolean expected = value > floor && highest - value <= ReplayWindow.SIZE && seen.add(value);
            assertEquals(expected, window.isNew(value));
            if (expected) {
                window.mark(value);
                highest = Math.max(highest, value);
            }
        }
    }

    @Test
    void shouldRejectAnOvertakenValueAfterOneFullPeriod() {
        final ReplayWindow window = new ReplayWindow(0);
        window.mark(2);
        window.age();
        window.mark(4);
        assertTrue(window.isNew(1));
        window.age();
        assertFalse(window.isNew(1));
        assertTrue(window.isNew(3));
    }
}
