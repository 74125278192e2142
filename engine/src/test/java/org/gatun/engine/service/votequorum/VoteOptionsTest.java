package org.gatun.engine.service.votequorum;

import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.on;
import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.text;
import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.u32;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests each {@code quorum} option as rings form, partition and merge. Expected views list: quorate, expected votes,
 * highest expected, total votes, quorum.
 */
final class VoteOptionsTest {
    private static final Map<String, ConfigValue> NONE = Map.of();

    private static int[] first(final int count) {
        return IntStream.rangeClosed(1, count).toArray();
    }

    private static int[] ids(final String idList) {
        return Arrays.stream(idList.split(" ")).mapToInt(Integer::parseInt).toArray();
    }

    private static InMemoryQuorumCluster startCluster(final int size, final Map<String, ConfigValue> options) {
        return InMemoryQuorumCluster.of(size, options).start(first(size)).ring(first(size));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, yes 1 1 1 1",
        "2, 1, no 2 2 1 2",
        "2, 2, yes 2 2 2 2",
        "3, 1, no 3 3 1 2",
        "3, 2, yes 3 3 2 2",
        "3, 3, yes 3 3 3 2",
        "4, 2, no 4 4 2 3",
        "4, 3, yes 4 4 3 3",
        "5, 2, no 5 5 2 3",
        "5, 3, yes 5 5 3 3",
        "5, 5, yes 5 5 5 3"
    })
    void shouldNeedTheMajorityWhenNoOptionIsSet(final int size, final int present, final String view) {
        final InMemoryQuorumCluster partitioned = startCluster(size, NONE).ring(first(present));
        partitioned.expect(view, first(present));
        final InMemoryQuorumCluster freshlyStarted =
                InMemoryQuorumCluster.of(size, NONE).start(first(present)).ring(first(present));
        freshlyStarted.expect(view, first(present));
    }

    /** Node 2 is still quorate by {@code two_node} when it learns of the new expected votes from node 1. */
    @Test
    void shouldWaitForAllAfterAReloadThatTheNodesApplyOneAfterAnother() {
        final InMemoryQuorumCluster cluster = startCluster(2, Map.of("two_node", on(), "wait_for_all", on()));
        for (final int id : first(2)) {
            final ConfigMap config = cluster.node(id).config();
            config.put("config.totemconfig_reload_in_progress", on());
            config.put("quorum.two_node", ConfigValue.ofU8(0));
            for (int position = 2; position < 5; position++) {
                config.put("nodelist.node." + position + ".nodeid", ConfigValue.ofU32(position + 1));
            }
            config.put("config.totemconfig_reload_in_progress", ConfigValue.ofU8(0));
            cluster.wire().run();
        }
        cluster.expect("no 5 5 2 3", 1, 2);
        for (final int id : first(2)) {
            assertEquals(1, cluster.node(id).config().getU8("runtime.votequorum.wait_for_all_status", 0), "node " + id);
        }
    }

    private static Arguments ring(final String name, final int nodes, final Supplier<InMemoryQuorumCluster> start) {
        return Arguments.of(nodes, Named.of(name, start));
    }

    static Stream<Arguments> quorateRings() {
        return Stream.of(
                ring("majority", 4, () -> startCluster(4, NONE)),
                ring("two_node", 2, () -> startCluster(2, Map.of("two_node", on()))),
                ring("lowest id", 4, () -> startCluster(4, Map.of("auto_tie_breaker", on()))),
                ring(
                        "lowest id, three of four",
                        3,
                        () -> startCluster(4, Map.of("auto_tie_breaker", on())).ring(1, 2, 3)),
                ring(
                        "listed ids",
                        4,
                        () -> startCluster(4, Map.of("auto_tie_breaker", on(), "auto_tie_breaker_node", text("3 1")))),
                ring("lowered expected votes", 3, () -> {
                    final InMemoryQuorumCluster cluster = startCluster(5, NONE).ring(1, 2, 3);
                    cluster.setExpected(1, 3);
                    return cluster;
                }),
                ring("votes set at run time", 3, () -> {
                    final InMemoryQuorumCluster cluster = startCluster(3, NONE);
                    cluster.setVotes(3, 3, 5);
                    return cluster;
                }));
    }

    @ParameterizedTest
    @MethodSource("quorateRings")
    void shouldPredictForTheRingWhichPartitionsStayQuorate(
            final int nodes, final Supplier<InMemoryQuorumCluster> start) {
        for (int subset = 1; subset < 1 << nodes; subset += 2) {
            final int bits = subset;
            final int[] partition = IntStream.rangeClosed(1, nodes)
                    .filter(id -> (bits >> id - 1 & 1) != 0)
                    .toArray();
            final InMemoryQuorumCluster cluster = start.get();
            final QuorumRule.Outcome predicted =
                    cluster.node(1).ring().quorumRule().apply(partition);
            final boolean quorate = cluster.ring(partition).isQuorate(1);
            assertEquals(
                    quorate ? QuorumRule.Outcome.UNCHANGED : QuorumRule.Outcome.LOST,
                    predicted,
                    Arrays.toString(partition));
            assertEquals(!quorate, cluster.node(1).ring().quorumRule() == QuorumRule.INQUORATE);
        }
    }

    @Test
    void shouldPredictWithTheVotesOfFormerMembersUntilTheExpectedVotesAreLowered() {
        final InMemoryQuorumCluster cluster = InMemoryQuorumCluster.weighted(NONE, 1, 1, 1, 1, 1)
                .start(1, 2, 3, 4, 5)
                .ring(1, 2, 3, 4, 5)
                .ring(1, 2, 3);
        assertEquals(
                QuorumRule.Outcome.UNCHANGED,
                cluster.node(1).ring().quorumRule().apply(new int[] {1, 4, 5}));
        assertEquals(CsError.OK, cluster.setExpected(1, 3));
        assertEquals(
                QuorumRule.Outcome.LOST, cluster.node(1).ring().quorumRule().apply(new int[] {1, 4, 5}));
    }

    @ParameterizedTest
    @CsvSource({"1, yes 5 5 3 3", "2 3, no 5 5 2 3", "1 2, yes 5 5 4 3"})
    void shouldCountWeightedVotes(final String members, final String view) {
        InMemoryQuorumCluster.weighted(NONE, 3, 1, 1)
                .start(1, 2, 3)
                .ring(1, 2, 3)
                .ring(ids(members))
                .expect(view, ids(members));
    }

    @Test
    void shouldPreferConfiguredExpectedVotes() {
        startCluster(3, Map.of("expected_votes", u32(5)))
                .expect("yes 5 5 3 3", 1, 2, 3)
                .ring(1, 2)
                .expect("no 5 5 2 3", 1, 2);
    }

    @Test
    void shouldRaiseExpectedVotesWhenMoreArePresent() {
        startCluster(3, Map.of("expected_votes", u32(2))).expect("yes 3 3 3 2", 1, 2, 3);
    }

    @Test
    void shouldWaitForBothThenSurviveAloneWhenTwoNode() {
        final InMemoryQuorumCluster ring = InMemoryQuorumCluster.of(2, Map.of("two_node", on()))
                .start(1, 2)
                .ring(1);
        ring.expect("no 2 2 1 1", 1);
        ring.ring(1, 2).expect("yes 2 2 2 1", 1, 2);
        ring.ring(1).ring(2).expect("yes 2 2 1 1", 1, 2);
        ring.start(2).ring(2).expect("no 2 2 1 1", 2);
        ring.ring(1, 2).expect("yes 2 2 2 1", 1, 2);
    }

    @Test
    void shouldNotWaitInTwoNodeModeWhenWaitForAllIsOff() {
        InMemoryQuorumCluster.of(2, Map.of("two_node", on(), "wait_for_all", ConfigValue.ofU8(0)))
                .start(1)
                .ring(1)
                .expect("yes 2 2 1 1", 1);
    }

    @Test
    void shouldWaitForAllOnlyAtStartup() {
        final InMemoryQuorumCluster ring = InMemoryQuorumCluster.of(3, Map.of("wait_for_all", on()))
                .start(1, 2, 3)
                .ring(1, 2);
        ring.expect("no 3 3 2 2", 1, 2);
        ring.ring(1, 2, 3).expect("yes 3 3 3 2", 1, 2, 3).ring(2, 3).expect("yes 3 3 2 2", 2, 3);
        ring.start(1).ring(1).expect("no 3 3 1 2", 1);
        ring.ring(1, 2, 3).ring(1, 2).expect("yes 3 3 2 2", 1, 2);
    }

    @Test
    void shouldWaitForAllAgainAfterLosingQuorum() {
        final InMemoryQuorumCluster ring =
                startCluster(3, Map.of("wait_for_all", on())).ring(1).start(2).ring(1, 2);
        ring.expect("no 3 3 2 2", 1, 2);
        ring.start(3).ring(1, 2, 3).expect("yes 3 3 3 2", 1, 2, 3);
    }

    @Test
    void shouldGiveTheRingAQuorumRuleOnAMemberThatWaitsWhileOthersAreQuorate() {
        int disagreements = 0;
        for (int newcomer = 1; newcomer <= 3; newcomer++) {
            final InMemoryQuorumCluster cluster = replaceANeededNodeWith(newcomer);
            int quorate = 0;
            for (int id = 1; id <= 3; id++) {
                assertEquals(3, cluster.node(id).ring().quorumRule().quorumVotes());
                quorate += cluster.isQuorate(id) ? 1 : 0;
            }
            disagreements += quorate > 0 && quorate < 3 ? 1 : 0;
        }
        assertNotEquals(0, disagreements);
    }

    /** Otherwise removed nodes would remember their ring as quorate, beside that of the remaining nodes. */
    @Test
    void shouldGiveTheRingNoQuorumRuleOnWaitingMembersThatAReloadHasRemoved() {
        for (int newcomer = 1; newcomer <= 3; newcomer++) {
            final InMemoryQuorumCluster cluster = replaceANeededNodeWith(newcomer);
            for (int id = 1; id <= 3; id++) {
                final TestNode node = cluster.node(id);
                node.removeInFavourOf(4, 5);
                node.config().put("config.totemconfig_reload_in_progress", on());
                node.config().put("config.totemconfig_reload_in_progress", ConfigValue.ofU8(0));
            }
            cluster.wire().run();
            for (int id = 1; id <= 3; id++) {
                assertEquals(QuorumRule.INQUORATE, cluster.node(id).ring().quorumRule());
            }
        }
    }

    /**
     * Returns a cluster of five with {@code wait_for_all}, in which node 5 has left a ring of three just as the newcomer has
     * joined it. With {@code last_man_standing} the votes are counted one by one, in the order of the node ids, and the
     * survivors are too few until those of the newcomer.
     */
    private static InMemoryQuorumCluster replaceANeededNodeWith(final int newcomer) {
        final int first = newcomer == 1 ? 2 : 1;
        final int second = newcomer == 3 ? 2 : 3;
        return startCluster(5, Map.of("wait_for_all", on(), "last_man_standing", on()))
                .ring(first, second, 5)
                .start(newcomer)
                .ring(newcomer)
                .ring(1, 2, 3);
    }

    /** Otherwise the survivor of a reset would conclude that a quorum has evicted it. */
    @Test
    void shouldGiveTheRingNoQuorumRuleIfAllMembersHaveJoinedWaitingOrAreTooFew() {
        final InMemoryQuorumCluster cluster =
                startCluster(5, Map.of("wait_for_all", on())).ring(1, 2);
        assertEquals(QuorumRule.INQUORATE, cluster.node(1).ring().quorumRule());
        cluster.start(3).ring(3).ring(1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            assertEquals(QuorumRule.INQUORATE, cluster.node(id).ring().quorumRule());
        }
    }

    /** Node 3 has the lowest id of the last quorate ring, but the other three nodes are a majority. */
    @Test
    void shouldKeepWaitingWhenAMemberBringsItsTieBreakerToAMinority() {
        startCluster(5, Map.of("wait_for_all", on(), "auto_tie_breaker", on()))
                .ring(3, 4, 5)
                .ring(1, 2)
                .ring(2, 3)
                .expect("no 5 5 2 3", 2, 3);
    }

    /** The mirror image of the previous history. With C corosync 3.1.7, node 3 keeps its quorum beside a possible majority. */
    @Test
    void shouldGiveAMinorityNoQuorumForTheHighestId() {
        final Map<String, ConfigValue> options =
                Map.of("wait_for_all", on(), "auto_tie_breaker", on(), "auto_tie_breaker_node", text("highest"));
        startCluster(5, options).ring(1, 2, 3).ring(4, 5).ring(3, 4).expect("no 5 5 2 3", 3);
    }

    @Test
    void shouldStopWaitingOnAllNodesWhenCancelled() {
        final InMemoryQuorumCluster ring = InMemoryQuorumCluster.of(3, Map.of("wait_for_all", on()))
                .start(1, 2)
                .ring(1, 2)
                .expect("no 3 3 2 2", 1, 2);
        assertEquals(CsError.OK, ring.node(2).config().set("quorum.cancel_wait_for_all", on()));
        ring.wire().run();
        ring.expect("yes 3 3 2 2", 1, 2);
        assertEquals(0, ring.node(2).config().getU8("quorum.cancel_wait_for_all", 9));
        assertEquals(0, ring.node(1).config().getU8("runtime.votequorum.wait_for_all_status", 9));
    }

    @Test
    void shouldShrinkToTheSurvivorsAfterTheWindowWhenLastManStanding() {
        final InMemoryQuorumCluster ring =
                startCluster(5, Map.of("last_man_standing", on(), "last_man_standing_window", u32(2000)));
        ring.ring(1, 2, 3).expect("yes 5 5 3 3", 1, 2, 3);
        ring.advance(1999).expect("yes 5 5 3 3", 1, 2, 3).advance(1).expect("yes 3 3 3 2", 1, 2, 3);
        ring.ring(2, 3).expect("yes 3 3 2 2", 2, 3).advance(2000).expect("yes 2 2 2 2", 2, 3);
        ring.ring(3).expect("no 2 2 1 2", 3).advance(2000).expect("no 2 2 1 2", 3);
        ring.start(1, 2, 4, 5).ring(1, 2, 3, 4, 5).expect("yes 5 5 5 3", 1, 2, 3, 4, 5);
    }

    @Test
    void shouldNotShrinkTheMinorityWhenLastManStanding() {
        startCluster(5, Map.of("last_man_standing", on(), "last_man_standing_window", u32(2000)))
                .ring(4, 5)
                .advance(5000)
                .expect("no 5 5 2 3", 4, 5);
    }

    @Test
    void shouldShrinkToOneNodeWithLastManStandingAndTieBreaker() {
        final InMemoryQuorumCluster ring = startCluster(
                4,
                Map.of(
                        "last_man_standing",
                        on(),
                        "last_man_standing_window",
                        u32(2000),
                        "auto_tie_breaker",
                        on(),
                        "wait_for_all",
                        on()));
        ring.ring(1, 2).ring(3, 4).expect("yes 4 4 2 3", 1, 2).expect("no 4 4 2 3", 3, 4);
        ring.advance(2000).expect("yes 2 2 2 2", 1, 2).expect("no 4 4 2 3", 3, 4);
        ring.ring(1).expect("yes 2 2 1 2", 1).advance(2000).expect("yes 1 1 1 1", 1);
    }

    @Test
    void shouldTurnLastManStandingOffWhenANodeHasMoreVotes() {
        final InMemoryQuorumCluster ring = InMemoryQuorumCluster.weighted(Map.of("last_man_standing", on()), 2, 1, 1)
                .start(1, 2, 3)
                .ring(1, 2, 3);
        assertEquals(0, ring.flags(2) & VoteQuorumMessages.INFO_FLAG_LAST_MAN_STANDING);
        ring.ring(1, 2).advance(60_000).expect("yes 4 4 3 3", 1, 2);
    }

    @ParameterizedTest
    @CsvSource({
        "lowest, 1 4, yes, no", "lowest, 2 3, no, yes",
        "highest, 1 2, no, yes", "highest, 1 4, yes, no",
        "3, 1 2, no, yes", "3, 3 4, yes, no",
        "2 3, 3 4, no, yes", "2 3, 1 2, yes, no",
        "9 4 1, 1 2, no, yes"
    })
    void shouldGiveTheTieToTheNamedHalfWhenAutoTieBreaker(
            final String node, final String half, final String quorate, final String otherQuorate) {
        final int[] others = Arrays.stream(first(4))
                .filter(id -> !NodeIds.contains(ids(half), id))
                .toArray();
        startCluster(4, Map.of("auto_tie_breaker", on(), "auto_tie_breaker_node", text(node)))
                .ring(ids(half))
                .ring(others)
                .expect(quorate + " 4 4 2 3", ids(half))
                .expect(otherQuorate + " 4 4 2 3", others);
    }

    /** C corosync takes id 2^31 for the lowest. If a Gatun node did not, both halves of a mixed ring would be quorate. */
    @ParameterizedTest
    @CsvSource({"lowest, -2147483648, 2147483647", "highest, 2147483647, -2147483648"})
    void shouldCompareIdsAsSignedNumbersToBreakTie(final String node, final int winner, final int loser) {
        InMemoryQuorumCluster.of(2, Map.of("auto_tie_breaker", on(), "auto_tie_breaker_node", text(node)))
                .numberedFrom(Integer.MAX_VALUE)
                .start(winner, loser)
                .ring(Integer.MAX_VALUE, Integer.MIN_VALUE)
                .ring(winner)
                .ring(loser)
                .expect("yes 2 2 1 2", winner)
                .expect("no 2 2 1 2", loser);
    }

    @Test
    void shouldUseNextTieBreakerNodeWhenFirstHasAlreadyLeft() {
        startCluster(4, Map.of("auto_tie_breaker", on(), "auto_tie_breaker_node", text("1 3")))
                .ring(2, 3, 4)
                .ring(3, 4)
                .ring(2)
                .expect("yes 4 4 2 3", 3, 4)
                .expect("no 4 4 1 3", 2);
    }

    @Test
    void shouldNotBreakTieWhenNodesWereNeverQuorate() {
        InMemoryQuorumCluster.of(4, Map.of("auto_tie_breaker", on()))
                .start(1, 2)
                .ring(1, 2)
                .expect("no 4 4 2 3", 1, 2);
    }

    @Test
    void shouldDisableTieBreakerWhenVotesAreOddOrNodeIsInvalid() {
        final InMemoryQuorumCluster odd = startCluster(3, Map.of("auto_tie_breaker", on()));
        assertEquals(0, odd.flags(1) & VoteQuorumMessages.INFO_FLAG_AUTO_TIE_BREAKER);
        assertEquals(0, odd.node(1).config().getU32("runtime.votequorum.atb_type", 9));
        final InMemoryQuorumCluster wrong =
                startCluster(4, Map.of("auto_tie_breaker", on(), "auto_tie_breaker_node", text("first")));
        wrong.ring(1, 2).expect("no 4 4 2 3", 1, 2);
    }

    @Test
    void shouldLowerExpectedVotesOnGracefulLeaveWhenDownscaleIsAllowed(@TempDir final Path state) {
        final InMemoryQuorumCluster ring = startCluster(
                5, Map.of("allow_downscale", on(), "expected_votes", u32(3), "state_dir", text(state.toString())));
        ring.expect("yes 5 5 5 3", 1, 2, 3, 4, 5);
        ring.leave(5, 1, 2, 3, 4).expect("yes 4 4 4 3", 1, 2, 3, 4);
        ring.leave(4, 1, 2, 3).expect("yes 3 3 3 3", 1, 2, 3);
        ring.ring(1, 2).expect("no 3 3 2 3", 1, 2);
    }

    @Test
    void shouldKeepExpectedVotesOverRestartsWhenTheyAreTracked(@TempDir final Path state) throws IOException {
        final Map<String, ConfigValue> options =
                Map.of("expected_votes_tracking", on(), "expected_votes", u32(2), "state_dir", text(state.toString()));
        final InMemoryQuorumCluster ring = InMemoryQuorumCluster.of(3, options).start(1);
        assertArrayEquals(new byte[] {3, 0, 0, 0}, Files.readAllBytes(state.resolve("ev_tracking")));
        ring.start(2, 3).ring(1, 2, 3).expect("yes 3 3 3 2", 1, 2, 3);
        assertEquals(CsError.OK, ring.setExpected(1, 5));
        assertArrayEquals(new byte[] {5, 0, 0, 0}, Files.readAllBytes(state.resolve("ev_tracking")));
        assertEquals(CsError.OK, ring.setExpected(1, 3));
        ring.expect("yes 5 5 3 3", 1, 2, 3).start(1, 2).ring(1, 2).expect("no 5 5 2 3", 1, 2);
        assertEquals(5, ring.node(1).config().getU32("runtime.votequorum.ev_tracking_barrier", 0));
    }

    @Test
    void shouldLoadTheExpectedVotesThatTheFirstReleaseHasStored() {
        assertEquals(3, new ExpectedVotesFile(Path.of("src/test/resources/frozen/2f5ad667"), null).load());
    }

    @Test
    void shouldTrackExpectedVotesInMemoryWhereTheyCannotBeStored(@TempDir final Path state) {
        final InMemoryQuorumCluster ring = InMemoryQuorumCluster.of(
                        2, Map.of("expected_votes_tracking", on(), "state_dir", text(state + "/missing")))
                .start(1);
        assertEquals(2, ring.node(1).config().getU32("runtime.votequorum.ev_tracking_barrier", 0));
    }

    @Test
    void shouldEnableTieBreakerWheneverTheVotesBecomeEven() {
        final InMemoryQuorumCluster ring = startCluster(3, Map.of("auto_tie_breaker", on()));
        final ConfigMap config = ring.node(1).config();
        try (LogCapture log = new LogCapture("VOTEQ")) {
            config.put("nodelist.node.3.nodeid", u32(4));
            assertEquals(1, config.getU32("runtime.votequorum.atb_type", 9));
            assertEquals(List.of(), log.takeIds());
            config.delete("nodelist.node.3.nodeid");
            assertEquals(0, config.getU32("runtime.votequorum.atb_type", 9));
            assertEquals(1, log.takeIds("quorum-settings").size());
        }
    }

    @Test
    void shouldKeepExpectedVotesOfAClientWhenAReloadFails() {
        final InMemoryQuorumCluster ring = startCluster(3, NONE).ring(1);
        assertEquals(CsError.OK, ring.setExpected(1, 1));
        final ConfigMap config = ring.node(1).config();
        for (final CsError result : List.of(CsError.INVALID_PARAM, CsError.OK)) {
            config.put("config.totemconfig_reload_in_progress", on());
            config.put("config.reload_status", ConfigValue.ofI32(result.code()));
            config.put("config.totemconfig_reload_in_progress", ConfigValue.ofU8(0));
            ring.wire().run();
            ring.expect(result == CsError.OK ? "no 3 3 1 2" : "yes 1 1 1 1", 1);
        }
    }

    @Test
    void shouldLetAClientSetExpectedVotesFromTotalToTwiceTheTotalLessOne() {
        final InMemoryQuorumCluster ring = startCluster(3, NONE);
        assertEquals(CsError.INVALID_PARAM, ring.setExpected(1, 2));
        assertEquals(CsError.INVALID_PARAM, ring.setExpected(1, 6));
        assertEquals(CsError.OK, ring.setExpected(2, 5));
        ring.expect("yes 5 5 3 3", 1, 2, 3);
        ring.ring(1, 2).expect("no 5 5 2 3", 1, 2);
        assertEquals(CsError.OK, ring.setExpected(1, 2));
        ring.expect("yes 2 2 2 2", 1, 2);
    }

    @Test
    void shouldLetAClientSetANodesVotes() {
        final InMemoryQuorumCluster ring = startCluster(3, NONE);
        assertEquals(CsError.NAME_NOT_FOUND, ring.setVotes(1, 9, 1));
        assertEquals(CsError.OK, ring.setVotes(1, 3, 3));
        ring.expect("yes 5 5 5 3", 1, 2, 3);
        ring.ring(1, 2).ring(3).expect("no 5 5 2 3", 1, 2).expect("yes 5 5 3 3", 3);
    }

    @Test
    void shouldApplyNodelistVotesChangedAtRunTime() {
        final InMemoryQuorumCluster ring = startCluster(3, NONE);
        for (final int id : first(3)) {
            ring.node(id).config().put("nodelist.node.0.quorum_votes", u32(2));
        }
        ring.wire().run();
        ring.expect("yes 4 4 4 3", 1, 2, 3);
    }

    @Test
    void shouldTruncateQuorumToOneByteLikeCCorosync() {
        InMemoryQuorumCluster.weighted(NONE, 300, 300).start(1, 2).ring(1, 2).expect("yes 600 600 600 45", 1, 2);
    }
}
