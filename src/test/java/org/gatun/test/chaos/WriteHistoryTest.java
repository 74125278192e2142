package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WriteHistoryTest {
    /** Each argument has the lines of one writer, separated by commas and without their times. */
    private static WriteHistory history(final String... writers) {
        return new WriteHistory(Stream.of(writers)
                .<List<String>>map(lines -> new ArrayList<>(Stream.of(lines.split(", "))
                        .filter(line -> !line.isEmpty())
                        .map(line -> line + " 12:00:00.000000")
                        .toList()))
                .toList());
    }

    @Test
    void shouldReportCompletedWriteThatOnlyHalfHaveReceived() {
        assertEquals(
                Map.of("1.1", List.of(1, 3)),
                history("refused 1.1", "", "completed 1.1", "refused 1.10").lost());
    }

    @Test
    void shouldCountReceiversWithoutQuorumTowardsMajority() {
        assertEquals(Map.of(), history("completed 1.1", "refused 1.1", "").lost());
    }

    @Test
    void shouldIgnoreWriteThatNoClientHasCompleted() {
        assertEquals(Map.of(), history("refused 1.1", "", "").lost());
    }

    @Test
    void shouldSettleOnlyUpToNewWriteThatAllHaveCompleted() {
        final WriteHistory history =
                history("completed 1.1, completed 1.10", "completed 1.1, refused 1.10", "completed 1.1");
        assertEquals(Optional.empty(), history.removeSettled(List.of(0, 1, 0)));
        assertEquals(
                Optional.of(history("completed 1.1", "completed 1.1", "completed 1.1")),
                history.removeSettled(List.of(0, 0, 0)));
        assertEquals(history("completed 1.10", "refused 1.10", ""), history);
    }

    @Test
    void shouldAcceptWritesOfTheSideThatTheDeviceChooses() {
        assertEquals(
                Map.of(),
                history("quorum 1 c 1, completed 1.1, ring c 1, completed 1.2", "quorum 0 c 2, refused 2.1")
                        .lostBySuccessors());
    }

    @Test
    void shouldReportWriteThatTheChosenSideLacks() {
        for (final String loser : List.of(
                "completed 2.1, quorum 0 c 2", "quorum 1 c 2, completed 2.1", "quorum 1 10 1,2, completed 2.1")) {
            assertEquals(
                    Map.of("2.1", List.of(2)), history("quorum 1 c 1", loser).lostBySuccessors(), loser);
        }
    }

    @Test
    void shouldReportDifferentWritesThatAreCarriedIntoOneRing() {
        assertEquals(
                Map.of("2.1", List.of(2)),
                history("quorum 1 c 1,2, completed 1.1", "quorum 1 c 1,2, completed 2.1")
                        .lostBySuccessors());
    }

    @Test
    void shouldDetectExclusion() {
        assertFalse(history("group 3", "", "").hasExclusion());
        assertTrue(history("group 3", "group 2", "").hasExclusion());
    }
}
