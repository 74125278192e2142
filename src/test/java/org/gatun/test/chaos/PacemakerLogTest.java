package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which fencing plans count as harm. The lines are those of pacemaker 2.1.5. */
final class PacemakerLogTest {
    private static final String PLAN = "notice: Actions: Fence (reboot) node3 'peer process is no longer available'";
    private static final String LOST = "warning: Quorum lost | membership=13 members=1";
    private static final String ACQUIRED = "notice: Quorum acquired | membership=17 members=3";
    private static final String DISCARDED = "info: pe_calc calculation pe_calc-pacemaker-controld-1-26 is obsolete";
    private static final String ACCEPTED = "info: Processing graph 3 (ref=pe_calc-pacemaker-controld-1-28)";

    @TempDir
    private Path directory;

    private Set<Integer> scheduled(final String... lines) throws IOException {
        final PacemakerLog log = new PacemakerLog(Files.write(directory.resolve("log"), List.of(lines)));
        log.read();
        return log.scheduled();
    }

    @Test
    void shouldIgnoreAPlanThatIsDiscardedAfterALossOfQuorum() throws IOException {
        assertEquals(Set.of(), scheduled(LOST, PLAN, DISCARDED, ACCEPTED));
        assertEquals(Set.of(), scheduled(PLAN, LOST, DISCARDED, ACCEPTED));
    }

    @Test
    void shouldCountEveryOtherPlan() throws IOException {
        assertEquals(Set.of(3), scheduled(PLAN));
        assertEquals(Set.of(3), scheduled(PLAN, DISCARDED));
        assertEquals(Set.of(3), scheduled(LOST, PLAN, ACCEPTED));
        assertEquals(Set.of(3), scheduled(PLAN, ACCEPTED, LOST, DISCARDED));
        assertEquals(Set.of(3), scheduled(LOST, ACQUIRED, PLAN, DISCARDED));
    }
}
