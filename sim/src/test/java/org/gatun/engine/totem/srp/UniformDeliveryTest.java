package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.gatun.sim.cluster.ScriptedRing.Hop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no node delivers a message before a quorum holds it, and that the recovery of each holder delivers it. */
final class UniformDeliveryTest {
    /** Longer than a token hold, and shorter than the token timeout. */
    private static final int STALL_MS = 1500;
    /** Longer than the fencing deadline. */
    private static final int RECOVERY_MS = 20_000;

    private static final int WRITE = 77;

    /** Returns a quorate ring whose reservation belongs to the given senders, or to the last if it has sent a burst. */
    private static ScriptedRing ring(final int size, final int... senders) {
        final ScriptedRing cluster = new ScriptedRing(size, RingSettings.ofThreeNodes());
        cluster.form(IntStream.rangeClosed(1, size).toArray());
        cluster.nodes.forEach(node -> node.ring.updateQuorumRule(new FencingDeadlineTest.Majority(size, 0)));
        for (final int sender : senders) {
            cluster.node(sender).send(0);
            cluster.run(100);
        }
        for (final ScriptedNode node : cluster.nodes) {
            node.takeEvents();
            node.gathers.clear();
        }
        return cluster;
    }

    private static boolean isAcknowledgement(final byte[] bytes) {
        return bytes[3] == TotemHeader.HOLD_CANCEL
                && ExtensionEnvelope.frameType(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))
                        == ExtensionEnvelope.ACKNOWLEDGEMENT;
    }

    private static Predicate<Hop> apart(final Integer... side) {
        return hop -> List.of(side).contains(hop.from()) != List.of(side).contains(hop.to().id);
    }

    /** Returns the nodes that have delivered an event, such as {@code 2:77}. */
    private static List<Integer> nodesWith(final ScriptedRing cluster, final String event) {
        return cluster.nodes.stream()
                .filter(node -> node.events.contains(event))
                .map(node -> node.id)
                .toList();
    }

    private static List<String> messages(final ScriptedNode node) {
        return node.events.stream().filter(event -> event.contains(":")).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 8, 9})
    void shouldDeliverNothingInAMinorityBeforeItsEventsAreHeld(final int size) {
        try (ScriptedRing cluster = ring(size, 2, 2, 2, 2)) {
            cluster.loss = hop -> hop.from() <= size / 2 != hop.to().id <= size / 2;
            cluster.node(2).send(WRITE);
            cluster.run(RECOVERY_MS);
            for (final ScriptedNode node : cluster.nodes.subList(0, size / 2)) {
                assertEquals(List.of("2:77"), messages(node));
                assertEquals(0, node.firstHeldEvent);
            }
        }
    }

    /** The rule of node 5 keeps the token from being parked, and the token still reaches node 2. */
    @Test
    void shouldNotDeliverWhatTheTokenHasNumberedInAMinority() {
        try (ScriptedRing cluster = ring(5)) {
            cluster.node(5).ring.updateQuorumRule(new FencingDeadlineTest.Majority(5, 1));
            cluster.run(STALL_MS);
            cluster.loss = apart(1, 2);
            cluster.node(2).send(WRITE);
            cluster.run(STALL_MS);
            assertFalse(cluster.node(2).ring.sender().hasBacklog());
            assertEquals(List.of(), nodesWith(cluster, "2:77"));
        }
    }

    /** Lets node 2 complete a write that follows a number of node 4, whose skip reaches no other node. */
    private static void writeBehindAGap(final ScriptedRing cluster) {
        cluster.loss = hop -> hop.from() == 4 && hop.to().id != 2 || hop.type() == TotemHeader.ORF_TOKEN;
        cluster.node(2).send(WRITE);
        cluster.run(1);
        assertEquals(List.of(2, 4), nodesWith(cluster, "2:77"));
    }

    @Test
    void shouldRecoverAMessageOfADepartedNodeBehindAnUnusedNumber() {
        try (ScriptedRing cluster = ring(5, 2, 4, 2, 4, 2)) {
            writeBehindAGap(cluster);
            cluster.loss = apart(2, 4);
            cluster.run(RECOVERY_MS);
            assertEquals(List.of(1, 2, 3, 4, 5), nodesWith(cluster, "2:77"));
            assertEquals(-1, cluster.node(1).firstHeldEvent);
        }
    }

    /** The second message follows the first, and so the gap. The majority has it, but could not tell its place. */
    @Test
    void shouldNotAcknowledgeAMessageThatItsRecoveryWouldDrop() {
        try (ScriptedRing cluster = ring(5, 2, 4, 2, 4, 2)) {
            writeBehindAGap(cluster);
            cluster.node(2).send(WRITE + 1);
            cluster.run(1);
            assertEquals(List.of(), nodesWith(cluster, "2:78"));
            cluster.loss = apart(2, 4);
            cluster.run(RECOVERY_MS);
            assertEquals(List.of(2, 4), nodesWith(cluster, "2:78"));
            assertEquals(1, cluster.node(2).firstHeldEvent);
        }
    }

    /** The majority has a write of node 2 that comes first. Both could take the same lock. */
    @Test
    void shouldHoldTheEventsOfAMinorityBehindAGap() {
        try (ScriptedRing cluster = ring(3, 2, 3, 2, 3, 2, 3)) {
            cluster.loss = hop -> hop.from() == 2 && hop.to().id == 3 || hop.type() == TotemHeader.ORF_TOKEN;
            cluster.node(3).send(WRITE);
            cluster.node(2).send(WRITE);
            cluster.run(1);
            assertEquals(List.of("2:77", "3:77"), messages(cluster.node(1)));
            cluster.loss = apart(3);
            cluster.run(RECOVERY_MS);
            assertEquals(List.of("3:77"), messages(cluster.node(3)));
            assertEquals(0, cluster.node(3).firstHeldEvent);
        }
    }

    @Test
    void shouldNotRecoverAMessageWithoutThePreviousOneOfItsSender() {
        try (ScriptedRing cluster = ring(3, 2, 2, 2, 2)) {
            cluster.loss = hop -> true;
            cluster.node(2).send(1);
            cluster.runNs(MS / 10);
            cluster.loss = hop -> hop.type() != TotemHeader.MCAST;
            cluster.node(2).send(2);
            cluster.run(1);
            cluster.loss = apart(2);
            cluster.run(RECOVERY_MS);
            assertEquals(List.of(), messages(cluster.node(1)));
        }
    }

    @Test
    void shouldNotRecoverAReplyWithoutItsRequest() {
        try (ScriptedRing cluster = ring(7, 1, 2, 1, 2)) {
            cluster.loss = hop -> hop.from() == 1 && hop.to().id > 4 || hop.type() == TotemHeader.ORF_TOKEN;
            cluster.node(1).send(1);
            cluster.runUntil("the request", 1, all -> all.node(2).events.contains("1:1"));
            cluster.node(2).send(2);
            cluster.run(1);
            cluster.loss = apart(5, 6, 7);
            cluster.run(RECOVERY_MS);
            assertEquals(List.of(), messages(cluster.node(5)));
        }
    }

    /**
     * Node 3 crashes, and the others send three messages each, which are lost and partly follow its numbers. Only node 1
     * completes the recovery, in which it delivers them.
     */
    private static void interruptRecovery(final ScriptedRing cluster) {
        cluster.loss = hop -> true;
        for (int value = 1; value <= 3; value++) {
            cluster.node(1).send(value);
            cluster.node(2).send(value);
            cluster.runNs(MS / 10);
        }
        cluster.node(3).kill();
        cluster.loss = hop -> cluster.node(1).operational(1, 2);
        cluster.runUntil("the new ring", RECOVERY_MS, all -> all.node(1).operational(1, 2));
        cluster.node(2).pause();
        cluster.run(1);
        cluster.node(2).discardPending();
        cluster.node(2).resumeTimersFirst();
        assertEquals(RingState.RECOVERY, cluster.node(2).ring.state());
        assertEquals(6, messages(cluster.node(1)).size());
        assertEquals(-1, cluster.node(1).firstHeldEvent);
    }

    @Test
    void shouldDeliverWhatAnotherNodeHasDeliveredInAnInterruptedRecovery() {
        try (ScriptedRing cluster = ring(3, 1, 2, 3, 1, 2, 3)) {
            interruptRecovery(cluster);
            cluster.loss = hop -> true;
            cluster.run(RECOVERY_MS);
            assertEquals(messages(cluster.node(1)), messages(cluster.node(2)));
        }
    }

    @Test
    void shouldKeepItsQuorumIfAnotherNodeHasCompletedTheInterruptedRecovery() {
        try (ScriptedRing cluster = ring(3, 1, 2, 3, 1, 2, 3)) {
            interruptRecovery(cluster);
            cluster.loss = hop -> false;
            cluster.node(1).ring.forceGather();
            cluster.run(RECOVERY_MS);
            assertTrue(cluster.node(2).operational(1, 2));
            assertEquals(-1, cluster.node(2).firstHeldEvent);
            assertFalse(cluster.node(2).gathers.contains(GatherReason.FENCING_DEADLINE));
        }
    }

    /** Node 2 has not learned the votes of this ring yet, and its rule would let it deliver at once. */
    @Test
    void shouldWaitForAllMembersUntilItKnowsTheQuorum() {
        try (ScriptedRing cluster = ring(5, 1, 1, 1, 1)) {
            cluster.node(2).ring.updateQuorumRule(QuorumRule.NONE);
            cluster.loss = apart(1, 2);
            cluster.node(1).send(WRITE);
            cluster.run(STALL_MS);
            assertEquals(List.of(), nodesWith(cluster, "1:77"));
        }
    }

    /** The messages of node 3 are not uniform. With C corosync, they stop with the token, which node 2 would pass to it. */
    @Test
    void shouldStopTheWritesOfAMemberWithoutQuorumWhenTheTokenStops() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(3).ring.updateQuorumRule(QuorumRule.INQUORATE);
            for (int i = 0; i < 50; i++) {
                cluster.node(3).send(0);
                cluster.run(10);
            }
            cluster.loss = apart(2);
            cluster.run(1);
            cluster.node(3).send(WRITE);
            cluster.run(STALL_MS);
            assertEquals(List.of(), nodesWith(cluster, "3:77"));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "3, 3", "5, 1", "5, 3", "6, 3", "7, 5", "8, 3", "9, 3"})
    void shouldNotWaitForAFarNode(final int size, final int far) {
        try (ScriptedRing cluster = ring(size, 2, 2, 2, 2)) {
            cluster.queueingNs = (to, _) -> to.id == far ? 20 * MS : 0;
            cluster.node(2).send(WRITE);
            cluster.runNs(3 * cluster.latencyNs);
            assertEquals(size - 1, nodesWith(cluster, "2:77").size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5, 8, 16})
    void shouldDeliverWithinAFewProbeTimeoutsIfAllAcknowledgementsAreLost(final int size) {
        try (ScriptedRing cluster = ring(size, 2, 2, 2, 2)) {
            cluster.loss = hop -> isAcknowledgement(hop.bytes());
            cluster.node(2).send(WRITE);
            cluster.run(15);
            assertEquals(size, nodesWith(cluster, "2:77").size());
        }
    }

    /** The token's aru stalls, and the acknowledgements that the message requests are lost. */
    @ParameterizedTest
    @ValueSource(ints = {5, 9})
    void shouldDeliverWhileAMemberReceivesNoMessages(final int size) {
        try (ScriptedRing cluster = ring(size, 2, 2, 2, 2)) {
            final long sentNs = cluster.nowNs();
            cluster.loss = hop -> hop.to().id == 4 && hop.type() == TotemHeader.MCAST
                    || isAcknowledgement(hop.bytes()) && cluster.nowNs() - sentNs <= cluster.latencyNs;
            cluster.node(2).send(WRITE);
            cluster.run(15);
            assertEquals(size - 1, nodesWith(cluster, "2:77").size());
        }
    }

    /** A field is corrupted once, in a frame that node 2 receives. Its next message reaches no other node. */
    @ParameterizedTest
    @CsvSource({"token aru, 21, 2147483647", "token confirmed, 73, 1000", "acknowledgement delivered, 49, 1000"})
    void shouldNotLetACorruptedNumberConfirmLaterMessages(final String field, final int offset, final int error) {
        try (ScriptedRing cluster = ring(3, 2, 2, 2, 2)) {
            final boolean inToken = field.startsWith("token");
            final ScriptedRing.Sent last = cluster.wire.reversed().stream()
                    .filter(sent -> sent.from() == 1
                            && (inToken ? sent.type() == TotemHeader.ORF_TOKEN : isAcknowledgement(sent.bytes())))
                    .findFirst()
                    .orElseThrow();
            final Frame frame = new Frame().wrap(MemorySegment.ofArray(last.bytes()), 0, last.bytes().length);
            frame.putInt(offset, frame.getInt(offset) + error);
            if (inToken) {
                // A new token sequence number keeps the copy from being discarded.
                frame.putInt(17, frame.getInt(17) + 3);
            }
            cluster.loss = hop -> true;
            cluster.node(2).inject(last.bytes());
            cluster.run(1);
            cluster.node(2).send(WRITE);
            cluster.run(STALL_MS);
            assertFalse(cluster.node(2).ring.sender().hasBacklog());
            assertEquals(List.of(), nodesWith(cluster, "2:77"));
        }
    }

    @Test
    void shouldLeaveTheAcknowledgementOfABacklogToTheToken() {
        try (ScriptedRing cluster = ring(5)) {
            final int from = cluster.wire.size();
            cluster.node(2).send(IntStream.range(0, 200).toArray());
            cluster.run(100);
            cluster.nodes.forEach(node -> assertEquals(200, node.events.size()));
            assertTrue(cluster.wire.subList(from, cluster.wire.size()).stream()
                            .filter(sent -> isAcknowledgement(sent.bytes()))
                            .count()
                    <= 2 * cluster.nodes.size());
        }
    }

    /** Only node 2 knows of the quorum device yet. Its message waits for the next ring, as with C corosync. */
    @Test
    void shouldNumberOnlyWithTheTokenIfTwoQuorumsNeedNotShareANode() {
        try (ScriptedRing cluster = ring(2, 2, 2, 2, 2)) {
            cluster.node(2).ring.updateQuorumRule(new FencingDeadlineTest.Majority(2, 1));
            final long reserved = cluster.node(1).statistic("engine.reserved_frames");
            cluster.loss = hop -> true;
            cluster.node(2).send(WRITE);
            cluster.run(STALL_MS);
            assertTrue(cluster.node(2).ring.sender().hasBacklog());

            cluster.loss = hop -> false;
            cluster.run(STALL_MS);
            cluster.node(1).send(WRITE);
            cluster.run(STALL_MS);
            assertEquals(List.of("2:77", "1:77"), messages(cluster.node(2)));
            assertEquals(reserved, cluster.node(1).statistic("engine.reserved_frames"));
        }
    }
}
