package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Set;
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

    /**
     * The last reload removes node 1 of three and adds three nodes, so the other two lose their quorum. One of them reads its
     * file only just before the fencing deadline, and reaches node 1 until then.
     */
    @Test
    void shouldReuniteTheRemainingNodesAfterTheirFencingDeadline() {
        assertNull(
                ReloadScenario.of(1799041314049L).run(Set.of(0, 2, 3)::contains).failure());
    }
}
