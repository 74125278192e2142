package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Predicate;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that safe messages are delivered only once all members have them, including across membership changes. */
final class SafeDeliveryTest {
    private static ScriptedRing ring(final int nodes, final int firstSeq) {
        final ScriptedRing cluster = new ScriptedRing(
                        nodes, RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000), firstSeq)
                .withoutLinkState();
        form(cluster);
        return cluster;
    }

    private static void form(final ScriptedRing cluster) {
        cluster.form(cluster.nodes.stream().mapToInt(node -> node.id).toArray());
        cluster.run(2000);
        cluster.nodes.forEach(ScriptedNode::takeEvents);
    }

    private static Predicate<ScriptedRing.Hop> messagesTo(final int nodeId) {
        return hop -> hop.type() == TotemHeader.MCAST && hop.to().id == nodeId;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0x7fff_fff8, 0xffff_fff0, -2})
    void shouldWaitForTheLastMember(final int firstSeq) {
        try (ScriptedRing cluster = ring(3, firstSeq)) {
            cluster.loss = messagesTo(3);
            cluster.node(1).send(1);
            cluster.node(1).sendSafe(2);
            cluster.node(1).send(3);
            cluster.run(2000);
            assertEquals(List.of("1:1"), cluster.node(1).events);
            assertEquals(List.of("1:1"), cluster.node(2).events);
            cluster.loss = hop -> false;
            cluster.run(1000);
            cluster.nodes.forEach(node -> assertEquals(List.of("1:1", "1:2", "1:3"), node.events));
        }
    }

    /** Also covers loss at the representative, which does not know that delivery is blocked. */
    @ParameterizedTest
    @CsvSource({"1, 20", "1, 300", "3, 20", "3, 300"})
    void shouldDeliverWithinTwiceTheOutageDuration(final int lossyNode, final int lostMs) {
        try (ScriptedRing cluster = ring(3, 0)) {
            cluster.loss = messagesTo(lossyNode);
            cluster.node(2).sendSafe(1);
            cluster.run(lostMs);
            cluster.nodes.forEach(node -> assertEquals(List.of(), node.events));
            cluster.loss = hop -> false;
            cluster.run(lostMs + 5);
            cluster.nodes.forEach(node -> assertEquals(List.of("2:1"), node.events));
        }
    }

    /**
     * If the token rotated at full speed, the visits allowed for receiving a message would be used up in less than a
     * second.
     */
    @Test
    void shouldGiveAMemberAsMuchTimeForASafeMessageAsForAnother() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            form(cluster);
            cluster.loss = messagesTo(3);
            cluster.node(1).sendSafe(1);
            cluster.run(20_000);
            cluster.loss = hop -> false;
            cluster.run(10_000);
            cluster.nodes.forEach(node -> assertEquals(List.of("1:1"), node.events));
        }
    }

    @Test
    void shouldDeliverSafeMessageWithinOneMillisecond() {
        try (ScriptedRing cluster = ring(3, 0)) {
            cluster.node(1).sendSafe(1);
            cluster.runUntil(
                    "delivery to the sender", 1, all -> !all.node(1).events.isEmpty());
            cluster.runUntil("delivery to all", 1, all -> all.nodes.stream().noneMatch(node -> node.events.isEmpty()));
        }
    }

    @Test
    void shouldFallBackToAgreedWhenMemberLacksSafeDelivery() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(3).capabilities.remove(ProtocolExtension.SAFE_DELIVERY);
            form(cluster);
            cluster.loss = messagesTo(3);
            cluster.node(1).sendSafe(1);
            cluster.run(1000);
            assertEquals(List.of("1:1"), cluster.node(2).events);
            assertTrue(
                    cluster.sent(0, TotemHeader.MCAST).stream()
                            .allMatch(sent -> sent.isSkip() || (sent.getInt(41) & ~16) == 0),
                    "the guarantee field is 0, as from C nodes, except for the request for an acknowledgement");
        }
    }

    @Test
    void shouldDeliverUnconfirmedSafeMessageInTransitionalConfiguration() {
        try (ScriptedRing cluster = ring(3, 0)) {
            cluster.loss = messagesTo(3);
            cluster.node(1).send(1);
            cluster.node(1).sendSafe(2);
            cluster.node(2).send(3);
            cluster.run(1000);
            cluster.node(3).kill();
            cluster.runUntil(
                    "a ring of two",
                    20_000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals("1:1", events.getFirst());
            assertTrue(events.get(1).startsWith("trans "), events::toString);
            assertEquals(List.of("1:2", "2:3"), events.subList(2, 4));
            assertTrue(events.get(4).startsWith("regular "), events::toString);
            assertEquals(events, cluster.node(2).takeEvents());
        }
    }

    /** Node 2 has the message but never gets the token that confirms it as safe. Node 1 does. */
    @Test
    void shouldDeliverInOldConfigurationWhenAnyMemberConfirmedSafety() {
        try (ScriptedRing cluster = ring(3, 0)) {
            cluster.node(1).sendSafe(1);
            cluster.runUntil(
                    "delivery to the sender", 1000, all -> !all.node(1).events.isEmpty());
            assertTrue(cluster.node(2).events.isEmpty());
            cluster.node(3).kill();
            cluster.loss = hop -> hop.type() == TotemHeader.ORF_TOKEN;
            cluster.runUntil(
                    "loss of the ring",
                    10_000,
                    all -> all.node(1).ring.state() == RingState.GATHER
                            && all.node(2).ring.state() == RingState.GATHER);
            cluster.loss = hop -> false;
            cluster.runUntil(
                    "a ring of two",
                    20_000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            final List<String> events = cluster.node(2).takeEvents();
            assertEquals("1:1", events.getFirst());
            assertEquals(events, cluster.node(1).takeEvents());
        }
    }

    /**
     * Sets up a delivery after a gap. Node 4 crashes with a message that no other node has. Node 1 installs the
     * survivors' ring and delivers its own safe message after the gap. Node 2 has committed to that ring but loses the
     * token that would install it. Node 5, if present, is paused throughout.
     */
    private static void deliverAfterGap(final ScriptedRing cluster, final int losesMessages) {
        cluster.loss = hop -> hop.type() == TotemHeader.MCAST && (hop.bytes()[5] == 4 || hop.to().id == losesMessages);
        cluster.node(4).send(1);
        cluster.runUntil(
                "the message that is lost", 1000, all -> all.node(4).events.size() == 1);
        cluster.node(1).send(2);
        cluster.node(1).sendSafe(3);
        cluster.runUntil("the others", 1000, all -> all.node(4).events.size() == 2);
        cluster.run(5);
        cluster.nodes.stream().skip(4).forEach(ScriptedNode::pause);
        cluster.node(4).kill();
        cluster.loss = hop -> false;
        cluster.runUntil(
                "node 1 alone has the ring",
                20_000,
                all -> all.node(1).operational(1, 2, 3) && all.node(2).ring.state() == RingState.RECOVERY);
        assertEquals(List.of("1:2", "1:3"), cluster.node(1).events.subList(1, 3));
        loseToken(cluster);
    }

    /** Drops the token with which node 2 would install the ring that it has committed to. */
    private static void loseToken(final ScriptedRing cluster) {
        cluster.node(2).pause();
        cluster.run(1);
        cluster.node(2).discardPending();
        cluster.node(2).resumeFramesFirst();
    }

    /**
     * Node 2 receives the message during the recovery of a ring that it never installs. The nodes that do install it
     * deliver the message, so node 2 must too if it was safe.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepRecoveredMessagesOnlyWhenAllSupportSafeDelivery(final boolean allSafe) {
        try (ScriptedRing cluster =
                new ScriptedRing(4, RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000))) {
            if (!allSafe) {
                cluster.node(3).capabilities.remove(ProtocolExtension.SAFE_DELIVERY);
            }
            form(cluster);
            cluster.loss = messagesTo(2);
            cluster.node(1).sendSafe(1);
            cluster.run(5);
            cluster.node(4).kill();
            cluster.runUntil("loss of the ring", 10_000, all -> all.node(2).ring.state() == RingState.GATHER);
            cluster.loss = hop -> false;
            cluster.runUntil(
                    "node 1 alone has the ring",
                    20_000,
                    all -> all.node(1).operational(1, 2, 3) && all.node(2).ring.state() == RingState.RECOVERY);
            loseToken(cluster);
            cluster.loss = hop -> hop.from() == 2 || hop.to().id == 2;
            cluster.runUntil("node 2 alone", 30_000, all -> all.node(2).operational(2));
            assertEquals(allSafe, cluster.node(2).events.contains("1:1"), cluster.node(2).events::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldDeliverMessagesOthersDeliveredInUninstalledRing(final int losesMessages) {
        try (ScriptedRing cluster = ring(4, 0)) {
            deliverAfterGap(cluster, losesMessages);
            cluster.loss = hop -> hop.from() == 2 || hop.to().id == 2;
            cluster.runUntil("node 2 alone", 30_000, all -> all.node(2).operational(2));
            final List<String> events = cluster.node(2).takeEvents();
            assertTrue(
                    events.getFirst().startsWith("trans ") && events.getFirst().contains("members [2]"),
                    events::toString);
            assertEquals(List.of("1:2", "1:3"), events.subList(1, 3));
        }
    }

    /** Node 5 never saw the interrupted ring, and comes from the same old ring as nodes 2 and 3. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void shouldPropagateOwedMessagesAfterGap(final int losesMessages) {
        try (ScriptedRing cluster = ring(5, 0)) {
            deliverAfterGap(cluster, losesMessages);
            cluster.node(5).discardPending();
            cluster.node(5).resumeTimersFirst();
            cluster.runUntil(
                    "one ring",
                    40_000,
                    all -> all.nodes.stream().allMatch(node -> node.id == 4 || node.operational(1, 2, 3, 5)));
            final List<String> events = cluster.node(2).takeEvents();
            assertTrue(
                    events.getFirst().startsWith("trans ") && events.getFirst().contains("members [2, 3, 5]"),
                    events::toString);
            assertEquals(List.of("1:2", "1:3"), events.subList(1, 3));
            assertEquals(events, cluster.node(3).takeEvents());
            assertEquals(events, cluster.node(5).takeEvents());
        }
    }
}
