package org.gatun.sim.safety;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.Fault.Path;
import org.gatun.sim.plan.FaultKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of the checker accepts a hand-made history at its limit and rejects one just beyond it. */
final class SafetyCheckerTest {
    private static final int TOKEN_MS = 3000;
    private static final int RETRANSMIT_MS = 700;
    private static final int HOLD_MS = 550;
    private static final int CONSENSUS_MS = 3600;
    private static final int LINK_UP_MS = 2250;
    private static final int EXCLUSION_MS = TOKEN_MS + CONSENSUS_MS;
    private static final int SKEW_MS = HOLD_MS + RETRANSMIT_MS + SafetyChecker.SLACK_MS;
    private static final int STALL_MS = EXCLUSION_MS + HOLD_MS + SafetyChecker.SLACK_MS;
    private static final int SYNC_TIMEOUT_MS = 30_000;
    private static final int LONG_MS = 60_000;
    private static final List<Path> INBOUND_TO_3 = List.of(new Path(1, 3), new Path(2, 3));
    private static final List<Path> ISOLATED_3 =
            List.of(new Path(1, 3), new Path(2, 3), new Path(3, 1), new Path(3, 2));
    private static final List<Path> LINK_2_3 = List.of(new Path(2, 3), new Path(3, 2));

    /** Builder for the history of a three-node cluster, starting at time 0. */
    private static final class Episode {
        private final SafetyHistory history = new SafetyHistory(new ArrayList<>());
        private List<Integer> votes = List.of(1, 1, 1);
        private boolean allGatun = true;
        private boolean fastFailover = true;
        private boolean device;
        private long ringSeq = 4;

        Episode(final FaultKind kind, final int endMs, final List<Path> paths, final Integer... culprits) {
            IntStream.rangeClosed(1, 3)
                    .forEach(node -> history.initial.add(
                            new SafetyHistory.Quorum(0, node, 4, List.of(1, 2, 3), /* quorate= */ true)));
            fault(kind, 0, endMs, paths, culprits);
        }

        Episode fault(
                final FaultKind kind,
                final int startMs,
                final int endMs,
                final List<Path> paths,
                final Integer... culprits) {
            history.faults.add(new Fault(kind, startMs, endMs, List.of(culprits), paths, Fault.ALL_LINKS, 0));
            if (kind.stopsEngine()) {
                history.quorums.add(new SafetyHistory.Quorum(startMs, culprits[0], 0, List.of(), /* quorate= */ false));
            }
            return this;
        }

        Episode onOneLink() {
            history.faults.replaceAll(f -> new Fault(f.kind(), f.startMs(), f.endMs(), f.culprits(), f.paths(), 0, 0));
            return this;
        }

        Episode level(final int level) {
            return level(level, 0);
        }

        Episode level(final int level, final int size) {
            history.faults.replaceAll(
                    f -> new Fault(f.kind(), f.startMs(), f.endMs(), f.culprits(), f.paths(), f.link(), level, size));
            return this;
        }

        Episode votes(final Integer... byNode) {
            votes = List.of(byNode);
            return this;
        }

        Episode withDevice() {
            device = true;
            return this;
        }

        Episode withTimeoutNode() {
            fastFailover = false;
            return this;
        }

        Episode withCNode() {
            allGatun = false;
            return withTimeoutNode();
        }

        /** All members install a ring, but do not report it. */
        Episode unsynchronizedRing(final int timeMs, final Integer... members) {
            ringSeq += 4;
            for (final int node : members) {
                history.views.add(new SafetyHistory.View(timeMs, node, ringSeq, List.of(members)));
            }
            return this;
        }

        /** All members install a ring and report it. */
        private Episode ring(final int timeMs, final boolean quorate, final Integer... members) {
            unsynchronizedRing(timeMs, members);
            for (final int node : members) {
                history.quorums.add(new SafetyHistory.Quorum(timeMs, node, ringSeq, List.of(members), quorate));
            }
            return this;
        }

        Episode quorateRing(final int timeMs, final Integer... members) {
            return ring(timeMs, /* quorate= */ true, members);
        }

        Episode inquorateRing(final int timeMs, final Integer... members) {
            return ring(timeMs, /* quorate= */ false, members);
        }

        /** Nodes 1 and 2 exclude node 3, which notices {@code skewMs} later. */
        Episode evict3(final int timeMs, final int skewMs) {
            return quorateRing(timeMs, 1, 2).inquorateRing(timeMs + skewMs, 3);
        }

        /** All nodes form a ring when the last fault ends. */
        Episode merged() {
            return quorateRing((int) history.endMs(), 1, 2, 3);
        }

        Episode stall(final int node, final int durationMs) {
            return stall(node, 0, durationMs);
        }

        Episode stall(final int node, final int startMs, final int durationMs) {
            history.stalls.add(new SafetyHistory.Stall(startMs, startMs + durationMs, node));
            return this;
        }

        Episode duplicate(final boolean excludes) {
            history.duplicates.add(new SafetyHistory.Duplicate(0, 1, 3, excludes));
            return this;
        }

        void violates(final Invariant... expected) {
            final SafetyChecker.Settings cluster = new SafetyChecker.Settings(
                    votes,
                    /* twoNode= */ false,
                    device,
                    allGatun,
                    fastFailover,
                    TOKEN_MS,
                    RETRANSMIT_MS,
                    HOLD_MS,
                    CONSENSUS_MS,
                    LINK_UP_MS);
            assertEquals(
                    Set.of(expected),
                    new SafetyChecker(cluster, history).violations().keySet());
        }

        void holds() {
            violates();
        }
    }

    @Test
    void shouldCountARestartedNodeAmongThoseThatABystanderReaches() {
        final List<Path> link13 = List.of(new Path(1, 3), new Path(3, 1));
        new Episode(FaultKind.KILL, 1000, ISOLATED_3, 3)
                .fault(FaultKind.CUT, 2000, LONG_MS, link13, 1, 3)
                .inquorateRing(9000, 1)
                .quorateRing(9000, 2, 3)
                .holds();
        new Episode(FaultKind.KILL, LONG_MS, ISOLATED_3, 3)
                .fault(FaultKind.CUT, 2000, LONG_MS, link13, 1, 3)
                .inquorateRing(9000, 1)
                .violates(Invariant.NO_BYSTANDERS);
    }

    /** One end of the dead link must be excluded after token + consensus, whether or not the other stops later. */
    @Test
    void shouldNotRequireANodeToForeseeTheStopOfItsPeer() {
        final List<Path> link13 = List.of(new Path(1, 3), new Path(3, 1));
        new Episode(FaultKind.CUT, LONG_MS, link13, 1, 3)
                .fault(FaultKind.SHUTDOWN, EXCLUSION_MS - HOLD_MS, LONG_MS, ISOLATED_3, 3)
                .inquorateRing(EXCLUSION_MS - HOLD_MS, 1)
                .holds();
        new Episode(FaultKind.CUT, LONG_MS, link13, 1, 3)
                .fault(FaultKind.SHUTDOWN, EXCLUSION_MS - HOLD_MS - 1, LONG_MS, ISOLATED_3, 3)
                .inquorateRing(EXCLUSION_MS, 1)
                .violates(Invariant.NO_BYSTANDERS);
    }

    @Test
    void shouldLetAPausedNodeBeExcludedBeforeItsPeersStop() {
        final List<Path> isolated1 = List.of(new Path(1, 2), new Path(2, 1), new Path(1, 3), new Path(3, 1));
        final List<Path> isolated2 = List.of(new Path(1, 2), new Path(2, 1), new Path(2, 3), new Path(3, 2));
        final IntFunction<Episode> stopAt = stopMs -> new Episode(FaultKind.PAUSE, LONG_MS, ISOLATED_3, 3)
                .withDevice()
                .votes(1, 1, 2)
                .fault(FaultKind.SHUTDOWN, stopMs, LONG_MS + 1, isolated1, 1)
                .fault(FaultKind.SHUTDOWN, stopMs, LONG_MS + 1, isolated2, 2)
                .quorateRing(EXCLUSION_MS, 1, 2)
                .inquorateRing(LONG_MS, 3);
        stopAt.apply(EXCLUSION_MS - HOLD_MS).holds();
        stopAt.apply(EXCLUSION_MS - HOLD_MS - 1).violates(Invariant.NO_BYSTANDERS);
    }

    /** Node 2 reaches all, and its ring with node 1 is the best. It needs node 3 only after node 1 has stopped. */
    @Test
    void shouldLetABystanderLoseQuorumOnlyByAStopInARingThatHadOne() {
        final List<Path> link13 = List.of(new Path(1, 3), new Path(3, 1));
        final List<Path> isolated1 = List.of(new Path(1, 2), new Path(2, 1), new Path(1, 3), new Path(3, 1));
        final IntFunction<Episode> stopAt = stopMs -> new Episode(FaultKind.CUT, LONG_MS, link13, 1, 3)
                .fault(FaultKind.SHUTDOWN, stopMs, LONG_MS, isolated1, 1)
                .inquorateRing(EXCLUSION_MS, 3)
                .quorateRing(EXCLUSION_MS, 1, 2)
                .inquorateRing(2 * EXCLUSION_MS, 2);
        stopAt.apply(2 * EXCLUSION_MS).holds();
        stopAt.apply(2 * EXCLUSION_MS + 1).violates(Invariant.NO_BYSTANDERS);
    }

    @Test
    void shouldLetAQuorumDeviceChooseANodeThatHasJustRestarted() {
        final IntFunction<Episode> restartAt = restartMs -> new Episode(FaultKind.CRASH, restartMs, ISOLATED_3, 3)
                .votes(1, 1, 2)
                .withDevice()
                .inquorateRing(EXCLUSION_MS, 1, 2)
                .quorateRing(EXCLUSION_MS, 3)
                .quorateRing(EXCLUSION_MS + 200, 1, 2, 3);
        restartAt.apply(EXCLUSION_MS).holds();
        restartAt.apply(EXCLUSION_MS + 1).violates(Invariant.NO_BYSTANDERS);
        restartAt.apply(EXCLUSION_MS - TOKEN_MS).violates(Invariant.NO_BYSTANDERS);
    }

    @Test
    void shouldRequireAMinorityToLoseQuorumByTheDeadline() {
        final int deadlineMs = EXCLUSION_MS + CONSENSUS_MS + SKEW_MS;
        new Episode(FaultKind.CUT, LONG_MS, ISOLATED_3, 3)
                .withCNode()
                .inquorateRing(deadlineMs, 3)
                .holds();
        new Episode(FaultKind.CUT, LONG_MS, ISOLATED_3, 3)
                .withCNode()
                .inquorateRing(deadlineMs + 1, 3)
                .violates(Invariant.FENCING_DEADLINE);
    }

    @Test
    void shouldExpectNoRingOfAPausedNode() {
        new Episode(FaultKind.PAUSE, LONG_MS, ISOLATED_3, 3)
                .votes(1, 1, 3)
                .inquorateRing(EXCLUSION_MS, 1, 2)
                .holds();
    }

    /** Node 3 restarts after one second under a lasting condition, and is a member again {@code joinMs} later. */
    private static Episode rejoin(final FaultKind condition, final int joinMs) {
        return new Episode(condition, LONG_MS, ISOLATED_3, 3)
                .fault(FaultKind.KILL, 0, 1000, ISOLATED_3, 3)
                .quorateRing(1000 + joinMs, 1, 2, 3);
    }

    /** The token crosses the paths of node 3 twice, and T / 8 is 375 ms. */
    @ParameterizedTest
    @CsvSource({
        "LONG_PACKET_DELAY, 187, 100, true",
        "LONG_PACKET_DELAY, 188, 100, false",
        "LINE_RATE, 10000, 0, true",
        "LINE_RATE, 9999, 0, false",
        "PORT_BYTE_RATE, 10000, 233750, true",
        "PORT_BYTE_RATE, 10000, 233751, false",
        "PORT_PACKET_RATE, 10000, 1870, true",
        "PORT_PACKET_RATE, 10000, 1871, false",
        "SLOW_THREADS, 750, 0, true",
        "REPLAY_LOOP, 1000, 0, true"
    })
    void shouldBoundJoinInsideTheEnvelope(
            final FaultKind condition, final int level, final int size, final boolean supported) {
        rejoin(condition, 2 * EXCLUSION_MS).level(level, size).holds();
        final Episode late = rejoin(condition, 2 * EXCLUSION_MS + 1).level(level, size);
        if (supported) {
            late.violates(Invariant.BOUNDED_JOIN);
        } else {
            late.holds();
        }
    }

    @Test
    void shouldBoundJoinWithACMemberOnlyWithoutDelay() {
        rejoin(FaultKind.JITTER, 2 * EXCLUSION_MS + 1).withCNode().level(1).holds();
        rejoin(FaultKind.LOSS, 2 * EXCLUSION_MS + 1).withCNode().level(1).violates(Invariant.BOUNDED_JOIN);
    }

    @Test
    void shouldAllowAConsensusTimeoutForEachOfManyRestartsOnlyWithACMember() {
        final IntFunction<Episode> joinAfter = joinMs -> {
            final Episode episode = new Episode(FaultKind.CRASH, 1000, List.of(), 1).votes(1, 1, 1, 1);
            IntStream.rangeClosed(2, 4).forEach(node -> episode.fault(FaultKind.CRASH, 0, 1000, List.of(), node));
            return episode.quorateRing(1000 + joinMs, 1, 2, 3, 4);
        };
        joinAfter.apply(4 * CONSENSUS_MS).withCNode().holds();
        joinAfter.apply(4 * CONSENSUS_MS + 1).withCNode().violates(Invariant.BOUNDED_JOIN);
        joinAfter.apply(2 * EXCLUSION_MS + 1).violates(Invariant.BOUNDED_JOIN);
    }

    @Test
    void shouldBoundJoinWithACMemberOnlyIfAQueueHoldsAMulticast() {
        final Episode late =
                rejoin(FaultKind.PORT_BYTE_RATE, 2 * EXCLUSION_MS + 1).withCNode();
        late.level(10_000, 11_199).holds();
        late.level(10_000, 11_200).violates(Invariant.BOUNDED_JOIN);
    }

    @Test
    void shouldCheckTheFencingDeadlineOutsideTheEnvelope() {
        isolated(LONG_MS)
                .fault(FaultKind.LINE_RATE, 0, LONG_MS, LINK_2_3, 2, 3)
                .level(100)
                .evict3(EXCLUSION_MS, LONG_MS)
                .violates(Invariant.FENCING_DEADLINE);
    }

    @Test
    void shouldTreatABriefOverloadAsAShortOutage() {
        new Episode(FaultKind.LINE_RATE, 1000, ISOLATED_3, 3)
                .level(100)
                .evict3(100, 0)
                .violates(Invariant.SHORT_OUTAGE);
    }

    @Test
    void shouldBoundJoinOnEachSideOfAPartition() {
        final IntFunction<Episode> joinAfter = joinMs -> isolated(LONG_MS)
                .fault(FaultKind.KILL, 0, 1000, List.of(new Path(1, 2), new Path(2, 1)), 2)
                .inquorateRing(EXCLUSION_MS, 3)
                .quorateRing(1000 + joinMs, 1, 2);
        joinAfter.apply(2 * EXCLUSION_MS).holds();
        joinAfter.apply(2 * EXCLUSION_MS + 1).violates(Invariant.BOUNDED_JOIN);
    }

    private static Episode slowReload() {
        return new Episode(FaultKind.PORT_BYTE_RATE, LONG_MS, ISOLATED_3, 3)
                .level(10_000)
                .fault(FaultKind.RELOAD, 0, TOKEN_MS, List.of());
    }

    @Test
    void shouldRejectViewsAndStallsByAReload() {
        slowReload().stall(1, TOKEN_MS).holds();
        slowReload().stall(1, TOKEN_MS + 1).violates(Invariant.HARMLESS_RELOAD);
        slowReload().quorateRing(1, 1, 2, 3).violates(Invariant.HARMLESS_RELOAD);
    }

    @Test
    void shouldBoundTheStallOfAReloadWithACMemberOnlyIfAQueueHoldsAMulticast() {
        slowReload().withCNode().level(10_000, 11_199).stall(1, LONG_MS).holds();
        slowReload().withCNode().level(10_000, 11_200).stall(1, LONG_MS).violates(Invariant.HARMLESS_RELOAD);
    }

    @Test
    void shouldAllowAViewDuringAReloadUnderLossOnlyWithACMember() {
        final Supplier<Episode> view = () -> lossy(LONG_MS)
                .fault(FaultKind.RELOAD, 0, TOKEN_MS, List.of())
                .level(1)
                .quorateRing(1, 1, 2, 3);
        view.get().withCNode().holds();
        view.get().violates(Invariant.HARMLESS_RELOAD);
    }

    @Test
    void shouldAllowOnlyAWarningOfADuplicateAndOnlyUnderReplay() {
        new Episode(FaultKind.REPLAY, LONG_MS, List.of())
                .duplicate(/* excludes= */ false)
                .holds();
        new Episode(FaultKind.REPLAY, LONG_MS, List.of())
                .duplicate(/* excludes= */ true)
                .violates(Invariant.NO_FALSE_DUPLICATE);
        new Episode(FaultKind.FORGERY, LONG_MS, List.of())
                .duplicate(/* excludes= */ false)
                .violates(Invariant.NO_FALSE_DUPLICATE);
    }

    private static Episode isolated(final int endMs) {
        return new Episode(FaultKind.CUT, endMs, ISOLATED_3, 3);
    }

    private static Episode lossy(final int endMs) {
        return new Episode(FaultKind.LOSS, endMs, ISOLATED_3, 3).level(SafetyChecker.MILD_LOSS_PERCENT + 1);
    }

    private static Episode killed() {
        return new Episode(FaultKind.KILL, LONG_MS, ISOLATED_3, 3);
    }

    private static Episode linkCut() {
        return new Episode(FaultKind.CUT, LONG_MS, LINK_2_3, 2, 3);
    }

    @Test
    void shouldBoundQuorumOverlapAfterCleanSplit() {
        isolated(LONG_MS).evict3(EXCLUSION_MS, SKEW_MS).holds();
        isolated(LONG_MS).evict3(EXCLUSION_MS, SKEW_MS + 1).violates(Invariant.FENCING_ORDER);
        isolated(LONG_MS).withCNode().evict3(EXCLUSION_MS, SKEW_MS + 1).violates(Invariant.FENCING_ORDER);
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "LOSS"})
    void shouldAllowLongerQuorumOverlapOnlyAfterPartialFault(final FaultKind kind) {
        final int skewMs = kind == FaultKind.CUT ? SKEW_MS : SKEW_MS + 2 * CONSENSUS_MS;
        new Episode(kind, LONG_MS, INBOUND_TO_3, 3).evict3(EXCLUSION_MS, skewMs).holds();
        new Episode(kind, LONG_MS, INBOUND_TO_3, 3)
                .evict3(EXCLUSION_MS, skewMs + 1)
                .violates(Invariant.FENCING_ORDER);
    }

    @Test
    void shouldCountQuorumOverlapOfPausedNodeFromItsResumption() {
        new Episode(FaultKind.PAUSE, LONG_MS, ISOLATED_3, 3)
                .evict3(EXCLUSION_MS, LONG_MS)
                .holds();
        new Episode(FaultKind.PAUSE, LONG_MS, ISOLATED_3, 3)
                .evict3(EXCLUSION_MS, 2 * LONG_MS)
                .violates(Invariant.FENCING_ORDER);
    }

    @Test
    void shouldRejectEvictionAfterShortOutage() {
        final int limitMs = TOKEN_MS - RETRANSMIT_MS;
        isolated(limitMs - 1).quorateRing(TOKEN_MS, 1, 2, 3).holds();
        isolated(limitMs - 1).withCNode().evict3(100, 0).violates(Invariant.SHORT_OUTAGE);
        isolated(limitMs).evict3(100, 0).holds();
    }

    @Test
    void shouldRejectEvictionWhileAnotherLinkWorks() {
        isolated(LONG_MS).onOneLink().evict3(EXCLUSION_MS, 0).violates(Invariant.SHORT_OUTAGE);
    }

    @Test
    void shouldRejectEvictionOfBrieflyCutNodeWhenAnotherIsKilled() {
        final List<Path> link = List.of(new Path(1, 2));
        killed().fault(FaultKind.CUT, 0, 1000, link, 1, 2)
                .quorateRing(1000, 1, 2)
                .holds();
        killed().fault(FaultKind.CUT, 0, 1000, link, 1, 2).inquorateRing(900, 1).violates(Invariant.SHORT_OUTAGE);
    }

    @Test
    void shouldRejectEvictionOfNodeThatReachesAll() {
        linkCut().evict3(EXCLUSION_MS, 0).holds();
        linkCut().inquorateRing(EXCLUSION_MS, 1).evict3(EXCLUSION_MS + 1, 0).violates(Invariant.NO_BYSTANDERS);
        linkCut().quorateRing(EXCLUSION_MS, 2, 3).evict3(EXCLUSION_MS + 1, 0).violates(Invariant.NO_BYSTANDERS);
        linkCut().withCNode().inquorateRing(EXCLUSION_MS, 1).holds();
    }

    @Test
    void shouldRejectSplitOfMajorityWhenOneNodeIsIsolated() {
        isolated(LONG_MS)
                .inquorateRing(EXCLUSION_MS, 2)
                .evict3(EXCLUSION_MS + 1, 0)
                .violates(Invariant.NO_BYSTANDERS);
    }

    @Test
    void shouldRequireRingWithMostVotes() {
        linkCut()
                .votes(2, 1, 2)
                .quorateRing(EXCLUSION_MS, 1, 3)
                .inquorateRing(EXCLUSION_MS, 2)
                .holds();
        linkCut().votes(2, 1, 2).evict3(EXCLUSION_MS, 0).violates(Invariant.MOST_VOTES, Invariant.NO_BYSTANDERS);
    }

    @Test
    void shouldBoundStallOfOtherNodes() {
        delayed(LONG_MS).stall(1, STALL_MS).stall(3, LONG_MS).holds();
        delayed(LONG_MS).stall(1, STALL_MS + 1).violates(Invariant.BOUNDED_STALL);
        delayed(TOKEN_MS).stall(1, STALL_MS + LINK_UP_MS).holds();
        delayed(TOKEN_MS).stall(1, STALL_MS + LINK_UP_MS + 1).violates(Invariant.BOUNDED_STALL);
    }

    private Episode delayed(final int durationMs) {
        return new Episode(FaultKind.DELAY, durationMs, INBOUND_TO_3, 3).level(10);
    }

    @Test
    void shouldExcuseStallByLossOnlyWhileTheLossyNodeIsAMember() {
        lossy(LONG_MS).stall(1, STALL_MS + 1).holds();
        lossy(LONG_MS)
                .inquorateRing(0, 3)
                .quorateRing(0, 1, 2)
                .stall(1, STALL_MS + 1)
                .violates(Invariant.BOUNDED_STALL);
    }

    @Test
    void shouldAwaitAnExcludedLossyNodeOnlyWithADevice() {
        assertStallBoundFrom(0, () -> lossy(LONG_MS).unsynchronizedRing(0, 1, 2).inquorateRing(TOKEN_MS, 3));
        assertStallBoundFrom(TOKEN_MS, () -> awaitingDevice(0).inquorateRing(TOKEN_MS, 3));
    }

    @Test
    void shouldAwaitTheDeviceNoLongerThanItsTimeout() {
        assertStallBoundFrom(SYNC_TIMEOUT_MS, () -> awaitingDevice(0));
        assertStallBoundFrom(SYNC_TIMEOUT_MS, () -> awaitingDevice(0).inquorateRing(SYNC_TIMEOUT_MS + 1, 3));
    }

    @Test
    void shouldNotAwaitADeviceThatHasDecided() {
        assertStallBoundFrom(
                HOLD_MS, () -> awaitingDevice(0).quorateRing(HOLD_MS, 1, 2).inquorateRing(TOKEN_MS, 3));
    }

    @Test
    void shouldNotAwaitTheDeviceForTheEndOfALossyLinkThatStaysInTheRing() {
        assertStallBoundFrom(
                0,
                () -> new Episode(FaultKind.LOSS, LONG_MS, LINK_2_3, 2, 3)
                        .level(90)
                        .withDevice()
                        .inquorateRing(0, 3)
                        .unsynchronizedRing(0, 1, 2));
    }

    @Test
    void shouldAwaitTheDeviceOnlyFromTheStartOfAStall() {
        final int startMs = EXCLUSION_MS;
        final Supplier<Episode> late = () -> awaitingDevice(startMs).inquorateRing(startMs + TOKEN_MS, 3);
        late.get().stall(1, startMs, TOKEN_MS + STALL_MS).holds();
        late.get().stall(1, startMs, TOKEN_MS + STALL_MS + 1).violates(Invariant.BOUNDED_STALL);
    }

    /** Nodes 1 and 2 exclude the lossy node 3, which is still in the old ring. */
    private Episode awaitingDevice(final int timeMs) {
        return lossy(LONG_MS).withDevice().unsynchronizedRing(timeMs, 1, 2);
    }

    /** Asserts that a stall of node 1 that starts at time 0 is timed from this time on. */
    private static void assertStallBoundFrom(final int timeMs, final Supplier<Episode> episode) {
        episode.get().stall(1, timeMs + STALL_MS).holds();
        episode.get().stall(1, timeMs + STALL_MS + 1).violates(Invariant.BOUNDED_STALL);
    }

    @Test
    void shouldNotExcuseStallByMildLoss() {
        lossy(LONG_MS)
                .level(SafetyChecker.MILD_LOSS_PERCENT)
                .stall(1, STALL_MS + 1)
                .violates(Invariant.BOUNDED_STALL);
    }

    @Test
    void shouldBoundStallOnlyInsideTheEnvelope() {
        delayed(LONG_MS).level(TOKEN_MS / 8).stall(1, LONG_MS).holds();
        delayed(LONG_MS).level(TOKEN_MS / 8 - 1).stall(1, LONG_MS).violates(Invariant.BOUNDED_STALL);
    }

    @Test
    void shouldRejectLateViewDuringTotalFault() {
        isolated(LONG_MS)
                .evict3(EXCLUSION_MS, 0)
                .quorateRing(2 * EXCLUSION_MS, 1, 2)
                .holds();
        isolated(LONG_MS)
                .evict3(EXCLUSION_MS, 0)
                .quorateRing(2 * EXCLUSION_MS + 1, 1, 2)
                .violates(Invariant.VIEWS_SETTLE);
    }

    @Test
    void shouldAllowTwoViewsForAnOutage() {
        final Episode episode = isolated(LONG_MS).evict3(EXCLUSION_MS, 0).quorateRing(EXCLUSION_MS + 1, 1, 2);
        episode.holds();
        episode.quorateRing(EXCLUSION_MS + 2, 1, 2).violates(Invariant.VIEWS_SETTLE);
    }

    @ParameterizedTest
    @CsvSource({"15000, 4", "6000, 10", "49, 8"})
    void shouldAllowTwoViewsForEachLongBurst(final int burstMs, final int views) {
        final Episode episode = new Episode(FaultKind.BURSTS, LONG_MS, ISOLATED_3, 3).level(burstMs);
        IntStream.rangeClosed(1, views).forEach(i -> episode.quorateRing(i * TOKEN_MS, 1, 2, 3));
        episode.holds();
        episode.quorateRing(LONG_MS - 1, 1, 2, 3).violates(Invariant.VIEWS_SETTLE);
    }

    @Test
    void shouldBoundViewsDuringIntermittentFault() {
        final Episode episode = lossy(LONG_MS);
        IntStream.rangeClosed(1, SafetyChecker.VIEWS_MAX).forEach(i -> episode.quorateRing(i * TOKEN_MS, 1, 2, 3));
        episode.holds();
        episode.quorateRing(LONG_MS - 1, 1, 2, 3).violates(Invariant.VIEWS_SETTLE);
    }

    @Test
    void shouldRejectAnyViewAfterForgery() {
        new Episode(FaultKind.FORGERY, LONG_MS, List.of()).holds();
        new Episode(FaultKind.FORGERY, LONG_MS, List.of())
                .quorateRing(1, 1, 2, 3)
                .violates(Invariant.NO_FORGERY);
    }

    @Test
    void shouldAllowNoViewUnderReplayOrHandshakeLoss() {
        new Episode(FaultKind.REPLAY, LONG_MS, List.of()).holds();
        new Episode(FaultKind.REPLAY, LONG_MS, List.of())
                .quorateRing(1, 1, 2, 3)
                .violates(Invariant.NO_REPLAY);
        new Episode(FaultKind.HANDSHAKE_LOSS, LONG_MS, List.of())
                .quorateRing(1, 1, 2, 3)
                .violates(Invariant.SESSIONS_PERSIST);
    }

    @Test
    void shouldKeepTheQuorumForATokenTimeoutAfterAnExitThatCostsIt() {
        killed().votes(1, 1, 2).inquorateRing(TOKEN_MS, 1, 2).merged().holds();
        killed().votes(1, 1, 2).inquorateRing(TOKEN_MS - 1, 1, 2).merged().violates(Invariant.HARMLESS_EXIT);
        new Episode(FaultKind.SHUTDOWN, LONG_MS, ISOLATED_3, 3)
                .votes(1, 1, 2)
                .inquorateRing(1, 1, 2)
                .merged()
                .holds();
    }

    @Test
    void shouldCountTheTokenTimeoutFromTheExitThatCostsTheQuorum() {
        final IntFunction<Episode> aloneAfter = ms -> killed().quorateRing(50, 1, 2)
                .fault(FaultKind.KILL, 5000, LONG_MS, List.of(new Path(1, 2), new Path(2, 1)), 2)
                .inquorateRing(5000 + ms, 1)
                .merged();
        aloneAfter.apply(TOKEN_MS).holds();
        aloneAfter.apply(TOKEN_MS - 1).violates(Invariant.HARMLESS_EXIT);
    }

    @Test
    void shouldBoundFailoverWithDefaultFailureDetection() {
        killed().quorateRing(SafetyChecker.FAILOVER_MS - 1, 1, 2).merged().holds();
        killed().quorateRing(SafetyChecker.FAILOVER_MS, 1, 2).merged().violates(Invariant.FAST_FAILOVER);
        killed().withTimeoutNode().quorateRing(EXCLUSION_MS, 1, 2).merged().holds();
    }
}
