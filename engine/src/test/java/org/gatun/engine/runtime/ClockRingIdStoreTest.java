package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.engine.totem.RingIdStore;
import org.junit.jupiter.api.Test;

class ClockRingIdStoreTest {
    private static final long HOUR = 3_600_000_000L;

    @Test
    void shouldStartAboveNumbersReservedByPreviousIncarnation() {
        final RingIdStore first = new ClockRingIdStore();
        long last = first.load() + 1;
        while (!first.reserve(last)) {
            Thread.onSpinWait();
        }
        last++;
        assertTrue(new ClockRingIdStore().load() + 1 >= last);
    }

    @Test
    void shouldNotReserveNumbersAheadOfLocalClock() {
        final RingIdStore store = new ClockRingIdStore();
        assertFalse(store.reserve(store.load() + HOUR));
    }
}
