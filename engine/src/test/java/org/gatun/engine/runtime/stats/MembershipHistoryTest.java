package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.gatun.engine.service.journal.DepartureCause;
import org.gatun.engine.service.journal.NodeIdConflictRecord;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.junit.jupiter.api.Test;

class MembershipHistoryTest {
    private static final int[] NO_NODES = {};

    @Test
    void shouldKeepLatestConflictsAlongsideChanges() {
        final MembershipHistory history = new MembershipHistory(null);
        history.onRingFormed(new RingId(1, 4), new int[] {1}, new int[] {1}, NO_NODES, NO_NODES);
        for (int nodeId = 1; nodeId <= 10; nodeId++) {
            history.idConflict(NodeIdConflict.TWO_SENDERS, nodeId);
            history.idConflict(NodeIdConflict.TWO_SENDERS, nodeId);
        }
        assertEquals(
                List.of(3, 4, 5, 6, 7, 8, 9, 10),
                NodeIdConflictRecord.parseAll(history.text()).stream()
                        .map(NodeIdConflictRecord::nodeId)
                        .toList());
        assertEquals(1, RingChange.parseAll(history.text()).size());
    }

    @Test
    void shouldBlameOnlyAPauseThatShortlyPrecedesTheGather() {
        final MembershipHistory history = new MembershipHistory(null);
        for (final int tokenMs : List.of(1_000_000, 0)) {
            history.onPause(3000);
            history.onGather(GatherReason.INTERFACE_CHANGE, tokenMs);
            history.onRingFormed(new RingId(1, 4), new int[] {1}, NO_NODES, NO_NODES, NO_NODES);
        }
        assertEquals(
                List.of(3000L, 0L),
                RingChange.parseAll(history.text()).stream()
                        .map(RingChange::pauseMs)
                        .toList());
    }

    @Test
    void shouldRecordHowEachNodeLeft() {
        final MembershipHistory history = new MembershipHistory(null);
        history.onGather(GatherReason.INTERFACE_CHANGE, 1000);
        history.onRingFormed(new RingId(1, 4), new int[] {1, 2, 3, 4, -1}, new int[] {2, 3, 4, -1}, NO_NODES, NO_NODES);
        history.onGather(GatherReason.TOKEN_LOST_IN_OPERATIONAL, 1000);
        history.onMemberExited(3);
        history.onRingFormed(new RingId(1, 8), new int[] {1}, NO_NODES, new int[] {2, 3, 4, -1}, new int[] {3, -1});
        final List<RingChange> changes = RingChange.parseAll(history.text());
        assertEquals(List.of(1, 2, 3, 4, -1), changes.getFirst().members());
        assertEquals(new RingId(1, 4), changes.getLast().before());
        assertEquals(1000, changes.getLast().tokenMs());
        assertEquals(
                Map.of(
                        DepartureCause.ANNOUNCED,
                        List.of(2, 4),
                        DepartureCause.EXITED,
                        List.of(3),
                        DepartureCause.MISSING,
                        List.of(-1)),
                changes.getLast().left());
    }
}
