package org.gatun.tools.why;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalCodec;
import org.gatun.engine.journal.JournalEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TimelineTest {
    private static final String KEPT = "; quorum yes; was yes; votes 2; expected 3; needed 2";
    private static final String LOST = "; quorum no; was yes; votes 1; expected 3; needed 2";
    private static final String WITHOUT_3 =
            "formed; at 17000; ring 1.c; before 1.8; members 1 2; missing 3; stopped 7000" + KEPT;
    private static final String ALONE =
            "formed; at 17000; ring 3.c; before 1.8; members 3; missing 1 2; stopped 7000" + LOST;
    private static final String MERGED = "formed; at 40000; ring 1.10; members 1 2 3" + KEPT;

    private final Map<Integer, Journal> journals = new LinkedHashMap<>();

    /** Sets a node's journal, which begins with a ring of three. */
    private void record(final int node, final String... entries) {
        journals.put(
                node,
                Journal.parse("name 1 alpha | name 2 beta | name 3 gamma | formed; at 1000; ring 1.8; members 1 2 3;"
                        + " joined 1 2 3; quorum yes | " + String.join(" | ", entries)));
    }

    private static String time(final int second) {
        return Timeline.time(Instant.ofEpochSecond(second));
    }

    private Timeline timeline() {
        return new Timeline(journals, Map.of());
    }

    /** Asserts the second and the sentence of each event after the first ring. */
    private void assertEvents(final String... texts) {
        assertEquals(
                List.of(texts),
                timeline().events().stream()
                        .skip(1)
                        .map(event -> event.at().getEpochSecond() + " " + event.text())
                        .toList());
    }

    @Test
    void shouldTellDeadHostOnce() {
        record(1, WITHOUT_3 + "; down-links 0:3");
        record(2, WITHOUT_3 + "; down-links 0:3");
        assertEvents(
                "10 contact was lost with gamma (host, engine or network failure); alpha and beta kept quorum; service stopped for 7.0 s.");
        assertEquals(
                List.of(
                        "alpha and beta found link 0 to node 3 down.",
                        "Ring 1.c: node 3 left; members 1 2; 2 of 3 votes, 2 needed."),
                timeline().events().getLast().details());
        assertEquals(Set.of(3), timeline().events().getLast().involvedNodes());
    }

    @Test
    void shouldNotGuessTheOtherSideOfAnOngoingSplit() {
        record(3, ALONE, "now; at 3630000; step 3600000; ring 3.c");
        assertEvents(
                "10 contact was lost with alpha and beta (host, engine or network failure); gamma lost quorum; service stopped for 20.0 s so far on gamma.");
        assertEquals(
                "No journal shows whether alpha and beta had quorum.",
                timeline().events().getLast().details().getFirst());
    }

    @Test
    void shouldTellBothSidesOfSplitByLocalClock() {
        record(3, ALONE, MERGED + "; before 3.c; joined 1 2", "now; at 50000");
        record(1, WITHOUT_3, MERGED + "; before 1.c; joined 3", "now; at 50000");
        final String text = String.join(
                " | ",
                journals.get(1).entries().stream().map(JournalCodec::format).toList());
        journals.put(
                1,
                Journal.parse(Pattern.compile("(?<=; at )\\d+")
                        .matcher(text)
                        .replaceAll(at -> Long.toString(Long.parseLong(at.group()) + 3_600_000))));
        assertEvents(
                "10 contact was lost with gamma, which kept running; alpha and beta kept quorum, gamma lost quorum; service stopped for 7.0 s, and for 30.0 s on gamma.",
                "40 gamma joined.");
        assertEquals(
                List.of("The clock of alpha is 1 h 0 min ahead. Times are by that of gamma."),
                timeline().notes());
    }

    @Test
    void shouldPointOutTwoQuorums() {
        record(1, WITHOUT_3);
        record(3, ALONE + KEPT);
        assertTrue(timeline().events().getLast().text().contains("kept quorum in separate rings"));
    }

    @Test
    void shouldNotSayThatEvictedNodeKeptQuorum() {
        record(
                3,
                "stall; at 39900; ring 1.8; stopped 29900; pause 29000",
                MERGED + "; before 1.8; joined 1 2; missing 1 2; stopped 100; pause 29000");
        record(1, WITHOUT_3, MERGED + "; before 1.c; joined 3");
        assertEvents(
                "10 gamma paused for 29.0 s; alpha and beta kept quorum; service stopped for 7.0 s, and for 30.0 s on gamma.",
                "40 gamma joined.");
    }

    @Test
    void shouldDateCrashByPeersAndOmitFirstRingOfRestart() {
        record(
                3,
                "crash; at 6000; ring 1.8",
                "start; at 38000",
                "formed; at 39000; ring 3.9; members 3; joined 3; quorum no",
                MERGED + "; before 3.9; joined 1 2");
        record(
                1,
                "formed; at 10020; ring 1.c; before 1.8; members 1 2; exited 3; stopped 20" + KEPT,
                MERGED + "; before 1.c; joined 3");
        assertEvents(
                "10 gamma exited without leaving (engine crashed or killed); alpha and beta kept quorum; service stopped for 20 ms.",
                "40 gamma started.");
    }

    @Test
    void shouldNotBlameResetThatFollowedTokenLoss() {
        record(1, WITHOUT_3);
        record(3, "crash; at 15000; ring 1.8; stopped 5000");
        assertEvents(
                "10 contact was lost with gamma, which kept running; alpha and beta kept quorum; service stopped for 7.0 s.");
        assertEquals(
                "Then gamma stopped without a recorded exit (crash, kill or reset).",
                timeline().events().getLast().details().getFirst());
    }

    @Test
    void shouldGiveReasonOfPeerUnderItsNameOfThatTime() {
        record(
                1,
                "peer-exit; at 17000; ring 1.8; node 3; text too old",
                WITHOUT_3,
                "former-name; at 20000; node 3; text omega",
                MERGED + "; before 1.c; joined 3");
        assertEvents(
                "10 omega exited (too old); alpha and beta kept quorum; service stopped for 7.0 s.",
                "40 gamma joined.");
    }

    @Test
    void shouldNotMeasureQuorumLossAcrossGap() {
        record(
                1,
                "votes; at 10000; ring 1.8; text it left" + LOST,
                "reload; at 12000; ring 1.8",
                "votes; at 90000; ring 1.8; text it came; quorum yes; was no; dropped 7; gap 1");
        assertEvents(
                "10 it left; alpha lost quorum; service stopped for at least 2.0 s.",
                "12 alpha reloaded the configuration.",
                "90 it came; alpha gained quorum.");
        assertTrue(timeline().notes().getFirst().startsWith("The journal is full on alpha: up to 7 "));
    }

    @Test
    void shouldTellPastAndOngoingStalls() {
        record(1, "stall; at 12000; ring 1.8; stopped 2000", "now; at 25000; ring 1.8; stopped 5000");
        record(2, "stall; at 12010; ring 1.8; stopped 2000; pause 1900");
        assertEvents(
                "10 beta paused for 1.9 s; members and quorum did not change; service stopped for 2.0 s.",
                "20 the token stopped reaching alpha; no new ring has decided on quorum yet; service stopped for 5.0 s so far.");
    }

    /** The stall ends before the links time out, and the member that lacks a message is a healthy one. */
    @Test
    void shouldExplainAStallByTheCableThatFailedBeforeIt() {
        final String stall = "stall; at 11500; ring 1.8; stopped 1200; lagging 3";
        final String down = "link; at 12500; ring 1.8; silent 2500; down-links ";
        final String up = "link; at 50000; ring 1.8; up-links ";
        record(1, stall, down + "0:2; used-links 1:2", up + "0:2; used-links 0:2");
        record(2, stall, down + "0:1 0:3; used-links 1:1 1:3", up + "0:1 0:3; used-links 0:1 0:3");
        record(3, stall, down + "0:2; used-links 1:2", up + "0:2; used-links 0:2");
        final String effect = "; members and quorum did not change; service stopped for 1.2 s.";
        assertEvents(
                "10 link 0 of beta was down; traffic used link 1.",
                "10 link 0 of beta was down" + effect,
                "50 link 0 of beta recovered.");

        journals.keySet().retainAll(List.of(1));
        assertEvents(
                "10 link 0 was down between alpha and beta; traffic used link 1.",
                "10 link 0 was down between alpha and beta" + effect,
                "50 link 0 recovered between alpha and beta.");
    }

    @Test
    void shouldNotBlameTheLinksOfAPausedNode() {
        final String stall = "stall; at 13000; ring 1.8; stopped 3000";
        record(
                1,
                "link; at 11900; ring 1.8; silent 1900; down-links 0:2; used-links 1:2",
                "link; at 12900; ring 1.8; silent 2800; down-links 1:2; used-links 0:2",
                stall,
                "link; at 13900; ring 1.8; up-links 0:2 1:2; used-links 0:2");
        record(2, stall + "; pause 2900");
        assertEvents("10 beta paused for 2.9 s; members and quorum did not change; service stopped for 3.0 s.");
    }

    /** A node that resumes answers only some of the pings that have queued up. */
    @Test
    void shouldNotTakeThePingsThatAPausedNodeMissedForALossyLink() {
        final String stall = "stall; at 13000; ring 1.8; stopped 3000";
        record(1, stall, "link; at 13900; ring 1.8; degraded-links 1:2", "link; at 40000; ring 1.8; up-links 1:2");
        record(2, stall + "; pause 2900");
        assertEvents("10 beta paused for 2.9 s; members and quorum did not change; service stopped for 3.0 s.");
    }

    @Test
    void shouldNameTheLinkThatCostARingItsToken() {
        final String formed =
                "formed; at 14000; ring 1.c; before 1.8; members 1 2 3; token 3000; stopped 4000; quorum yes; was yes; down-links ";
        record(1, formed + "0:2");
        record(2, formed + "0:1 0:3");
        record(3, formed + "0:2");
        assertEvents(
                "10 link 0 of beta was down, the token was lost and the same nodes formed a new ring; alpha, beta and gamma kept quorum; service stopped for 4.0 s.");
    }

    @Test
    void shouldCountFlapsAndNotTakeARepairForANewFault() {
        final String down = "; ring 1.8; silent 2000; down-links 0:2; used-links 1:2";
        record(
                1,
                "link; at 12000" + down,
                "link; at 13000; ring 1.8; degraded-links 0:2",
                "link; at 16000" + down,
                "link; at 30000; ring 1.8; degraded-links 0:2",
                "link; at 50000; ring 1.8; up-links 0:2");
        assertEvents(
                "10 link 0 was down 2 times between alpha and beta; traffic used link 1.",
                "50 link 0 recovered between alpha and beta.");
    }

    @Test
    void shouldIgnoreASilenceOfNegativeLength() {
        record(1, "link; at 12000; ring 1.8; down-links 0:2; silent -9000");
        assertEvents();
    }

    @Test
    void shouldNotBlameANodeThatNoOtherSawLackAMessage() {
        record(1, "stall; at 12000; ring 1.8; stopped 2000; lagging 1");
        assertEvents("10 the token was late; members and quorum did not change; service stopped for 2.0 s.");
    }

    @Test
    void shouldNameLinkThatBothEndsFoundDownInAStall() {
        final String deadSwitch = "stall; at 12000; ring 1.8; stopped 2000; down-links ";
        final String cable = "stall; at 22000; ring 1.8; stopped 2000; down-links ";
        record(1, deadSwitch + "0:2 0:3", cable + "1:3", "stall; at 32000; ring 1.8; stopped 2000; down-links 0:2");
        record(2, deadSwitch + "0:1 0:3", cable + "1:3");
        record(3, deadSwitch + "0:1 0:2", cable + "1:1 1:2");
        final String effect = "; members and quorum did not change; service stopped for 2.0 s.";
        assertEvents(
                "10 link 0 was down between alpha, beta and gamma" + effect,
                "20 link 1 of gamma was down" + effect,
                "30 the token was late" + effect);
    }

    @Test
    void shouldNameMemberThatReceivedNoMessages() {
        record(
                1,
                "stall; at 13000; ring 1.8; stopped 3000; lagging 2",
                MERGED + "; before 1.8; joined 2; missing 2; stopped 12000; lagging 2",
                "now; at 55000; ring 1.10; stopped 5000; lagging 3");
        assertEvents(
                "10 beta failed to receive messages; members and quorum did not change; service stopped for 3.0 s on beta.",
                "28 beta failed to receive messages; alpha and gamma kept quorum; service stopped for at most 12.0 s.",
                "40 beta joined.",
                "50 gamma failed to receive messages; no new ring has decided on quorum yet; service stopped for 5.0 s so far on gamma.");
    }

    @Test
    void shouldTellDeadSwitchAsOutageOfAll() {
        record(3, ALONE, MERGED + "; before 3.c; joined 1 2");
        record(1, ALONE + "; ring 1.c; members 1; missing 2 3", MERGED + "; before 1.c; joined 2 3");
        record(2, ALONE + "; ring 2.c; members 2; missing 1 3", MERGED + "; before 2.c; joined 1 3");
        assertEquals(
                "contact was lost between alpha, beta and gamma, which kept running; alpha, beta and gamma lost quorum; service stopped for 30.0 s on alpha, beta and gamma.",
                timeline().events().get(1).text());
    }

    @Test
    void shouldBoundPowerLossWithoutInventingItsDuration() {
        final String crash = "crash; at 10000; ring 1.8 | start; at 20000";
        record(3, crash, MERGED + "; joined 1 2 3");
        assertTrue(
                timeline().events().get(1).details().contains("No journal shows whether alpha and beta kept quorum."));
        for (final int node : List.of(1, 2)) {
            record(
                    node,
                    crash,
                    "formed; at 25000; ring 1.c; members 1 2; joined 1 2; quorum yes",
                    MERGED + "; before 1.c; joined 3");
        }
        assertEquals(
                "alpha, beta and gamma stopped without a recorded exit (crash, kill or reset) at an unknown time between "
                        + time(10) + " and " + time(20) + "; no member was left to keep quorum.",
                timeline().events().get(1).text());
        assertEquals(Instant.ofEpochSecond(20), timeline().events().get(1).at());
    }

    @Test
    void shouldMentionMissingVoteOfDevice() {
        record(3, ALONE + "; device no");
        assertTrue(
                timeline().events().getLast().text().contains("gamma lost quorum (no vote from the quorum device);"));
    }

    @Test
    void shouldNotBlameTokenForUnfinishedSynchronisation() {
        record(
                1,
                "formed; at 10000; ring 1.c; before 1.8; members 1 2 3 4; joined 4",
                "now; at 30000; ring 1.8; stopped 21000");
        assertEvents(
                "9 synchronisation did not finish on alpha; no new ring has decided on quorum yet; service stopped for 21.0 s so far.",
                "10 node 4 joined; the ring had not synchronised.");
    }

    @Test
    void shouldKeepOrderAfterClockAndRingIdsWereReset() {
        record(
                1,
                "exit; at 90000; ring 1.8; text a signal",
                "start; at 1000",
                "formed; at 2000; ring 1.8; members 1; joined 1; quorum no",
                "crash; at 5000; ring 1.8",
                "start; at 9000");
        assertEvents(
                "90 alpha exited (a signal); service stopped for at least 8.0 s on alpha.",
                "2 alpha started; the ring had no quorum.",
                "9 alpha stopped without a recorded exit (crash, kill or reset) at an unknown time between " + time(5)
                        + " and " + time(9) + ".");
    }

    @Test
    void shouldAcceptEntriesWithoutFields() {
        for (final Class<?> type : JournalEntry.class.getPermittedSubclasses()) {
            final String kind =
                    type.getSimpleName().replaceAll("\\B([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            record(1, kind, WITHOUT_3);
            assertEquals(type, journals.get(1).entries().get(1).getClass());
            assertTrue(timeline().events().toString().contains("contact was lost with gamma"), kind);
        }
    }

    @Test
    void shouldExplainMissingAndDamagedFiles(@TempDir final Path directory) throws IOException {
        assertTrue(MemberJournals.read(directory, /* isStopped= */ true)
                .problems()
                .getFirst()
                .startsWith("There is no journal in "));
        final Path file = Files.writeString(directory.resolve("journal_2"), "noise");
        assertEquals(
                List.of("Cannot read the journal " + file + ": it is truncated, damaged or has an unknown format."),
                MemberJournals.read(directory, /* isStopped= */ true).problems());
    }

    /** The paused node gets a token that waited for it, but the others have given up the ring by then. */
    @Test
    void shouldTellAPauseOnceIfItEndsInANewRing() {
        final String formed = "formed; at 15100; ring 1.c; before 1.8; members 1 2 3; token 5000" + KEPT;
        record(1, formed + "; stopped 5100");
        record(2, "stall; at 15000; ring 1.8; stopped 5000; pause 4500", formed + "; stopped 100; pause 4500");
        assertEvents(
                "10 beta paused for 4.5 s, the token was lost and the same nodes formed a new ring; alpha, beta and gamma kept quorum; service stopped for 5.1 s.");
    }
}
