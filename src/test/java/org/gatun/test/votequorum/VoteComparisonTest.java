package org.gatun.test.votequorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VoteComparisonTest {
    private static VoteComparison.Outcome outcome(final String counts, final String flag, final String ring) {
        return new VoteComparison.Outcome(
                Map.of(1, new QuorumToolStatus(counts, Set.of(flag), Set.of(1, 2, 3))),
                Map.of(1, List.of(ring)),
                Map.of(1, List.of(1, 2, 3)));
    }

    @ParameterizedTest
    @CsvSource({
        "yes 4 4 3 3, yes 4 4 3 3, WaitForAll, 1 2, EQUAL",
        "no 4 4 3 3,  yes 4 4 3 3, WaitForAll, 1 2 3, COUNTED_ONCE",
        "yes 4 4 3 3, no 4 4 3 3,  WaitForAll, 1 2 3, DIFFERENT",
        "no 4 4 3 3,  yes 4 4 3 3, AutoTieBreaker, 1 2 3, DIFFERENT",
        "yes 4 4 3 3, yes 3 3 3 2, WaitForAll, 1 2 3, DIFFERENT",
        "yes 4 4 3 3, no 4 4 3 3,  WaitForAll, 1 2, OTHER_RINGS"
    })
    void shouldExcuseOnlyKnownDifferences(
            final String corosync,
            final String gatun,
            final String flag,
            final String ring,
            final VoteComparison.Verdict verdict) {
        assertEquals(
                verdict,
                VoteComparison.judge(
                        VoteSchedule.Action.PARTITION, outcome(corosync, flag, "1 2 3"), outcome(gatun, flag, ring)));
    }

    @ParameterizedTest
    @CsvSource({
        "yes 2 2 2 2, Quorate,    no 3 3 2 2,  WaitForAll, OTHER_ORDER",
        "no 3 3 2 2,  WaitForAll, yes 2 2 2 2, Quorate,    DIFFERENT",
        "yes 3 3 2 2, Quorate,    no 3 3 2 2,  WaitForAll, DIFFERENT"
    })
    void shouldLetAnotherOrderExplainOnlyOtherExpectedVotes(
            final String corosync,
            final String flagOnC,
            final String gatun,
            final String flagOnGatun,
            final VoteComparison.Verdict verdict) {
        final VoteComparison.Outcome onC = outcome(corosync, flagOnC, "");
        assertEquals(
                verdict,
                VoteComparison.judge(
                        VoteSchedule.Action.PARTITION,
                        new VoteComparison.Outcome(onC.states(), onC.rings(), Map.of(1, List.of(2, 3, 1))),
                        outcome(gatun, flagOnGatun, "")));
    }

    @Test
    void shouldExcuseACancelledWaitOnlyIfCorosyncExpectsMoreVotes() {
        final VoteComparison.Outcome configured = outcome("yes 5 5 3 3", "WaitForAll", "");
        final VoteComparison.Outcome lowered = outcome("yes 3 3 3 2", "WaitForAll", "");
        final VoteSchedule.Action cancel = VoteSchedule.Action.CANCEL_WAIT;
        assertEquals(VoteComparison.Verdict.VOTES_REREAD, VoteComparison.judge(cancel, configured, lowered));
        assertEquals(VoteComparison.Verdict.DIFFERENT, VoteComparison.judge(cancel, lowered, configured));
    }

    @Test
    @Tag("interop")
    @Tag("full")
    @Tag("busy")
    void shouldCountLikeCorosyncThroughRandomFaults() {
        final List<String> output = new ArrayList<>();
        assertTrue(VoteComparison.run(0, 3, 3, output::add), () -> String.join("\n", output));
    }
}
