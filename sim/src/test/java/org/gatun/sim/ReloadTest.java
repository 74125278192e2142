package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.gatun.sim.run.ReloadScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Plays fixed seeds of {@link ReloadScenario}. Use {@code bin/gatun sim --safety --reloads} for others. */
@ExtendWith(DisableLoggingExtension.class)
final class ReloadTest {
    private static final long SEEDS = 8;

    @Test
    void shouldCountTheConfiguredVotesWhateverTheDisksTake() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertNull(ReloadScenario.of(seed).run().failure(), "seed " + seed);
        }
    }
}
