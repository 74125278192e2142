package org.gatun.engine.totem.srp;

import static org.gatun.engine.totem.srp.LinkStateTest.ring;
import static org.gatun.engine.totem.srp.LinkStateTest.timeoutMs;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.FencingDeadlineTest.Majority;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ExitNoticeTest {
    private static void notify(final ScriptedRing cluster, final ExitNotice notice, final int... receivers) {
        for (final int id : receivers) {
            cluster.node(id).inject(notice.text().getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static void exit(final ScriptedRing cluster, final int nodeId, final int... receivers) {
        cluster.node(nodeId).kill();
        notify(cluster, cluster.node(nodeId).exitNotice, receivers);
    }

    private static ScriptedRing quorateRing(final int nodes, final QuorumRule rule) {
        final ScriptedRing cluster = ring(nodes);
        cluster.nodes.forEach(node -> node.ring.updateQuorumRule(rule));
        return cluster;
    }

    private static void assertNextView(final ScriptedRing cluster, final int withinMs, final Integer... members) {
        cluster.runUntil("a view", withinMs, all -> !all.node(1).views.isEmpty());
        assertEquals(List.of(members), cluster.node(1).views.removeFirst().members());
    }

    /** The third node is down. The last two restarts follow the start of the probes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 40, 85})
    void shouldWaitForTheRestartOfAMemberThatTheQuorumNeeds(final int percentOfTimeout) {
        try (ScriptedRing cluster = quorateRing(2, new Majority(3, 0))) {
            exit(cluster, 2, 1);
            cluster.run(timeoutMs(cluster) * percentOfTimeout / 100);
            cluster.node(2).start();
            assertNextView(cluster, 100, 1, 2);
        }
    }

    /** Lets node 1 send after the other nodes have crashed, but before their notices arrive. */
    private static void sendAfterCrashes(final ScriptedRing cluster, final int... crashed) {
        IntStream.of(crashed).forEach(id -> cluster.node(id).kill());
        cluster.node(1).send(1);
        cluster.run(5);
    }

    /** Returns whether node 1 reports a loss of quorum on its way to a ring with the given members. */
    private static boolean reportsLossBefore(final ScriptedRing cluster, final int... members) {
        cluster.run(3L * timeoutMs(cluster));
        assertTrue(cluster.node(1).operational(members));
        assertTrue(cluster.node(1).firstHeldEvent >= 0 && cluster.node(1).events.contains("1:1"));
        assertTrue(
                cluster.node(1).views.stream().allMatch(view -> view.members().size() > 1));
        return cluster.node(1).hasContestedMessages;
    }

    /** The other node of two cannot have had a quorum, whichever engine it runs now. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void shouldKeepTheQuorumWithAMessageThatAnExitedMemberHasNotAcknowledged(
            final boolean hasNotice, final boolean asCorosync) {
        try (ScriptedRing cluster = quorateRing(2, new Majority(3, 0))) {
            sendAfterCrashes(cluster, 2);
            if (hasNotice) {
                notify(cluster, cluster.node(2).exitNotice, 1);
            }
            if (asCorosync) {
                cluster.node(2).capabilities.clear();
            }
            cluster.node(2).start();
            assertFalse(reportsLossBefore(cluster, 1, 2));
        }
    }

    /** What nodes 2 and 3 do after their restart, before they reach node 1. */
    private enum Interlude {
        NONE,
        /** Each is quorate alone, as after an administrator has lowered the expected votes. */
        QUORUM,
        /** They also write, as they do in the last two cases. */
        QUORUM_AND_WRITE,
        COMMON_RING,
        /** Only node 3 reports the quorum of their ring, and writes. It then restarts again. */
        COMMON_WRITE,
        QUORUM_AND_RESTART,
        QUORUM_WITHOUT_RING_ID_FILES
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheQuorumUnlessARestartedMemberKnowsOfALaterWrite(final Interlude interlude) {
        try (ScriptedRing cluster = quorateRing(3, new Majority(3, 0))) {
            final List<ScriptedNode> others = List.of(cluster.node(2), cluster.node(3));
            sendAfterCrashes(cluster, 2, 3);
            final boolean shareRing = interlude == Interlude.COMMON_RING || interlude == Interlude.COMMON_WRITE;
            cluster.loss = hop -> !shareRing || hop.from() == 1 || hop.to().id == 1;
            for (final ScriptedNode node : others) {
                notify(cluster, node.exitNotice, 1);
                if (interlude == Interlude.QUORUM_WITHOUT_RING_ID_FILES) {
                    node.stored = 0;
                }
                node.start();
            }
            final int[] members = shareRing ? new int[] {2, 3} : new int[] {2};
            cluster.runUntil(
                    "their ring", timeoutMs(cluster), all -> all.node(2).operational(members));
            cluster.run(10);
            for (final ScriptedNode node : others) {
                if (interlude != Interlude.NONE && !shareRing) {
                    node.ring.updateQuorumRule(new Majority(1, 0));
                }
                if (interlude.compareTo(Interlude.QUORUM) > 0 && !shareRing) {
                    node.send(1);
                    cluster.run(10);
                }
                if (interlude == Interlude.QUORUM_AND_RESTART) {
                    node.kill();
                    node.start();
                }
            }
            if (interlude == Interlude.COMMON_WRITE) {
                cluster.node(3).ring.updateQuorumRule(new Majority(3, 0));
                cluster.node(3).send(1);
                cluster.run(10);
                cluster.node(3).kill();
                cluster.node(3).start();
            }
            cluster.loss = hop -> false;
            assertEquals(
                    interlude == Interlude.QUORUM_AND_WRITE
                            || interlude == Interlude.COMMON_WRITE
                            || interlude == Interlude.QUORUM_WITHOUT_RING_ID_FILES,
                    reportsLossBefore(cluster, 1, 2, 3));
        }
    }

    /** Nodes 1 and 2 each hold a write. Node 1's completes in a ring with the restarted node 3, without any further message. */
    @Test
    void shouldGiveUpTheQuorumIfARestartedMemberHasCompletedTheWriteOfAnother() {
        try (ScriptedRing cluster = quorateRing(3, new Majority(3, 0))) {
            cluster.node(1).send(5);
            cluster.node(2).send(6);
            cluster.run(10);
            cluster.loss = hop -> true;
            cluster.node(2).send(2);
            sendAfterCrashes(cluster, 3);
            cluster.node(1).pause();
            cluster.loss = hop -> hop.from() == 1 || hop.to().id == 1;
            cluster.node(3).start();
            cluster.runUntil(
                    "a ring of 2 and 3",
                    2L * timeoutMs(cluster),
                    all -> all.node(3).operational(2, 3));
            cluster.node(3).ring.updateQuorumRule(new Majority(3, 0));
            cluster.run(10);
            cluster.node(2).kill();
            cluster.run(3L * timeoutMs(cluster));
            cluster.node(1).discardPending();
            cluster.loss = hop -> false;
            cluster.node(1).resumeTimersFirst();
            assertTrue(reportsLossBefore(cluster, 1, 3));
        }
    }

    @Test
    void shouldExcludeAMemberThatTheQuorumNeedsAtTheTimeouts() {
        try (ScriptedRing cluster = quorateRing(2, new Majority(3, 0))) {
            cluster.node(2).send(1);
            cluster.run(5);
            exit(cluster, 2, 1);
            cluster.run(timeoutMs(cluster) - 10);
            assertEquals(List.of(), cluster.node(1).views);
            assertNextView(cluster, 20, 1);
        }
    }

    @Test
    void shouldNumberNoMessageWhileItWaitsForAnExitedMember() {
        try (ScriptedRing cluster = quorateRing(2, new Majority(3, 0))) {
            final int from = cluster.wire.size();
            exit(cluster, 2, 1);
            cluster.node(1).send(7);
            cluster.run(1000);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.MCAST));
            cluster.node(2).start();
            cluster.runUntil("the message", 100, all -> all.node(2).events.contains("1:7"));
        }
    }

    /** The second exit comes during the gather, the commit and the recovery that the first has started. */
    @ParameterizedTest
    @EnumSource(names = {"GATHER", "COMMIT", "RECOVERY"})
    void shouldWaitAfterASecondExitUntilOneOfTheTwoHasRestarted(final RingState state) {
        try (ScriptedRing cluster = quorateRing(3, new Majority(3, 0))) {
            exit(cluster, 3, 1);
            cluster.runUntil("the state", 200, all -> all.node(1).ring.state() == state);
            exit(cluster, 2, 1);
            cluster.run(1000);
            cluster.node(2).start();
            assertNextView(cluster, 1000, 1, 2);
        }
    }

    /** Either exit alone would leave a quorum. Each survivor gets one notice, and learns of the other from probes. */
    @Test
    void shouldNotLoseTheQuorumToAnExitThatOnlyProbesReport() {
        try (ScriptedRing cluster = quorateRing(4, new Majority(5, 0))) {
            exit(cluster, 3, 1);
            exit(cluster, 4, 2);
            cluster.run(timeoutMs(cluster) / 2);
            cluster.node(3).start();
            assertNextView(cluster, 1000, 1, 2, 3);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, true", "4, false"})
    void shouldExcludeAtOnceOnlyIfTheSurvivorsNeedNoQuorumDevice(final int members, final boolean waits) {
        try (ScriptedRing cluster = quorateRing(members, new Majority(members, 1))) {
            exit(cluster, 2, 1);
            cluster.run(1000);
            assertEquals(waits, cluster.node(1).views.isEmpty());
        }
    }

    /** Node 2 misses the leave. The notice that follows a leave does not turn it into a crash. */
    @Test
    void shouldGiveUpTheQuorumAtOnceAfterALeave() {
        try (ScriptedRing cluster = quorateRing(3, new Majority(5, 0))) {
            cluster.loss = hop -> hop.from() == 3 && hop.to().id == 2;
            cluster.node(3).leave();
            cluster.run(1);
            notify(cluster, cluster.node(3).exitNotice, 1, 2);
            assertNextView(cluster, 200, 1, 2);
        }
    }

    @Test
    void shouldExcludeExitedMemberImmediately() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(1).kill();
            notify(cluster, cluster.node(1).exitNotice, 2, 3);
            cluster.runUntil(
                    "a ring of two",
                    5,
                    all -> all.node(2).operational(2, 3) && all.node(3).operational(2, 3));
            cluster.node(1).start();
            cluster.runUntil("a ring of three", 5, all -> all.node(1).operational(1, 2, 3));
        }
    }

    @Test
    @ExtendWith(DaemonJvmExtension.class)
    void shouldAllocateNothingForAForgedNotice() {
        try (ScriptedRing cluster = ring(3)) {
            final MemorySegment forged = MemorySegment.ofArray(
                    new ExitNotice(new byte[ExitNotice.SECRET_LENGTH]).text().getBytes(StandardCharsets.US_ASCII));
            AllocationAssertions.assertNone(() -> {
                for (int i = 0; i < 1000; i++) {
                    cluster.node(1)
                            .ring
                            .onFrame(
                                    forged,
                                    0,
                                    (int) forged.byteSize(),
                                    cluster.node(1).nowNs());
                }
            });
        }
    }

    @Test
    void shouldExcludeAMemberSoonIfOnlyOneSurvivorGetsTheNotice() {
        try (ScriptedRing cluster = ring(4)) {
            cluster.node(2).kill();
            notify(cluster, cluster.node(2).exitNotice, 4);
            cluster.runUntil("a ring of three", 200, all -> all.node(1).operational(1, 3, 4));
        }
    }

    @Test
    void shouldRejoinAfterAPauseThoughANoticeOfARestartedMemberWasQueued() {
        try (ScriptedRing cluster = ring(5)) {
            final ExitNotice queued = cluster.node(2).exitNotice;
            cluster.node(3).pause();
            cluster.node(2).kill();
            cluster.run(2 * timeoutMs(cluster));
            cluster.node(2).start();
            cluster.run(4 * timeoutMs(cluster));
            cluster.node(3).discardPending();
            cluster.node(1).ring.forceGather();
            cluster.run(1000);
            cluster.node(3).discardPending();
            notify(cluster, queued, 3);
            cluster.node(3).resumeTimersFirst();
            cluster.runUntil(
                    "one ring",
                    3000,
                    all -> all.node(3).ring.state() == RingState.OPERATIONAL
                            && all.node(1).operational(1, 2, 3, 4, 5));
        }
    }

    @Test
    void shouldIgnoreForgedNoticesAndThoseOfAnEarlierIncarnation() {
        try (ScriptedRing cluster = ring(3)) {
            final ExitNotice recorded = cluster.node(3).exitNotice;
            cluster.node(3).kill();
            cluster.form(3);
            cluster.node(1).gathers.clear();
            notify(cluster, recorded, 1, 2, 3);
            notify(cluster, new ExitNotice(new byte[ExitNotice.SECRET_LENGTH]), 1, 2, 3);
            cluster.run(1000);
            assertEquals(List.of(), cluster.node(1).gathers);
        }
    }

    /** Node 5 is cut off, so the gather lasts while the restarted nodes join it and their old notices are replayed. */
    @Test
    void shouldActOnANoticeOnlyOnce() {
        try (ScriptedRing cluster = ring(5)) {
            final List<ExitNotice> recorded = List.of(cluster.node(3).exitNotice, cluster.node(4).exitNotice);
            cluster.loss = hop -> hop.from() == 5 || hop.to().id == 5;
            for (final int id : new int[] {3, 4}) {
                cluster.node(id).kill();
                notify(cluster, cluster.node(id).exitNotice, 1, 2);
                cluster.node(id).start();
            }
            for (int ms = 0; ms < timeoutMs(cluster) + 100; ms++) {
                cluster.run(1);
                recorded.forEach(notice -> notify(cluster, notice, 1));
            }
            assertEquals(2, Collections.frequency(cluster.node(1).gathers, GatherReason.MEMBER_EXITED));
            assertTrue(cluster.node(1).operational(1, 2, 3, 4), cluster.nodes::toString);
        }
    }

    /** Other members may already have installed the ring that this node is still recovering. */
    @Test
    void shouldIgnoreALateNoticeOnceTheNextIncarnationHasCommitted() {
        try (ScriptedRing cluster = ring(3)) {
            final ExitNotice late = cluster.node(3).exitNotice;
            cluster.node(3).kill();
            cluster.node(3).start();
            cluster.runUntil("recovery", 1000, all -> all.node(1).ring.state() == RingState.RECOVERY);
            notify(cluster, late, 1);
            cluster.run(1000);
            assertEquals(
                    List.of(List.of(1, 2, 3)),
                    cluster.node(1).views.stream()
                            .map(ScriptedRing.View::members)
                            .toList());
        }
    }

    /** The survivors gather a token timeout earlier than the node that is cut off. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotExcludeAnIsolatedMemberEarlyWhenAnotherExitsOrACNodeJoins(final boolean cNodeJoins) {
        try (ScriptedRing cluster = new ScriptedRing(6, new RingSettings().with("consensus", 6000))) {
            cluster.form(1, 2, 3, 4, 5);
            cluster.nodes.forEach(node -> node.views.clear());
            cluster.node(1).send(1);
            cluster.run(2);
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            if (cNodeJoins) {
                cluster.node(6).capabilities.clear();
                cluster.node(6).start();
            } else {
                cluster.node(5).kill();
                notify(cluster, cluster.node(5).exitNotice, 1, 2, 4);
            }
            cluster.run(3 * timeoutMs(cluster));
            final long overlapNs = cluster.node(3).views.getFirst().timeNs()
                    - cluster.node(1).views.getFirst().timeNs();
            assertTrue(overlapNs < 10 * ScriptedRing.MS, "overlap in ns: " + overlapNs);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EXIT_NOTICE", "LINK_STATE"})
    void shouldWaitForTheTimeoutsIfAnyMemberLacksACapability(final ProtocolExtension missing) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(2).capabilities.remove(missing);
            cluster.form(1, 2, 3);
            cluster.node(3).kill();
            notify(cluster, cluster.node(3).exitNotice, 1, 2);
            final long took =
                    cluster.runUntil("a ring of two", 9000, all -> all.node(1).operational(1, 2));
            assertTrue(took > timeoutMs(cluster) - cluster.node(1).parameters.hold() - 1, "took " + took);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldAgreeOnNoCapabilityWhileACNodeIsAMember(final int cNode) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(cNode).capabilities.clear();
            cluster.form(1, 2, 3);
            assertTrue(cluster.nodes.stream().noneMatch(node -> node.ring.supports(ProtocolExtension.EXIT_NOTICE)));
            cluster.node(cNode).leave();
            cluster.run(100);
            assertTrue(cluster.nodes.stream()
                    .allMatch(node -> node.id == cNode || node.ring.supports(ProtocolExtension.EXIT_NOTICE)));
        }
    }
}
