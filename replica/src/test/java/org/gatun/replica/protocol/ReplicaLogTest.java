package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.util.List;
import org.gatun.replica.log.ReplicaContext;
import org.junit.jupiter.api.Test;

final class ReplicaLogTest extends ScriptedGroupTest {
    private void assertThirdLogs(final String... patterns) {
        tick(5 * ReplicaContext.TICKS_PER_STALL_BOUND);
        assertLinesMatch(List.of(patterns), group.process(3).lines);
        group.process(3).lines.clear();
    }

    @Test
    void shouldLogEachElectionTransferAndRecoveryOnce() {
        startInMemory(3);
        assertThirdLogs("INFO epoch 1 creates the state on node 1: index=.* voters=.1, 2, 3.", "INFO received .*");
        separate(3);
        assertThirdLogs("WARNING unavailable: .* no replica is reachable on nodes .1, 2.");
        separate(3);
        commit(1, 30);
        assertThirdLogs();
        separate();
        assertThirdLogs("INFO epoch .* continues the log on node .*", "INFO received a snapshot from .*");
        restart(1, 2);
        assertThirdLogs("WARNING unavailable: .* committed commands may be lost");
        group.process(3).recover(null);
        assertThirdLogs("WARNING epoch .* recovers the state from the copy on node .*", ">> any transfer >>");
    }
}
