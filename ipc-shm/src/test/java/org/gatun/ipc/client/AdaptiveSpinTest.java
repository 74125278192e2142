package org.gatun.ipc.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class AdaptiveSpinTest {
    private static final boolean HIT = true;
    private static final boolean MISS = false;

    private final AdaptiveSpin spin = new AdaptiveSpin();

    private int spins(final int waits, final boolean hit) {
        int spins = 0;
        for (int i = 0; i < waits; i++) {
            if (spin.shouldSpin()) {
                spin.onOutcome(hit);
                spins++;
            }
        }
        return spins;
    }

    @Test
    void shouldSpinOnlyWhileThatFindsEvents() {
        assertEquals(100, spins(100, HIT));
        assertEquals(20, spins(10_000, MISS), 1);
        spins(1024, HIT);
        assertEquals(100, spins(100, HIT));
    }
}
