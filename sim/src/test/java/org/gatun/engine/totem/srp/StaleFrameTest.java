package org.gatun.engine.totem.srp;

import static org.gatun.engine.totem.srp.LinkStateTest.timeoutMs;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.gatun.sim.cluster.ScriptedRing.Sent;
import org.gatun.sim.cluster.ScriptedRing.View;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replayed membership frames, and the genuine frames that resemble them. See docs/PROTOCOL.md, 2.7. */
final class StaleFrameTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final List<Integer> SURVIVORS = List.of(1, 2);
    private static final Predicate<Sent> JOIN = sent -> sent.type() == TotemHeader.JOIN && !sent.join().leave;
    private static final Predicate<Sent> LEAVE = sent -> sent.type() == TotemHeader.JOIN && sent.join().leave;

    private final ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes());
    private List<Sent> recording;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Records node 3 while each other node crashes and returns, and while it leaves and returns itself. */
    private void record(final boolean mixed) {
        if (mixed) {
            cluster.node(3).capabilities.clear();
        }
        cluster.form(3, 2, 1);
        for (final int id : SURVIVORS) {
            cluster.node(id).kill();
            cluster.run(3 * timeoutMs(cluster));
            cluster.form(id);
        }
        cluster.node(3).send(7);
        cluster.run(100);
        cluster.node(3).leave();
        cluster.run(1000);
        recording = cluster.wire.stream().filter(sent -> sent.from() == 3).toList();
        cluster.form(3);
        assertTrue(cluster.node(1).operational(1, 2, 3));
        cluster.nodes.forEach(node -> node.views.clear());
    }

    private void recordMixed() {
        record(/* mixed= */ true);
    }

    private List<Sent> recorded(final Predicate<Sent> filter) {
        final List<Sent> frames = recording.stream().filter(filter).toList();
        assertFalse(frames.isEmpty());
        return frames;
    }

    private static Predicate<Sent> joinFailing(final int id) {
        return JOIN.and(sent -> sent.join().failed.contains(id));
    }

    private void replay(final List<Sent> frames) {
        frames.forEach(sent -> SURVIVORS.forEach(id -> cluster.node(id).inject(sent.bytes())));
    }

    private void replayFor(final long ms, final List<Sent> frames) {
        for (long elapsed = 0; elapsed < ms; elapsed += 100) {
            replay(frames);
            cluster.run(100);
        }
    }

    private void gatherUntil(final RingState state) {
        cluster.node(1).ring.forceGather();
        cluster.runUntil("gather", 10, all -> all.node(2).ring.state() == RingState.GATHER);
        cluster.runUntil(state.name(), 200, all -> all.node(2).ring.state() == state);
    }

    /** Asserts that each of the nodes has installed a view, and none with other members. */
    private void assertOnlyView(final List<Integer> members, final List<Integer> nodes) {
        for (final int id : nodes) {
            assertEquals(
                    List.of(members),
                    cluster.node(id).views.stream()
                            .map(View::members)
                            .distinct()
                            .toList(),
                    "views of node " + id);
        }
    }

    private void restartWithRingSeq(final int id, final long ringSeq) {
        cluster.node(id).kill();
        cluster.node(id).stored = ringSeq;
        cluster.node(id).start();
    }

    @ParameterizedTest
    @EnumSource(RingState.class)
    void shouldKeepAllMembersWhenEverythingIsReplayed(final RingState state) {
        recordMixed();
        gatherUntil(state);
        replay(recording);
        cluster.run(2 * timeoutMs(cluster));
        assertOnlyView(ALL, ALL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldIgnoreAStaleLeaveInGather(final boolean mixed) {
        record(mixed);
        cluster.node(3).pause();
        gatherUntil(RingState.GATHER);
        replayFor(200, recorded(LEAVE));
        cluster.node(3).resumeFramesFirst();
        cluster.run(2 * timeoutMs(cluster));
        assertOnlyView(ALL, ALL);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldIgnoreAStaleFailedListInGather(final int failed) {
        recordMixed();
        gatherUntil(RingState.GATHER);
        replayFor(2 * timeoutMs(cluster), recorded(joinFailing(failed)));
        assertOnlyView(ALL, ALL);
    }

    @ParameterizedTest
    @ValueSource(ints = {TotemHeader.MCAST, TotemHeader.MERGE_DETECT})
    void shouldNotGatherForStaleFramesWhileTheTokenRotates(final int type) {
        recordMixed();
        cluster.node(1).gathers.clear();
        replayFor(2000, recorded(sent -> sent.type() == type));
        assertEquals(List.of(), cluster.node(1).gathers);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotGatherForOneStaleFrameWhileTheTokenIsParked(final int receiver) {
        recordMixed();
        cluster.run(2000);
        cluster.node(receiver).gathers.clear();
        cluster.node(receiver)
                .inject(recorded(sent -> sent.type() == TotemHeader.MCAST && sent.from() != receiver)
                        .getFirst()
                        .bytes());
        cluster.run(200);
        assertEquals(List.of(), cluster.node(receiver).gathers);
    }

    @Test
    void shouldNotGatherForTheLeaveOfANodeThatHasLeft() {
        recordMixed();
        cluster.node(3).leave();
        final Sent leave = cluster.wire.getLast();
        assertTrue(LEAVE.test(leave));
        cluster.run(1000);
        cluster.node(1).gathers.clear();
        replayFor(1000, List.of(leave));
        assertEquals(List.of(), cluster.node(1).gathers);
    }

    @Test
    void shouldEvictOnlyTheCrashedNodeWhenItsFailedListsAreReplayed() {
        recordMixed();
        cluster.node(3).kill();
        replayFor(timeoutMs(cluster) + 200, recorded(joinFailing(2)));
        assertOnlyView(SURVIVORS, SURVIVORS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldInstallARingThoughReplayedJoinsAgreeForANodeThatIsDown(final boolean isMember) {
        recordMixed();
        cluster.node(3).kill();
        if (!isMember) {
            cluster.run(2 * timeoutMs(cluster));
            cluster.nodes.forEach(node -> node.views.clear());
        }
        replayFor(
                4 * timeoutMs(cluster),
                recorded(JOIN.and(sent -> sent.join().failed.size() == 0)));
        assertOnlyView(SURVIVORS, SURVIVORS);
    }

    @Test
    void shouldFollowAMemberThatHasAcceptedAStaleLeave() {
        recordMixed();
        cluster.node(3).pause();
        gatherUntil(RingState.GATHER);
        final Sent stale = recorded(LEAVE).getFirst();
        cluster.node(1).inject(stale.bytes());
        // With a current sequence number, node 2 reacts as C corosync does to the stale one.
        final byte[] current = new byte[JoinMessage.LENGTH_MAX];
        final int length = JoinMessage.encodeLeave(
                new Frame(MemorySegment.ofArray(current)),
                3,
                cluster.node(2).stored,
                stale.join().proc,
                stale.join().failed);
        cluster.node(2).inject(Arrays.copyOf(current, length));
        cluster.run(100);
        assertOnlyView(SURVIVORS, SURVIVORS);
    }

    @ParameterizedTest
    @CsvSource({
        "true,1,0,0",
        "true,3,0,0",
        "true,3,12,0",
        "true,1,0,5000",
        "true,3,0,5000",
        "false,1,0,0",
        "false,3,12,0",
        "false,3,0,5000"
    })
    void shouldKeepAMemberThatRestartsWithALowRingSeq(
            final boolean mixed, final int id, final long ringSeq, final int downMs) {
        record(mixed);
        cluster.node(id).kill();
        cluster.run(downMs);
        restartWithRingSeq(id, ringSeq);
        cluster.run(500);
        assertOnlyView(ALL, ALL.stream().filter(other -> other != id).toList());
    }

    @Test
    void shouldAdmitAFormerMemberWithALowRingSeqAfterItsJoinsWereReplayed() {
        recordMixed();
        cluster.node(3).kill();
        replayFor(
                4 * timeoutMs(cluster),
                recorded(JOIN.and(sent -> sent.join().failed.size() == 0)));
        cluster.run(2 * timeoutMs(cluster));
        cluster.nodes.forEach(node -> node.views.clear());
        restartWithRingSeq(3, 0);
        cluster.run(100);
        assertOnlyView(ALL, SURVIVORS);
    }

    @Test
    void shouldKeepAMemberWithALowRingSeqWhileAnotherTimesOut() {
        recordMixed();
        cluster.node(2).kill();
        restartWithRingSeq(3, 0);
        cluster.run(timeoutMs(cluster));
        assertOnlyView(List.of(1, 3), List.of(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldYieldAtOnceIfACurrentJoinConfirmsAStaleOneThatFailsThisNode(final boolean staleFirst) {
        recordMixed();
        final Sent stale = recorded(joinFailing(1)).getFirst();
        final byte[] current = new byte[JoinMessage.LENGTH_MAX];
        final int length = JoinMessage.encode(
                new Frame(MemorySegment.ofArray(current)),
                2,
                cluster.node(2).stored,
                stale.join().proc,
                stale.join().failed);
        cluster.loss = hop -> hop.from() != hop.to().id;
        cluster.node(1).ring.forceGather();
        cluster.run(10);
        final List<byte[]> joins = List.of(stale.bytes(), Arrays.copyOf(current, length));
        (staleFirst ? joins : joins.reversed()).forEach(cluster.node(1)::inject);
        cluster.run(10);
        assertOnlyView(List.of(1), List.of(1));
    }

    @Test
    void shouldAcceptTheLeaveOfAMemberThatMissedACommitToken() {
        recordMixed();
        cluster.loss = hop -> hop.type() == TotemHeader.COMMIT_TOKEN && hop.to().id == 3;
        gatherUntil(RingState.COMMIT);
        cluster.node(3).pause();
        cluster.run(cluster.node(1).parameters.token() + 10);
        cluster.node(3).leave();
        cluster.run(100);
        assertOnlyView(SURVIVORS, SURVIVORS);
    }
}
