package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.LogClock;
import org.gatun.replica.port.ReplicaFailure;
import org.junit.jupiter.api.Test;

final class LogClockTest extends ScriptedGroupTest {
    @Test
    void shouldCommitNoIndexBeforeTheClocksHaveReachedIt() {
        group = new SimulatedGroup(new SplittableRandom(1), 3);
        group.stopClocks();
        List.of(1, 2, 3).forEach(group::start);
        separate();
        final SubmittedCommand early = submit(1);
        tick(MAX_TICKS);
        assertNull(early.response);
        group.stepWallClocks(1000);
        tick(1);
        assertNotNull(early.response);
    }

    @Test
    void shouldStayBelowTheLimitIfTheWallClocksAreFarAhead() {
        wallClockUs = 2 * LogClock.INDEX_LIMIT;
        startDurable(3);
        restart(1, 2, 3);
        commit(1, 3);
        assertTrue(group.process(1).core.context.log.length() < LogClock.INDEX_LIMIT);
    }

    @Test
    void shouldNeverReachTheLimit() {
        final LogClock clock = new LogClock(() -> 0, () -> 0);
        clock.observe(1L << 53);
        assertTrue(clock.hasReached((1L << 53) - 1));
        assertThrows(ReplicaFailure.class, () -> clock.hasReached(1L << 53));
    }
}
