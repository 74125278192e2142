package org.gatun.test.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies each model exhaustively, and checks that Spin finds each known bug when it is switched on. */
@Tag("full")
@Tag("busy")
@Tag("models")
final class SpinModelTest {
    /** The largest search has 7 million states, and takes about four minutes. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(15);

    @TempDir
    private Path directory;

    @BeforeAll
    static void require() {
        TestPrerequisite.require(TestPrerequisite.SPIN, TestPrerequisite.C_COMPILER);
    }

    @ParameterizedTest
    @CsvSource({
        "reservation, -DN=2 -DMAX=4 -DRECOVERY",
        "reservation, -DN=3 -DMAX=3 -DRECOVERY",
        "reservation, -DN=2 -DMAX=4 -DSAFE",
        "reservation, -DN=3 -DMAX=3 -DSAFE",
        "reservation, -DN=2 -DMAX=4 -DPROGRESS",
        "reservation, -DN=3 -DMAX=3 -DPROGRESS",
        "reservation, -DN=3 -DMAX=3 -DRELAY -DRECOVERY",
        "reservation, -DN=3 -DMAX=3 -DRELAY -DSAFE",
        "reservation, -DN=3 -DMAX=3 -DRELAY -DPROGRESS",
        "uniform,     -DN=3 -DMAX=3",
        "uniform,     -DN=4 -DMAX=2",
        "uniform,     -DMERGES -DN=3 -DMAX=2",
        "uniform,     -DFFSPLIT -DN=2 -DMAX=4",
        "uniform,     -DLMS -DN=3 -DMAX=2",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DMAX=3",
        "uniform,     -DLMS -DMERGES -DN=3 -DMAX=2",
        "late,        ''",
        "late,        -DRESEND -DSTRAGGLERS=0",
        "exclusion,   -DN=3",
        "exclusion,   -DN=4",
        "deadline,    -DN=3",
        "deadline,    -DN=4"
    })
    void shouldFindNoError(final String model, final String switches) {
        assertVerified(verify(model, switches, "-O0"));
    }

    @ParameterizedTest
    @CsvSource({
        "reservation, -DN=4 -DMAX=2 -DRECOVERY",
        "reservation, -DN=4 -DMAX=2 -DSAFE",
        "reservation, -DN=4 -DMAX=2 -DPROGRESS",
        "uniform,     -DN=3 -DMAX=4",
        "uniform,     -DN=4 -DMAX=3",
        "uniform,     -DN=5 -DMAX=2",
        "uniform,     -DMERGES -DN=4 -DMAX=2 -DDOWN=1",
        "uniform,     -DMERGES -DN=4 -DMAX=1",
        "uniform,     -DMERGES -DN=5 -DMAX=1 -DDOWN=2",
        "uniform,     -DFFSPLIT -DN=4 -DMAX=2",
        "uniform,     -DFFSPLIT -DMERGES -DN=4 -DMAX=1",
        "uniform,     -DFFSPLIT -DMERGES -DN=4 -DMAX=2 -DDOWN=1",
        "lease,       ''",
        "replica,     ''",
        "replacement, -DN=3",
        "replacement, -DN=4 -DEPOCHS=4",
        "replacement, -DN=4 -DEPOCHS=3 -DREPLACEABLE=2"
    })
    void shouldFindNoErrorInLargerModel(final String model, final String switches) {
        assertVerified(verify(model, switches, "-O1"));
    }

    private static void assertVerified(final String report) {
        assertTrue(report.contains("errors: 0"), report);
        assertFalse(report.contains("Search not completed") || report.contains("depth too small"), report);
    }

    @ParameterizedTest
    @CsvSource({
        "reservation, -DBUG_UNPARK_AT_OLD_SEQ,                    oneOriginator",
        "reservation, -DBUG_PARK_EARLY,                           oneOriginator",
        "reservation, -DBUG_EXTEND_UNPRUNED,                      oneOriginator",
        "reservation, -DBUG_NUMBER_BEFORE_FILL,                   ascending",
        "reservation, -DBUG_NO_TABLE_IN_TOKEN,                    ascending",
        "reservation, -DPROGRESS -DMAX=2 -DBUG_NO_TABLE_IN_TOKEN, allDelivered",
        "reservation, -DPROGRESS -DBUG_SEQ_NOT_RAISED,            allDelivered",
        "reservation, -DSAFE -DBUG_SAFE_ON_ARRIVAL,               safeEverywhere",
        "reservation, -DSAFE -DBUG_ARU_RULE_TWICE,                safeEverywhere",
        "reservation, -DRECOVERY -DBUG_DELIVER_AFTER_GAP,         fifo",
        "reservation, -DRELAY -DBUG_REPORT_BEFORE_STORE,          sameKind",
        "reservation, -DRELAY -DBUG_REPORT_GAPS,                  sameKind",
        "uniform,     -DBUG_TOO_FEW_HOLDERS,                    uniform",
        "uniform,     -DN=5 -DMAX=1 -DBUG_ONLY_SENDER_WAITS,    uniform",
        "uniform,     -DBUG_ACK_WITHOUT_DEPENDENCY,             uniform",
        "uniform,     -DBUG_NO_PREVIOUS,                        fifo",
        "uniform,     -DBUG_NO_DELIVERED,                       causal",
        "uniform,     -DBUG_DROP_AFTER_GAP,                     uniform",
        "uniform,     -DBUG_DELIVER_AFTER_GAP,                  fifo",
        "uniform,     -DBUG_NOT_KEPT,                           uniform",
        "uniform,     -DBUG_NOT_OWED,                           uniform",
        "uniform,     -DBUG_OWED_NOT_MERGED,                    same",
        "uniform,     -DBUG_EVENTS_NOT_HELD,                    uniform",
        "uniform,     -DBUG_MERGE_AT_ONCE,                      uniform",
        "uniform,     -DBUG_PROOF_WITHOUT_INSTALL,              uniform",
        "uniform,     -DN=5 -DMAX=1 -DBUG_STALE_PROOF,          uniform",
        "uniform,     -DN=2 -DHALF_IS_QUORATE,                  uniform",
        "uniform,     -DN=4 -DMAX=2 -DHALF_IS_QUORATE,          uniform",
        "uniform,     -DMERGES -DMAX=2 -DDOWN=1 -DBUG_IGNORE_LATER_RING, latest",
        "uniform,     -DMERGES -DMAX=2 -DBUG_IGNORE_DEPARTED,     latest",
        "uniform,     -DMERGES -DMAX=2 -DN=2 -DBUG_IGNORE_RIVAL,  latest",
        "uniform,     -DMERGES -DMAX=2 -DBUG_RESTART_NOT_A_CRASH, together",
        "uniform,     -DMERGES -DMAX=2 -DBUG_UNUSED_WITH_SURVIVOR, latest",
        "uniform,     -DMERGES -DMAX=2 -DNO_EXCUSE,               latest",
        "uniform,     -DLMS -DBUG_MAJORITY_HOLDS, uniform",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DBUG_TOO_FEW_HOLDERS, kept",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DMAX=1 -DBUG_STALE_VOTE, kept",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DBUG_IGNORE_LATER_RING, latest",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DBUG_IGNORE_RIVAL, latest",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DBUG_FIRST_YIELDS, survivor",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DBUG_DEPARTED_HAVE_DEVICE, survivor",
        "uniform,     -DFFSPLIT -DMERGES -DN=2 -DNO_EXCUSE, latest",
        "late,        -DBUG_RELEASE_AT_ONCE,                      kept",
        "late,        -DBUG_QUORUM_AT_ONCE,                       kept",
        "late,        -DBUG_STAY_CONNECTED,                       kept",
        "late,        -DRESEND,                                   kept",
        "late,        -DRESEND -DRESEND_FOR_MAJORITY,             once",
        "lease,       -DBUG_COUNT_FROM_REPLY,                     margin",
        "lease,       -DBUG_EXPIRE_ALWAYS,                        margin",
        "lease,       -DBUG_REVOKE_AT_ONCE,                       margin",
        "lease,       -DBUG_CLOSE_AT_LAPSE,                       margin",
        "lease,       -DBUG_NO_BARRIER,                           margin",
        "exclusion,   -DBUG_TRUST_ICMP -DOVERLAP_ONLY,            overlap<=skew",
        "exclusion,   -DBUG_CONSENSUS_FROM_GATHER -DOVERLAP_ONLY, overlap<=skew",
        "deadline,    -DN=4 -DBUG_RESTART_ON_ABORT,               !(quorate)",
        "deadline,    -DN=4 -DBUG_STOP_ON_INSTALL,                !(quorate)",
        "deadline,    -DBUG_UNCONDITIONAL,                        heardAgo",
        "deadline,    -DBUG_FALLBACK_RESTARTS,                    trueSinceLost",
        "deadline,    -DBUG_NOTICE_KEPT,                          !(acted)"
    })
    void shouldFindCounterexampleForKnownBug(final String model, final String switches, final String assertion) {
        final String report = verify(model, switches, "-O0");
        assertTrue(
                report.lines().anyMatch(line -> line.contains("assertion violated") && line.contains(assertion)),
                report);
    }

    @ParameterizedTest
    @CsvSource({
        "replica,     -DBUG_NO_MARKER",
        "replica,     -DBUG_VOTE_BEFORE_SYNC",
        "replica,     -DBUG_LONGEST_LOG",
        "replica,     -DBUG_STAMP_FIRST",
        "replacement, -DBUG_ANY_MAJORITY_ACTIVATES",
        "replacement, -DBUG_DIRECTORY_IGNORED",
        "replacement, -DBUG_MARKED_PROMISE_COUNTS",
        "replacement, -DBUG_MARK_NOT_INHERITED",
        "replacement, -DN=4 -DEPOCHS=3 -DREPLACEABLE=2 -DBUG_HALF_REPLACES"
    })
    void shouldFindLostCommandForKnownReplicaBug(final String model, final String switches) {
        shouldFindCounterexampleForKnownBug(model, switches, model.equals("replica") ? "committed" : "isCommitted");
    }

    /** Generates, compiles and runs the verifier, and returns its report. */
    private String verify(final String model, final String switches, final String optimisation) {
        final Path source = CheckoutPaths.root().resolve("src/test/spin/" + model + ".pml");
        final String script =
                "cd \"$1\" && cp \"$2\" model.pml && spin $3 -a model.pml && gcc -w $4 -DSAFETY -o pan pan.c && exec ./pan -w20";
        final List<String> command =
                List.of("sh", "-c", script, "sh", directory.toString(), source.toString(), switches, optimisation);
        return CommandRunner.run(command, "", SEARCH_TIMEOUT).orThrow().output();
    }
}
