package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The token timeout is 3650 ms, and a silent node is excluded after about 8 s. */
class TokenGapTimerTest {
    private final ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes());

    @BeforeEach
    void form() {
        cluster.form(1, 2);
        cluster.run(3000);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertOnAllNodes(final String statistic, final long min, final long max) {
        for (final ScriptedNode node : cluster.nodes) {
            assertTrue(node.operational(1, 2));
            node.clearStatistics();
            final long value = node.statistic("engine." + statistic);
            assertTrue(value >= min && value <= max, node + ": " + statistic + " is " + value);
        }
    }

    @Test
    void shouldNotTakeAHoldForAStall() {
        cluster.run(20_000);
        assertOnAllNodes("longest_token_gap_ms", 100, 870);
        assertOnAllNodes("longest_token_stall_ms", 0, 0);
        assertOnAllNodes("token_gaps_observed_ms", 20_000, 26_000);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 2000, true, 2000, 3500",
        "2, 2000, false, 2000, 3500",
        "1, 5000, false, 5000, 7500",
        "2, 5000, true, 5000, 7500",
        "1, 45000, false, 0, 0",
        "2, 45000, false, 0, 0",
        "2, 45000, true, 0, 0"
    })
    void shouldCountAPauseUnlessTheNodeWasExcluded(
            final int id, final int pauseMs, final boolean timersFirst, final long min, final long max) {
        cluster.node(id).pause();
        cluster.run(pauseMs);
        cluster.node(id).resume(timersFirst);
        cluster.run(20_000);
        assertOnAllNodes("longest_token_stall_ms", min, max);
    }

    @ParameterizedTest
    @CsvSource({"2000, 2000, 3650", "5000, 5000, 7500", "45000, 0, 0"})
    void shouldCountAnOutageUnlessTheRingWasPartitioned(final int outageMs, final long min, final long max) {
        cluster.loss = hop -> hop.from() != hop.to().id;
        cluster.run(outageMs);
        cluster.loss = hop -> false;
        cluster.run(20_000);
        assertOnAllNodes("longest_token_stall_ms", min, max);
    }

    @Test
    void shouldNotCountAHostThatWasResetWithinTheTimeouts() {
        cluster.node(2).kill();
        cluster.run(3000);
        cluster.node(2).start();
        cluster.run(20_000);
        assertOnAllNodes("longest_token_stall_ms", 0, 0);
    }
}
