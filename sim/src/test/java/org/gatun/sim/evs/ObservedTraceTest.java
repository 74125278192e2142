package org.gatun.sim.evs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the conversion and checking of {@code cpgrecorder.c} recordings. */
final class ObservedTraceTest {
    private static final String ONE = """
        join
        view 1:11 - 1:11/1
        ring 1.8 1,2,3
        quorum 1.8 1 1,2,3
        view 1:11,2:22 - 2:22/1
        view 1:11,2:22,3:33 - 3:33/1
        send 0 a0
        taken
        got 3 33 0 c0
        got 1 11 0 a0
        send 1 a1
        refused
        view 1:11,2:22 3:33/3 -
        ring 1.c 1,2
        quorum 1.c 1 1,2
        send 1 a1
        taken
        got 2 22 0 b0
        got 1 11 1 a1
        settled
        """;
    private static final String TWO = """
        join
        view 1:11,2:22 - 2:22/1
        ring 1.8 1,2,3
        quorum 1.8 1 1,2,3
        view 1:11,2:22,3:33 - 3:33/1
        send 0 b0
        got 3 33 0 c0
        got 1 11 0 a0
        view 1:11,2:22 3:33/3 -
        ring 1.c 1,2
        quorum 1.c 1 1,2
        taken
        got 2 22 0 b0
        got 1 11 1 a1
        settled
        """;
    private static final String THREE_LOST_WITH_ITS_ENGINE = """
        join
        view 1:11,2:22,3:33 - 3:33/1
        ring 1.8 1,2,3
        quorum 1.8 1 1,2,3
        send 0 c0
        gone cpg_mcast_joined 2
        """;

    @TempDir
    private Path directory;

    private CheckReport check(final String one, final String two, final String three) throws IOException {
        Files.writeString(directory.resolve("1-11.observed"), one);
        Files.writeString(directory.resolve("2-22.observed"), two);
        Files.writeString(directory.resolve("3-33.observed"), three);
        return checkWith(KnownBugExemptions.NONE);
    }

    @Test
    void shouldCheckOnlyClientVisibleProperties() throws IOException {
        final CheckReport report = check(ONE, TWO, THREE_LOST_WITH_ITS_ENGINE);
        report.requireHeld();
        final Set<EvsProperty> checked = EnumSet.noneOf(EvsProperty.class);
        for (final EvsProperty property : EvsProperty.values()) {
            if (report.verdict(property) != Verdict.NOT_EXERCISED) {
                assertEquals(Verdict.HELD, report.verdict(property), property.toString());
                checked.add(property);
            }
        }
        assertEquals(EnumSet.range(EvsProperty.C1, EvsProperty.C8), checked);
    }

    @Test
    void shouldAssumeSendAcceptedWhenResultIsMissing() throws IOException {
        check(ONE, TWO, "join\nview 1:11,2:22,3:33 - 3:33/1\nring 1.8 1,2,3\nsend 0 c0\n")
                .requireHeld();
        assertEquals(
                Set.of(EvsProperty.C6),
                check(ONE, TWO, THREE_LOST_WITH_ITS_ENGINE.replace("send 0 c0\n", ""))
                        .violated());
    }

    @Test
    void shouldAssumeProcessExitedWhenRecordingIsTruncated() throws IOException {
        final String one = ONE.replace("got 2 22 0 b0\n", "got 2 22 0 b0\nview 1:11 2:22/5 -\n");
        check(one, TWO.replace("got 1 11 1 a1\nsettled\n", ""), THREE_LOST_WITH_ITS_ENGINE)
                .requireHeld();
        assertTrue(check(one, TWO, THREE_LOST_WITH_ITS_ENGINE).violated().contains(EvsProperty.C2));
    }

    /** The checker must detect a recording that has been tampered with. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        got 3 33 0 c0;got 1 11 0 a0;         | got 1 11 0 a0;got 3 33 0 c0;   | C4
        got 3 33 0 c0;                       | ''                             | C5
        got 2 22 0 b0;                       | ''                             | C5,C6
        got 2 22 0 b0;                       | got 2 22 0 b1;                 | C6
        got 1 11 1 a1;                       | got 1 11 1 a1;got 1 11 1 a1;   | C6
        view 1:11,2:22 3:33/3 -              | view 1:11,2:22,3:33 3:33/3 -   | C1,C7
        view 1:11,2:22 3:33/3 -              | view 1:11,2:22 3:33/2 -        | C2
        ring 1.c 1,2                         | ring 1.4 1,2                   | C8
        quorum 1.c 1                         | quorum 1.10 1                  | C8
        ring 1.c 1,2                         | ring 1.c 1                     | C7
        """)
    void shouldFindFalsifiedRecording(final String what, final String by, final String broken) throws IOException {
        final String falsified = TWO.replace(what.replace(';', '\n'), by.replace(';', '\n'));
        assertTrue(!falsified.equals(TWO), "nothing to falsify");
        final CheckReport report = check(ONE, falsified, THREE_LOST_WITH_ITS_ENGINE);
        final Set<EvsProperty> expected = EnumSet.noneOf(EvsProperty.class);
        for (final String name : broken.split(",")) {
            expected.add(EvsProperty.valueOf(name));
        }
        assertEquals(expected, report.violated(), report.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        lost 1
        got 1 11 x 0
        got 1 11
        ring 1.8
        ring 18 1,2
        view 1:11 - 2/x
        send 1
        """)
    void shouldReportFileAndLineOfInvalidEvent(final String line) throws IOException {
        final Path file = Files.writeString(directory.resolve("1-11.observed"), "join\n" + line + "\ntaken\n");
        final String message = assertThrows(
                        IOException.class, () -> ObservedTrace.read(directory, "chaos", KnownBugExemptions.NONE))
                .getMessage();
        assertTrue(message.startsWith(file + ":"), message);
    }

    /** Returns a recording with the given start and deliveries, after which node 3 leaves and the client settles. */
    private static String withMessages(final String before, final String messages) {
        return "join\n" + before + messages + "view 1:11,2:22 3:33/3 -\nring 1.c 1,2\nsettled\n";
    }

    private CheckReport checkGap(final String ofOne, final String ofTwo) throws IOException {
        return checkGap("view 1:11,3:33 - 3:33/1\nring 1.4 1,3\nring 1.8 1,2,3\n", ofOne, ofTwo);
    }

    private CheckReport checkGap(final String untilTwoJoins, final String ofOne, final String ofTwo)
            throws IOException {
        final String sent = "send 0 c0\ntaken\nsend 1 c1\ntaken\nsend 2 c2\ntaken\n";
        return check(
                withMessages(untilTwoJoins + "view 1:11,2:22,3:33 - 2:22/1\n", ofOne),
                withMessages("view 1:11,2:22,3:33 - 2:22/1\nring 1.8 1,2,3\n", ofTwo),
                "join\nview 1:11,3:33 - 3:33/1\nring 1.8 1,2,3\nview 1:11,2:22,3:33 - 2:22/1\n" + sent
                        + "gone cpg_dispatch 2\n");
    }

    @Test
    void shouldAllowGapBeforeFirstMessageFromMergedNode() throws IOException {
        assertEquals(
                Set.of(),
                checkGap("got 3 33 0 c0\ngot 3 33 1 c1\n", "got 3 33 1 c1\n").violated());
        assertEquals(Set.of(), checkGap("got 3 33 0 c0\n", "").violated());
    }

    @Test
    void shouldReportGapAfterFirstMessageFromNode() throws IOException {
        assertEquals(
                EnumSet.of(EvsProperty.C5),
                checkGap("got 3 33 0 c0\ngot 3 33 1 c1\n", "got 3 33 0 c0\n").violated());
        assertEquals(
                EnumSet.of(EvsProperty.C5),
                checkGap("got 3 33 0 c0\ngot 3 33 2 c2\n", "got 3 33 0 c0\ngot 3 33 1 c1\ngot 3 33 2 c2\n")
                        .violated());
    }

    /**
     * Node 2 may have left and rejoined between two rings that include it. A client learns of that only if a process of
     * node 2 was in the group.
     */
    @Test
    void shouldAssumeNoMergeOnlyWhenClientWouldHaveSeenIt() throws IOException {
        final String messages = "got 3 33 0 c0\ngot 3 33 1 c1\n";
        final String rings = "ring 1.4 1,2,3\nring 1.8 1,2,3\n";
        assertEquals(
                Set.of(),
                checkGap("view 1:11,3:33 - 3:33/1\n" + rings, messages, "got 3 33 1 c1\n")
                        .violated());
        Files.writeString(directory.resolve("2-21.observed"), "join\nleave\n");
        final String together = "view 1:11,2:21,3:33 - 3:33/1\n";
        assertEquals(
                EnumSet.of(EvsProperty.C5),
                checkGap(together + rings + "view 1:11,3:33 2:21/2 -\n", messages, "got 3 33 1 c1\n")
                        .violated());
        assertEquals(
                Set.of(),
                checkGap(
                                together + "leave\nview 2:21,3:33 1:11/2 -\n" + rings
                                        + "join\nview 1:11,3:33 - 1:11/1\n",
                                messages,
                                "got 3 33 1 c1\n")
                        .violated());
    }

    @Test
    void shouldReportMissingMessageFromOwnNode() throws IOException {
        final String seen =
                "view 1:11 - 1:11/1\nring 1.4 1,3\nring 1.8 1,2,3\nview 1:11,3:33 - 3:33/1\nview 1:11,3:33,3:34 - 3:34/1\n";
        final String ofSender =
                "join\nview 1:11,3:33 - 3:33/1\nring 1.8 1,2,3\nview 1:11,3:33,3:34 - 3:34/1\nsend 0 c0\ntaken\ngot 3 33 0 c0\n";
        Files.writeString(
                directory.resolve("3-34.observed"),
                "join\nview 1:11,3:33,3:34 - 3:34/1\nring 1.8 1,2,3\nview 1:11,3:34 3:33/2 -\nsettled\n");
        assertEquals(
                EnumSet.of(EvsProperty.C5),
                check(
                                "join\n" + seen + "got 3 33 0 c0\nview 1:11,3:34 3:33/2 -\nsettled\n",
                                "join\nleave\n",
                                ofSender + "leave\n")
                        .violated());
    }

    @Test
    void shouldExemptViewChangeWithUnreportedDeparture() throws IOException {
        checkGap("got 3 33 0 c0\ngot 3 33 1 c1\n", "got 3 33 0 c0\n");
        assertEquals(
                Set.of(),
                checkWith(new KnownBugExemptions(Map.of(2, Set.of("1.c")), Map.of(), Set.of()))
                        .violated());
        assertEquals(
                EnumSet.of(EvsProperty.C5),
                checkWith(new KnownBugExemptions(Map.of(2, Set.of("1.8")), Map.of(), Set.of()))
                        .violated());
    }

    @Test
    void shouldExemptGapsCausedByPrematureRecovery() throws IOException {
        checkGap("got 3 33 0 c0\ngot 3 33 1 c1\n", "got 3 33 0 c0\n");
        assertEquals(
                Set.of(),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(2, Set.of("1.c")), Set.of()))
                        .violated());
        assertEquals(
                EnumSet.of(EvsProperty.C5),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(2, Set.of("1.8")), Set.of()))
                        .violated());
        checkStaleMember("send 0 b0\ntaken\n", "got 2 22 0 b0\n");
        assertEquals(
                Set.of(),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(3, Set.of("1.8")), Set.of()))
                        .violated());
        assertEquals(
                EnumSet.of(EvsProperty.C7),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(1, Set.of("1.8")), Set.of()))
                        .violated());
    }

    private CheckReport checkWith(final KnownBugExemptions engines) throws IOException {
        return EvsChecker.check(ObservedTrace.read(directory, "chaos", engines));
    }

    /** The client on node 3, which has just merged with the others, does not see the client on node 2 leave. */
    private CheckReport checkStaleMember(final String sent, final String got) throws IOException {
        return check(
                "join\nview 1:11,2:22 - 1:11/1\nring 1.4 1,2\nview 1:11,2:22,3:33 - 3:33/4\nring 1.8 1,2,3\n" + got
                        + "view 1:11,3:33 2:22/2 -\nsettled\n",
                "join\nview 1:11,2:22 - 2:22/1\nring 1.4 1,2\nview 1:11,2:22,3:33 - 3:33/4\nring 1.8 1,2,3\n" + sent
                        + got + "leave\n",
                "join\nview 3:33 - 3:33/1\nring 3.4 3\nview 1:11,2:22,3:33 - 1:11/4,2:22/4\nring 1.8 1,2,3\n" + got
                        + "settled\n");
    }

    @Test
    void shouldAllowMissedChangeBeforeFirstMessageFromMergedNode() throws IOException {
        assertEquals(Set.of(), checkStaleMember("", "").violated());
        assertEquals(
                EnumSet.of(EvsProperty.C7),
                checkStaleMember("send 0 b0\ntaken\n", "got 2 22 0 b0\n").violated());
    }

    /** C corosync reports the exit of any process, even one that has already left with its node. */
    @Test
    void shouldAllowCorosyncToReportExitOfNonMember() throws IOException {
        check(
                "join\nview 1:11,2:22,3:33 - 3:33/1\nring 1.8 1,2,3\nview 1:11,2:22 3:33/3 -\nring 1.c 1,2\nview 1:11,2:22 3:33/5 -\nsettled\n",
                "join\nview 1:11,2:22,3:33 - 3:33/1\nring 1.8 1,2,3\nview 1:11,2:22 3:33/3 -\nring 1.c 1,2\nsettled\n",
                "join\nview 1:11,2:22,3:33 - 3:33/1\nring 1.8 1,2,3\n");
        assertEquals(
                Set.of(),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(), Set.of(2, 3)))
                        .violated());
        assertEquals(
                EnumSet.of(EvsProperty.C1),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(), Set.of(1))).violated());
    }

    @Test
    void shouldReportMissedChangeSentByGatun() throws IOException {
        checkStaleMember("", "");
        assertEquals(
                EnumSet.of(EvsProperty.C7),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(), Set.of(2))).violated());
        assertEquals(
                Set.of(),
                checkWith(new KnownBugExemptions(Map.of(), Map.of(), Set.of(1, 3)))
                        .violated());
    }

    /**
     * The client on node 3, which has just merged with the others, does not see a second client on node 2 join, or
     * leave and rejoin.
     */
    private Set<EvsProperty> violatedBySecondClient(final boolean again, final String sent, final String got)
            throws IOException {
        final String joins = "view 1:11,2:22,2:23,3:33 - 2:23/1\n";
        final String leaves = "view 1:11,2:22,3:33 2:23/2 -\n";
        final String changes = again ? leaves + joins : joins + leaves;
        final String with = again ? "1:11,2:22,2:23" : "1:11,2:22";
        Files.writeString(
                directory.resolve("2-23.observed"),
                again
                        ? "join\nview 1:11,2:22,2:23 - 2:23/1\nring 1.4 1,2\nview 1:11,2:22,2:23,3:33 - 3:33/4\nring 1.8 1,2,3\n"
                                + got + "leave\njoin\n" + joins + "settled\n"
                        : "join\nring 1.8 1,2,3\n" + joins + "leave\n");
        return check(
                        "join\nview " + with + " - 1:11/1\nring 1.4 1,2\nview " + with
                                + ",3:33 - 3:33/4\nring 1.8 1,2,3\n" + got + changes + "settled\n",
                        "join\nview " + with + " - 2:22/1\nring 1.4 1,2\nview " + with
                                + ",3:33 - 3:33/4\nring 1.8 1,2,3\n" + sent + got + changes + "settled\n",
                        "join\nview 3:33 - 3:33/1\nring 3.4 3\nview " + with + ",3:33 - 1:11/4,2:22/4"
                                + (again ? ",2:23/4" : "")
                                + "\nring 1.8 1,2,3\n" + got
                                + (again ? joins : leaves) + "settled\n")
                .violated();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAllowInconsistentViewsOnlyForMissableChanges(final boolean again) throws IOException {
        assertEquals(Set.of(), violatedBySecondClient(again, "", ""));
        assertTrue(violatedBySecondClient(again, "send 0 b0\ntaken\n", "got 2 22 0 b0\n")
                .contains(EvsProperty.C1));
    }
}
