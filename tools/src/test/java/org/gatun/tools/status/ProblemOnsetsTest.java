package org.gatun.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.ProblemOnsets.Onset;
import org.junit.jupiter.api.Test;

class ProblemOnsetsTest {
    private static final String JOURNAL = String.join(
            " | ",
            "formed; at 500; members 1 2 3; quorum yes; device yes",
            "start; at 1000",
            "formed; at 2000; members 1 2; quorum yes; device yes",
            "votes; at 3000; quorum yes; device no",
            "formed; at 4000; members 1; quorum no; device no",
            "now; at 9000");

    private final ProblemOnsets onsets = new ProblemOnsets();

    private static Optional<Onset> recorded(final String id, final Integer... nodes) {
        final EngineState state = new EngineState(
                0,
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.empty(),
                /* isQuorate= */ true,
                new TreeSet<>(),
                1,
                Map.of(),
                List.of());
        state.statistics().put(MemberReport.JOURNAL.key(1), CmapValue.ofString(JOURNAL));
        return ProblemOnsets.recorded(new Problem(Severity.WARNING, id, "", List.of(nodes)), state);
    }

    private static Optional<Onset> exactOnset(final int second) {
        return Optional.of(new Onset(Instant.ofEpochSecond(second), /* isExact= */ true));
    }

    private static Optional<Onset> inexactOnset(final int second) {
        return Optional.of(new Onset(Instant.ofEpochSecond(second), /* isExact= */ false));
    }

    @Test
    void shouldBeExactOnlyIfTheJournalHasSeenTheProblemBegin() {
        assertEquals(exactOnset(4), recorded("no-quorum"));
        assertEquals(exactOnset(3), recorded("qdevice-not-voting", 1));
        assertEquals(Optional.empty(), recorded("qdevice-not-voting", 2));
        assertEquals(exactOnset(4), recorded("node-missing", 2));
        assertEquals(inexactOnset(2), recorded("node-missing", 3));
        assertEquals(inexactOnset(4), recorded("node-missing", 2, 3));
        assertEquals(Optional.empty(), recorded("link-down", 1, 2));
    }

    private Optional<Onset> observe(final int second, final String text) {
        final Problem problem = new Problem(Severity.WARNING, "id", text, List.of());
        return Optional.of(onsets.observe(new ClusterHealth(List.of(problem), List.of()), Instant.ofEpochSecond(second))
                .get(problem));
    }

    @Test
    void shouldRememberAProblemOnlyWhileItLasts() {
        assertEquals(inexactOnset(1), observe(1, "link 0 is 1.5 s behind"));
        assertEquals(inexactOnset(1), observe(2, "link 0 is 2.5 s behind"));
        assertEquals(inexactOnset(3), observe(3, "link 1 is 2.5 s behind"));
        assertEquals(inexactOnset(4), observe(4, "link 0 is 2.5 s behind"));
    }
}
