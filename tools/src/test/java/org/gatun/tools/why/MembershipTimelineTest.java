package org.gatun.tools.why;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.gatun.engine.service.journal.RingChange;
import org.junit.jupiter.api.Test;

final class MembershipTimelineTest {
    private static final String FORMED = "ring 1.8; before 0.0; took 100; members 1 2 3; joined 1 2 3";

    private final Map<Integer, List<RingChange>> records = new TreeMap<>();

    /** Sets a node's history from lines in the engine's format. */
    private void record(final int node, final String... changes) {
        records.put(
                node,
                Arrays.stream(changes)
                        .map(change -> RingChange.parse(change).orElseThrow())
                        .toList());
    }

    private void assertTimeline(final String... texts) {
        assertEquals(
                List.of(texts),
                MembershipTimeline.of(records).stream()
                        .map(entry -> entry.ring() + ": " + entry.text())
                        .toList());
    }

    private Set<Integer> lastInvolvedNodes() {
        return MembershipTimeline.of(records).getLast().involvedNodes();
    }

    @Test
    void shouldReportExitNoticeOfKilledEngine() {
        record(
                1,
                FORMED,
                "ring 1.c; before 1.8; took 130; members 1 2; exited 3",
                "ring 1.10; before 1.c; took 30; members 1 2 3; joined 3");
        record(
                2,
                FORMED,
                "ring 1.c; before 1.8; took 90; members 1 2; missing 3",
                "ring 1.10; before 1.c; took 20; members 1 2 3; joined 3");
        record(3, "ring 1.10; before 0.0; took 10; members 1 2 3; joined 1 2 3");
        assertTimeline(
                "1.8: nodes 1 2 started and formed a ring with node 3. Members now 1 2 3.",
                "1.c: node 3 was lost. Node 1 received the exit notice of node 3. Members now 1 2, after 130 ms.",
                "1.10: node 3 started. Members now 1 2 3, after 30 ms.");
        assertEquals(Set.of(3), lastInvolvedNodes());
    }

    @Test
    void shouldReportPauseRecordedByPausedNode() {
        record(
                1,
                "ring 1.c; before 1.8; took 1200; members 1 2; missing 3; token 1000",
                "ring 1.10; before 1.c; took 30; members 1 2 3; joined 3");
        record(
                2,
                "ring 1.c; before 1.8; took 1200; members 1 2; missing 3; token 1000",
                "ring 1.10; before 1.c; took 30; members 1 2 3; joined 3");
        record(3, "ring 1.10; before 1.8; took 60; members 1 2 3; joined 1 2; missing 1 2; token 1000; pause 5000");
        assertTimeline(
                "1.c: node 3 was lost. Node 3 paused for 5.0 s. Nodes 1 2 received no token for 1.0 s, and then no consensus from node 3."
                        + " Members now 1 2, after 2.2 s.",
                "1.10: node 3 rejoined. Members now 1 2 3, after 30 ms.");
    }

    /** The node that first missed the token runs C corosync, which keeps no history. */
    @Test
    void shouldReportMissingNodeWhenAnotherNodeStartedGather() {
        record(1, "ring 1.c; before 1.8; took 1200; members 1 3; missing 2");
        assertTimeline("1.c: node 2 was lost. Node 1 received no consensus from node 2. Members now 1 3, after 1.2 s.");
    }

    @Test
    void shouldReportDeadLinks() {
        record(1, "ring 1.c; before 1.8; took 1200; members 1 2; missing 3; token 1000; missing-links 1-3");
        record(2, "ring 1.c; before 1.8; took 1200; members 1 2; missing 3; token 1000; missing-links 1-3");
        assertTimeline("1.c: node 3 was lost. Nodes 1 2 received no token for 1.0 s, and then no consensus from node 3."
                + " Nodes 1 2 found dead or lossy links between running nodes: 1-3. Members now 1 2, after 2.2 s.");
    }

    /** Both partitions use the same ring sequence number, and one's clock is an hour behind. */
    @Test
    void shouldReportBothSidesOfPartition() {
        record(
                1,
                "ring 1.c; before 1.8; at 7200000; took 1200; members 1 2; missing 3; token 1000",
                "ring 1.10; before 1.c; at 7300000; members 1 2 3; joined 3");
        record(
                3,
                "ring 3.c; before 1.8; at 3600000; took 1200; members 3; missing 1 2; token 1000",
                "ring 1.10; before 3.c; at 3700000; members 1 2 3; joined 1 2");
        assertTimeline(
                "1.c: nodes 1 2 formed a ring without node 3. Node 1 received no token for 1.0 s, and then no consensus from node 3. Members now 1 2, after 2.2 s.",
                "3.c: node 3 formed a ring without nodes 1 2. Node 3 received no token for 1.0 s, and then no consensus from nodes 1 2. Members now 3, after 2.2 s.",
                "1.10: node 3 rejoined. Members now 1 2 3, after 0 ms.");
    }

    @Test
    void shouldReportGracefulLeavesAndJoins() {
        record(
                1,
                "ring 1.c; before 1.8; took 20; members 1 2; announced 3",
                "ring 1.10; before 1.c; took 20; members 1 2; joined 2; missing 2",
                "ring 1.14; before 1.10; took 300; members 1 2; token 1000",
                "ring 1.18; before 1.14; members 1 2 4; joined 4");
        assertTimeline(
                "1.c: node 3 left cleanly. Members now 1 2, after 20 ms.",
                "1.10: node 2 rejoined from another ring. Members now 1 2, after 20 ms.",
                "1.14: the same nodes formed a new ring. Node 1 received no token for 1.0 s. Members now 1 2, after 1.3 s.",
                "1.18: node 4 joined. Members now 1 2 4, after 0 ms.");
    }

    @Test
    void shouldOmitBriefSingleNodeRingAtStartup() {
        record(
                1,
                "ring 1.5; before 0.0; at 1000; members 1; joined 1",
                "ring 1.9; before 1.5; at 2000; members 1 2; joined 2");
        record(
                2,
                "ring 2.5; before 0.0; at 900000; members 2; joined 2",
                "ring 1.9; before 2.5; at 990000; members 1 2; joined 1");
        assertTimeline("2.5: node 2 started. Members now 2.", "1.9: node 1 started. Members now 1 2, after 0 ms.");
    }

    /** Node 2 was reset while it gathered, and its clock is behind afterwards. Node 3 is not back. */
    @Test
    void shouldExplainResetOfAllNodes() {
        final String lost = "; token 1000; down-links link 0 to nodes ";
        record(
                1,
                FORMED,
                "ring 1.c; before 1.8; took 1200; members 1; missing 2 3" + lost + "2 3",
                "ring 0.0; before 1.c",
                "ring 1.109; at 90000; members 1; joined 1",
                "ring 1.211; before 1.109; at 91000; members 1 2; joined 2");
        record(
                2,
                FORMED,
                "ring 0.0; before 1.8; at 50700; took 700; pause 600" + lost + "1 3",
                "ring 2.20d; at 10; members 2; joined 2",
                "ring 1.211; before 2.20d; at 20; members 1 2; joined 1");
        assertTimeline(
                "1.8: nodes 1 2 started and formed a ring with node 3. Members now 1 2 3.",
                "1.8: node 2 paused for 600 ms, received no token for 1.0 s, found link 0 to nodes 1 3 down, and later"
                        + " stopped without leaving (crash, kill or reset).",
                "1.c: nodes 2 3 were lost. Node 1 received no token for 1.0 s, and then no consensus from nodes 2 3."
                        + " Node 1 found link 0 to nodes 2 3 down. Members now 1, after 2.2 s.",
                "1.c: node 1 later stopped without leaving (crash, kill or reset).",
                "1.211: nodes 1 2 started. Members now 1 2.");
        assertEquals(50_000, MembershipTimeline.of(records).get(1).at().toEpochMilli());
    }

    @Test
    void shouldReportCrashInRingThatNoHistoryStillHas() {
        record(2, "ring 0.0; before 1.8");
        assertTimeline("1.8: node 2 later stopped without leaving (crash, kill or reset).");
        assertEquals(Set.of(2), lastInvolvedNodes());
    }

    @Test
    void shouldKeepOrderAfterAllRingIdFilesWereDeleted() {
        for (final int node : List.of(1, 2)) {
            record(
                    node,
                    "ring 1.8; members 1 2 3; joined 1 2 3",
                    "ring 1.c; before 1.8; members 1 2; announced 3",
                    "ring 1.8; members 1 2; joined 1 2");
        }
        assertTimeline(
                "1.8: nodes 1 2 started and formed a ring with node 3. Members now 1 2 3.",
                "1.c: node 3 left cleanly. Members now 1 2, after 0 ms.",
                "1.8: nodes 1 2 started. Members now 1 2.");
    }

    @Test
    void shouldIgnoreMalformedRecordsAndUnknownFields() {
        assertEquals(
                Collections.nCopies(4, true),
                List.of("", "ring", "ring 1.x; members 1", "ring 1.8; members one").stream()
                        .map(text -> RingChange.parse(text).isEmpty())
                        .toList());
        final String text =
                "ring 1.c; before 1.8; at 5; took 6; members 1 4294967295; joined 4294967295; exited 3; missing 4 5; token 1000; pause 7; failed-to-receive; missing-links 1-3 2-4; down-links link 0 to node 3";
        assertEquals(text, RingChange.parse(text + "; later more").orElseThrow().toString());
    }
}
