package org.gatun.test.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies each model exhaustively, and checks that Spin finds each known bug when it is switched on. */
@Tag("interop")
@Tag("busy")
final class SpinModelTest {
    @TempDir
    private Path directory;

    @BeforeAll
    static void require() {
        TestPrerequisite.require(TestPrerequisite.SPIN, TestPrerequisite.C_COMPILER);
    }

    @ParameterizedTest
    @CsvSource({"token, 3", "token, 4", "exclusion, 3", "exclusion, 4", "deadline, 3", "deadline, 4"})
    void shouldFindNoError(final String model, final int nodes) {
        final String report = verify(model, "-DN=" + nodes);
        assertTrue(report.contains("errors: 0"), report);
        assertFalse(report.contains("Search not completed") || report.contains("depth too small"), report);
    }

    @ParameterizedTest
    @CsvSource({
        "token,     -DBUG_RETRANSMIT_TO_SUCCESSOR,              stored[at].seq>highestSeq",
        "token,     -DBUG_NO_RELAY,                             hops==",
        "exclusion, -DBUG_TRUST_ICMP -DOVERLAP_ONLY,            overlap<=skew",
        "exclusion, -DBUG_CONSENSUS_FROM_GATHER -DOVERLAP_ONLY, overlap<=skew",
        "deadline,  -DN=4 -DBUG_RESTART_ON_ABORT,               !(quorate)",
        "deadline,  -DN=4 -DBUG_STOP_ON_INSTALL,                !(quorate)",
        "deadline,  -DBUG_UNCONDITIONAL,                        heardAgo",
        "deadline,  -DBUG_FALLBACK_RESTARTS,                    trueSinceLost",
        "deadline,  -DBUG_NOTICE_KEPT,                          !(acted)"
    })
    void shouldFindCounterexampleForKnownBug(final String model, final String switches, final String assertion) {
        final String report = verify(model, switches);
        assertTrue(
                report.lines().anyMatch(line -> line.contains("assertion violated") && line.contains(assertion)),
                report);
    }

    /** Generates, compiles and runs the verifier, and returns its report. */
    private String verify(final String model, final String switches) {
        return CommandRunner.run(
                        "sh",
                        "-c",
                        "cd \"$1\" && cp \"$2\" model.pml && spin $3 -a model.pml && gcc -w -DSAFETY -o pan pan.c && ./pan -w20",
                        "sh",
                        directory.toString(),
                        CheckoutPaths.root()
                                .resolve("src/test/spin/" + model + ".pml")
                                .toString(),
                        switches)
                .orThrow()
                .output();
    }
}
