package org.gatun.tools.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.status.HostIdentity;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.StatusText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHealthTest {
    private static final int NODES = 16;

    private final EngineState state = new EngineState(
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.of(new RingId(1, 9)),
            /* isQuorate= */ true,
            new TreeSet<>(),
            1,
            new HashMap<>(),
            List.of());

    ClusterHealthTest() {
        for (int id = 1; id <= NODES; id++) {
            state.members().add(id);
            state.settings().put("nodelist.node." + id + ".nodeid", CmapValue.ofU32(id));
            state.settings().put("nodelist.node." + id + ".name", CmapValue.ofString("n" + id));
            for (int link = 0; link < 2; link++) {
                set("knet.node" + id + ".link" + link + ".enabled", 1);
                set("knet.node" + id + ".link" + link + ".connected", id == 1 ? 0 : 1);
            }
        }
    }

    private void set(final String statistic, final int value) {
        state.statistics().put("stats." + statistic, CmapValue.ofU32(value));
    }

    private void assertProblems(final int exitStatus, final String... lines) {
        final ClusterHealth health = ClusterHealth.of(state);
        assertEquals(List.of(lines), StatusText.problems(health));
        assertEquals(exitStatus, health.severity().exitStatus());
    }

    @Test
    void shouldIgnoreLoopbackLinksAndPastDegradations() {
        set("engine.node2.link0.degraded_count", 1);
        assertProblems(0);
    }

    @Test
    void shouldReportAFailedSwitchAsOneProblem() {
        state.members().forEach(id -> set("knet.node" + id + ".link1.connected", 0));
        set("engine.node5.link0.degraded", 1);
        assertProblems(
                1,
                "WARNING: link 1 is DOWN between n1 (1) and n2 (2), n3 (3), n4 (4) and 12 more",
                "WARNING: link 0 is DEGRADED between n1 (1) and n5 (5). Repair it, or move other traffic off it");
    }

    /** Lets all members report two links to each other. The predicate gets a pair of nodes and a link number. */
    private void reportDown(final BiPredicate<List<Integer>, Integer> isDown) {
        for (final int from : state.members()) {
            final StringBuilder links = new StringBuilder();
            for (final int to : state.members()) {
                for (int link = 0; link < 2; link++) {
                    links.append(
                            to + ":" + link + (isDown.test(List.of(from, to), link) ? ":DOWN:-1:-1 " : ":UP:250:0 "));
                }
            }
            report(from, links.toString());
        }
    }

    private Set<Integer> suspects() {
        return new LinkProblems(state, new LinkMatrix(state)).suspects();
    }

    private String screen() {
        return String.join("\n", StatusText.of(ClusterHealth.of(state), state, List.of(), 80));
    }

    @Test
    void shouldTellADeadSwitchFromAnOutage() {
        reportDown((_, link) -> link == 0);
        assertProblems(
                1,
                "WARNING: link 0 is DOWN between all 16 members, but another link still connects them. Check its switch");
        assertEquals(Set.of(), suspects());
        assertTrue(screen().contains(" -" + " o".repeat(15)), this::screen);
        reportDown((pair, link) -> link == 0 || pair.containsAll(List.of(2, 3)));
        assertProblems(
                1,
                "WARNING: all links are DOWN between n2 (2) and n3 (3)",
                "WARNING: link 0 is DOWN between all 16 members. Check its switch");
        assertEquals(Set.of(2, 3), suspects());
        assertTrue(screen().contains(" o - X o "), this::screen);
    }

    @Test
    void shouldSuspectOnlyTheNodesWithDeadPorts() {
        reportDown((pair, link) -> link == 0 ? pair.contains(4) || pair.contains(5) : pair.contains(9));
        assertEquals(Set.of(4, 5, 9), suspects());
    }

    @Test
    void shouldNameTheLinksInUse() {
        assertEquals(Optional.empty(), state.linksInUse());
        state.members().forEach(id -> set("engine.node" + id + ".link" + (id == 3 ? 1 : 0) + ".in_use", 1));
        assertEquals(
                Optional.of("In use from this node: link 0 to n2 (2), n4 (4), n5 (5) and 11 more; link 1 to n3 (3)"),
                state.linksInUse());
    }

    private void report(final int nodeId, final String links) {
        state.statistics().put(MemberReport.LINKS.key(nodeId), CmapValue.ofString(links));
    }

    @Test
    void shouldReportFaultyLinksBetweenOtherNodesOnce() {
        report(2, "3:1:DOWN:-1:-1 4:0:DEGRADED:300:25");
        report(3, "2:1:DOWN:-1:-1");
        report(5, "6:0:DEGRADED:300:25");
        assertProblems(
                1,
                "WARNING: link 1 is DOWN between n2 (2) and n3 (3)",
                "WARNING: link 0 is DEGRADED between n2 (2) and n4 (4), n5 (5) and n6 (6). Repair it, or move other traffic off it");
        assertEquals(
                List.of(2, 3), ClusterHealth.of(state).problems().getFirst().nodes());
    }

    @Test
    void shouldBlameTheLinksOfAMissingNodeOnlyIfOthersReachIt() {
        state.members().remove(3);
        report(2, "3:0:DOWN:-1:-1");
        assertProblems(1, "WARNING: the ring is missing n3 (3)", "WARNING: link 0 is DOWN between n2 (2) and n3 (3)");
        set("knet.node3.link0.connected", 0);
        set("knet.node3.link1.connected", 0);
        assertProblems(1, "WARNING: the ring is missing n3 (3)");
    }

    @Test
    void shouldCountMembersWithoutAReportAsUnknownAndIgnoreInvalidEntries() {
        report(2, "2:0:DOWN:-1:-1 99:0:DOWN:-1:-1 3:8:DOWN:-1:-1 3:0:GONE:1:1 99999999999:0:DOWN:-1:-1");
        assertProblems(0);
        assertEquals(
                "OK: 16 of 16 nodes, quorate; links of 14 nodes UNKNOWN",
                StatusText.of(ClusterHealth.of(state), state, List.of(), 80).getFirst());
    }

    @Test
    void shouldBeCriticalWhenNoRingFormsAlthoughTheLastWasQuorate() {
        state.members().remove(2);
        set("knet.node2.link0.connected", 0);
        set("srp.continuous_gather", 4);
        assertProblems(
                2,
                "CRITICAL: the engine cannot form a ring. Check the firewall",
                "WARNING: the ring is missing n2 (2)");
    }

    @Test
    void shouldReportMissingVotesThatNoNodeExplains() {
        state.settings().put("quorum.expected_votes", CmapValue.ofU32(17));
        votes(17, NODES, 0);
        assertProblems(
                1,
                "WARNING: only 16 of 17 expected votes are present. Start the nodes that have the others, or correct "
                        + "quorum.expected_votes and run corosync-cfgtool -R");
    }

    private void votes(final int expected, final int total, final int device) {
        state.votes().put(1, new VoteQuorumInfo(1, 1, 1, expected, expected, total, expected / 2 + 1, 0, device, ""));
    }

    private List<String> ids() {
        return ClusterHealth.of(state).problems().stream()
                .map(ClusterHealth.Problem::id)
                .toList();
    }

    @Test
    void shouldNotMissANodeWithoutVotes() {
        state.settings().put("nodelist.node.2.quorum_votes", CmapValue.ofU32(0));
        state.members().remove(2);
        set("knet.node2.link0.connected", 0);
        set("knet.node2.link1.connected", 0);
        votes(15, 15, 0);
        assertProblems(0);
        state.members().remove(3);
        assertProblems(1, "WARNING: the ring is missing n3 (3)");
    }

    @Test
    void shouldReportForcedVotesOfAnyMember() {
        votes(18, 18, 0);
        state.votes().put(2, new VoteQuorumInfo(2, 1, 3, 18, 18, 18, 10, 0, 0, ""));
        assertProblems(
                1,
                "WARNING: the votes differ from the configuration: n2 (2) has 3 instead of 1. "
                        + "To restore them, run corosync-cfgtool -R");
        state.settings().put("nodelist.node.2.quorum_votes", CmapValue.ofU32(3));
        assertProblems(0);
    }

    @Test
    void shouldNameTheSenderAndTheReceiversOfLostMessages() {
        reportHealth(3, "stats.engine.missed_messages=2%3A14");
        reportHealth(4, "stats.engine.missed_messages=2%3A9+99%3A50");
        assertProblems(
                1,
                "WARNING: up to 14 % of the messages from n2 (2) to n3 (3), n4 (4) are lost and retransmitted. "
                        + "Check their ports, cables and MTU, and the network's load");
    }

    @Test
    void shouldNameTheLinkThatLosesLongPacketsInsteadOfItsRetransmissions() {
        reportHealth(3, "stats.engine.missed_messages=2%3A14");
        state.statistics().put(MemberReport.LINKS.key(2), CmapValue.ofString("3:0:DEGRADED:90:16:1500 3:1:UP:90:0"));
        assertProblems(
                1,
                "WARNING: link 0 is DEGRADED between n2 (2) and n3 (3): it loses packets of 1500 bytes from n2 (2) to "
                        + "n3 (3). Repair it, or move other traffic off it");
    }

    @Test
    void shouldReportUnsavedJournalOfAnotherMember() {
        reportHealth(2, "stats.engine.journal_failure=full");
        assertProblems(
                1, "WARNING: the journal cannot be saved on n2 (2): full. Check the state directory and its disk");
    }

    @Test
    void shouldReportLostArbiterOfAnotherMember() {
        final int flags = VoteQuorumMessages.INFO_FLAG_QDEVICE_REGISTERED
                | VoteQuorumMessages.INFO_FLAG_QDEVICE_ALIVE
                | VoteQuorumMessages.INFO_FLAG_QDEVICE_CAST_VOTE;
        state.votes().put(2, new VoteQuorumInfo(2, 1, 1, 17, 17, 17, 9, flags, 1, ""));
        reportHealth(2, "stats.engine.arbiter_connection=connected+judge");
        assertProblems(0);
        reportHealth(2, "stats.engine.arbiter_connection=disconnected+judge");
        assertEquals(List.of("arbiter-unreachable"), ids());
    }

    @Test
    void shouldReportForcedExpectedVotes() {
        votes(17, NODES, 0);
        assertProblems(
                1,
                "WARNING: the expected votes are forced to 17, but the configuration gives 16: quorum is lost sooner. "
                        + "To restore them, run corosync-cfgtool -R");
        state.members().remove(2);
        votes(15, 15, 0);
        assertProblems(
                1,
                "WARNING: the ring is missing n2 (2)",
                "WARNING: the expected votes are forced to 15, but the configuration gives 16: two partitions can both "
                        + "be quorate. To restore them, run corosync-cfgtool -R");
    }

    @ParameterizedTest
    @CsvSource({"last_man_standing, 15", "allow_downscale, 15", "expected_votes_tracking, 17"})
    void shouldAcceptExpectedVotesThatAnOptionHasChanged(final String option, final int expected) {
        state.settings().put("quorum." + option, CmapValue.ofU8(1));
        state.members().remove(2);
        votes(expected, 15, 0);
        assertEquals(List.of("node-missing"), ids());
    }

    @Test
    void shouldAcceptExpectedVotesThatTheDeviceHasRaised() {
        state.settings().put("quorum.device.model", CmapValue.ofString("net"));
        state.settings().put("quorum.device.votes", CmapValue.ofU32(1));
        votes(17, NODES, 1);
        assertEquals(List.of("qdevice-unregistered"), ids());
    }

    @Test
    void shouldNameTheKeyOfAnIncompleteAddressChange() {
        final String key = "stats.engine.pending_address_changes";
        state.statistics().put(key, CmapValue.ofString(""));
        assertProblems(0);
        state.statistics().put(key, CmapValue.ofString("link 0 to node 2 (10.0.0.1 -> 10.0.1.2)"));
        assertProblems(
                1,
                "WARNING: an address change is incomplete: link 0 to node 2 (10.0.0.1 -> 10.0.1.2). Keep the old"
                        + " addresses, and check the new ones and the file on these nodes");
    }

    @Test
    void shouldNameSendFailuresWhileALinkIsDownOrANodeIsMissing() {
        state.statistics().put("stats.engine.send_failures", CmapValue.ofString("10.0.1.2: cause"));
        final String warning = "WARNING: this host cannot send to 10.0.1.2: cause";
        assertProblems(0);
        set("knet.node2.link1.connected", 0);
        assertProblems(1, warning, "WARNING: link 1 is DOWN between n1 (1) and n2 (2)");
        set("knet.node2.link1.connected", 1);
        state.members().remove(2);
        assertProblems(1, "WARNING: the ring is missing n2 (2)", warning);
    }

    @Test
    void shouldNameRejectedPacketsOnlyIfTheyExplainAProblem() {
        state.statistics()
                .put(
                        RejectedSources.KEY,
                        CmapValue.ofString("2 WRONG_KEY 10.0.0.2, 3 UNLISTED_ADDRESS fd00::9, 99 WRONG_KEY 10.0.0.99"));
        assertProblems(0);
        state.members().remove(2);
        set("knet.node3.link1.connected", 0);
        assertProblems(
                1,
                "WARNING: the ring is missing n2 (2)",
                "WARNING: wrong key or format (authkey, crypto_cipher, crypto_hash or transport) in packets from n2 (2) at 10.0.0.2",
                "WARNING: rejected source address (not as in the nodelist) in packets from n3 (3) at fd00::9",
                "WARNING: link 1 is DOWN between n1 (1) and n3 (3)");
    }

    @Test
    void shouldWarnOfDangerousQuorumSettingsButNotOfNotes() {
        state.settings().put("quorum.provider", CmapValue.ofString("corosync_votequorum"));
        state.settings().put("quorum.votes", CmapValue.ofU32(2));
        assertProblems(0);
        state.settings().put("quorum.expected_votes", CmapValue.ofU32(3));
        assertProblems(
                1,
                "WARNING: quorum.expected_votes is 3, but 16 votes are configured: two partitions can both be quorate"
                        + " after a start or reload");
    }

    @Test
    void shouldFitSixteenNodesOnOneScreenAndAddOnlyTheLastChange() {
        state.settings().put("nodelist.node.2.name", CmapValue.ofString("%s\u001b[2J\n"));
        state.members().remove(2);
        final List<String> lines = StatusText.of(
                ClusterHealth.of(state),
                state,
                Collections.nCopies(
                        32,
                        new RecentChanges.Change(
                                "1.9", Instant.EPOCH, List.of(), /* isQuorate= */ true, "word ".repeat(40))),
                80);
        assertTrue(
                lines.get(lines.size() - 2).startsWith("Recent ")
                        && lines.getLast().endsWith(" word"),
                lines::toString);
        final List<String> screen = lines.subList(0, lines.size() - 2);
        assertTrue(
                screen.size() < 24 && screen.stream().allMatch(line -> line.matches("[ -~]{1,80}")), lines::toString);
    }

    @Test
    void shouldPrintChangesInFull() {
        state.settings().keySet().removeIf(key -> key.startsWith("nodelist."));
        state.members().retainAll(List.of(1));
        final String text = "word ".repeat(20) + "end.";
        final List<String> lines = StatusText.of(
                ClusterHealth.of(state),
                state,
                List.of(new RecentChanges.Change("1.9", Instant.EPOCH, List.of(), /* isQuorate= */ true, text)),
                80);
        assertTrue(lines.getLast().endsWith(text), lines::toString);
    }

    @Test
    void shouldGiveEachChangeItsQuorumState() {
        final String history = "start | formed; at 1000; ring 1.4; members 1; joined 1; quorum no"
                + " | formed; at 60000; ring 1.8; before 1.4; members 1 2; joined 2; quorum yes; was no"
                + " | votes; at 120000; ring 1.8; quorum no; was yes";
        state.statistics().put(MemberReport.JOURNAL.key(state.localNodeId()), CmapValue.ofString(history));
        assertEquals(
                List.of(false, true, false),
                RecentChanges.recorded(state).stream()
                        .map(RecentChanges.Change::isQuorate)
                        .toList());
    }

    @Test
    void shouldListOnlyChangesSinceTheEngineStarted() {
        final String history = "formed; ring 1.4; members 1; joined 1 | crash; ring 1.4 | start"
                + " | formed; ring 1.104; members 1; joined 1 | reload; ring 1.104"
                + " | formed; at 60000; ring 1.108; before 1.104; members 1 2; joined 2";
        state.statistics().put(MemberReport.JOURNAL.key(state.localNodeId()), CmapValue.ofString(history));
        assertEquals(
                List.of("1.104", "1.108"),
                RecentChanges.recorded(state).stream()
                        .map(RecentChanges.Change::ring)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"NOT_EXIST,true", "ACCESS,false"})
    void shouldPointToTheJournalIfTheEngineIsDown(final CsError error, final boolean hasHint) {
        final ClusterHealth health = ClusterHealth.ofFailure(new CsException("engine", error));
        final List<String> lines = StatusText.of(health, HostIdentity.read(""));
        assertEquals(hasHint, lines.getLast().contains("gatun why"));
    }

    @ParameterizedTest
    @CsvSource({"NOT_EXIST,2", "LIBRARY,2", "TIMEOUT,2", "ACCESS,3", "TRY_AGAIN,3", "NO_MEMORY,3"})
    void shouldBeCriticalOnlyIfTheEngineHasFailed(final CsError error, final int exitStatus) {
        assertEquals(
                exitStatus,
                ClusterHealth.ofFailure(new CsException("engine", error))
                        .severity()
                        .exitStatus());
    }

    @Test
    void shouldWarnOfARotationOfAnEighthOfTheTokenTimeout() {
        state.settings().put("runtime.config.totem.token", CmapValue.ofU32(4000));
        set("engine.median_rotation_us", 499_999);
        assertProblems(0);
        set("engine.median_rotation_us", 500_000);
        assertProblems(
                1,
                "WARNING: a token rotation takes 500 ms, at least an eighth of the token timeout of 4000 ms. "
                        + "Give the ring a faster or dedicated link, or raise totem.token");
    }

    private void reportHealth(final int nodeId, final String text) {
        state.statistics().put(MemberReport.HEALTH.key(nodeId), CmapValue.ofString(text));
    }

    @ParameterizedTest
    @CsvSource({
        "engine.delivery_lag_ms,14999,0",
        "engine.delivery_lag_ms,15000,1",
        "engine.delivery_lag_ms,30000,2",
        "srp.time_since_token_last_received,15000,1"
    })
    void shouldNeedProgressWithinHalfTheTokenTimeout(final String statistic, final int lagMs, final int exitStatus) {
        state.settings().put("runtime.config.totem.token", CmapValue.ofU32(30_000));
        set(statistic, lagMs);
        assertEquals(exitStatus, ClusterHealth.of(state).severity().exitStatus());
    }

    @Test
    void shouldReportWhatOnlyOtherMembersCanSee() {
        state.settings().put("runtime.config.totem.token", CmapValue.ofU32(3000));
        reportHealth(2, "stats.engine.delivery_lag_ms=1700 stats.engine.delivery_obstacle=RETRANSMISSION+7");
        reportHealth(3, "stats.engine.crypto_change_pending=1 invalid=%z = stats.engine.delivery_lag_ms=x");
        assertProblems(
                1,
                "WARNING: delivery is stalled or 1.7 s behind: n7 (7) does not receive a message. "
                        + "Check its MTU, its firewall and packet loss",
                "WARNING: on n3 (3), " + ClusterHealth.KEY_ROTATION_PENDING);
    }

    @Test
    void shouldReportTheProgressOfARecovery() {
        state.settings().put("runtime.config.totem.token", CmapValue.ofU32(3000));
        reportHealth(2, "stats.engine.delivery_lag_ms=1000 stats.engine.delivery_obstacle=RECOVERY+0+700+9000");
        assertProblems(
                1,
                "WARNING: delivery is stalled or 1.0 s behind: the new ring is in recovery, and retransmits messages"
                        + " that some members lack: 700 done, at most 9000 to go");
    }

    @Test
    void shouldNeedAReportOfEveryGatunMember() {
        state.statistics().put(ConfigSummary.key(2), CmapValue.ofString(""));
        assertProblems(1, "WARNING: no reply from n2 (2): down, paused, overloaded or cut off from this node");
        reportHealth(2, "stats.engine.delivery_lag_ms=3");
        assertProblems(0);
    }

    @Test
    void shouldWarnOfAnIncompleteKeyRotation() {
        set("engine.crypto_change_pending", 1);
        assertProblems(1, "WARNING: " + ClusterHealth.KEY_ROTATION_PENDING);
    }

    /** In a class that creates problems, every literal of hyphenated words is an id. */
    @Test
    void shouldDocumentExactlyTheIdsOfAllProblems() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            final Stream<String> sources =
                    files.map(TextFiles::readOrEmpty).filter(text -> text.contains("new Problem("));
            final Stream<String> column = Files.readAllLines(Path.of("../docs/OPERATE.md")).stream()
                    .dropWhile(line -> !line.startsWith("| exit status | `id` |"))
                    .takeWhile(line -> line.startsWith("|"))
                    .map(line -> line.split("\\|", -1)[2]);
            final Set<String> ids = quotedIds(sources);
            assertTrue(ids.contains("engine-down"), ids::toString);
            assertEquals(ids, quotedIds(column));
        }
    }

    private static Set<String> quotedIds(final Stream<String> texts) {
        final Pattern id = Pattern.compile("[\"`]([a-z]+(-[a-z]*)+)[\"`]");
        return new TreeSet<>(texts.flatMap(text -> id.matcher(text).results())
                .map(found -> found.group(1))
                .toList());
    }

    @Test
    void shouldNameTheAddressesAndTheInterfaceOfADeadLink() {
        state.settings().put("runtime.members.1.ip", CmapValue.ofString("r(0) ip(10.0.0.1) r(1) ip(127.0.0.1) "));
        state.settings().put("nodelist.node.2.ring1_addr", CmapValue.ofString("10.0.1.2"));
        set("knet.node2.link1.connected", 0);
        assertProblems(
                1,
                "WARNING: link 1 is DOWN between n1 (1) and n2 (2). Addresses: n1 (1) has 127.0.0.1 on lo, n2 (2) has 10.0.1.2");
        assertEquals(List.of("Link 1 to node 2 is down, from 127.0.0.1 on lo to 10.0.1.2."), state.linkFindings(2));
    }

    @Test
    void shouldWarnOfAMemberThatHasDroppedAClient() {
        state.statistics()
                .put(MemberReport.HEALTH.key(2), CmapValue.ofString(HealthReport.SLOW_CLIENT + "=pmxcfs+with+pid+7"));
        assertEquals(List.of("client-dropped"), ids());
        assertTrue(screen().startsWith("WARNING: n2 (2) has just dropped the client pmxcfs with pid 7,"), this::screen);
    }

    @Test
    void shouldTakeTheCauseOfAChangeFromTheJournalsOfAllMembers() {
        final String start =
                "formed; at 1000; ring 1.8; members 1 2; joined 1 2; quorum yes | stall; at 12000; ring 1.8; stopped 2000";
        state.statistics().put(MemberReport.JOURNAL.key(1), CmapValue.ofString(start));
        state.statistics().put(MemberReport.JOURNAL.key(2), CmapValue.ofString(start + "; pause 1900"));
        final String text = RecentChanges.recorded(state).getLast().text();
        assertTrue(text.startsWith("n2 paused for 1.9 s;"), text);
    }
}
