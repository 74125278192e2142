package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.gatun.engine.service.history.ConflictRecord;
import org.gatun.engine.service.history.Departure;
import org.gatun.engine.service.history.RingChange;
import org.gatun.engine.totem.IdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.junit.jupiter.api.Test;

class RingHistoryTest {
    private static final int[] NO_NODES = {};

    @Test
    void shouldKeepLatestConflictsAlongsideChanges() {
        final RingHistory history = new RingHistory();
        history.onRingFormed(new RingId(1, 4), new int[] {1}, new int[] {1}, NO_NODES, NO_NODES);
        for (int nodeId = 1; nodeId <= 10; nodeId++) {
            history.idConflict(IdConflict.TWO_SENDERS, nodeId);
            history.idConflict(IdConflict.TWO_SENDERS, nodeId);
        }
        assertEquals(
                List.of(3, 4, 5, 6, 7, 8, 9, 10),
                ConflictRecord.parseAll(history.text()).stream()
                        .map(ConflictRecord::nodeId)
                        .toList());
        assertEquals(1, RingChange.parseAll(history.text()).size());
    }

    @Test
    void shouldRecordHowEachNodeLeft() {
        final RingHistory history = new RingHistory();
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
                Map.of(Departure.ANNOUNCED, List.of(2, 4), Departure.ENDED, List.of(3), Departure.MISSING, List.of(-1)),
                changes.getLast().left());
    }
}
