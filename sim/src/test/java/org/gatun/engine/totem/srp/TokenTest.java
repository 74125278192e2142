package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests token handling in a three-node ring: hold, token loss, message retransmission and flow control. */
final class TokenTest {
    private static ScriptedRing ring(final int firstSeq) {
        return form(new ScriptedRing(3, RingSettings.ofThreeNodes(), firstSeq));
    }

    /** Returns a ring that never parks its token, like one with a member of an earlier version. */
    private static ScriptedRing ringWithoutReservations() {
        final ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes());
        cluster.node(3).capabilities.remove(ProtocolExtension.RESERVATIONS);
        return form(cluster);
    }

    private static ScriptedRing form(final ScriptedRing cluster) {
        cluster.form(1, 2, 3);
        cluster.run(2000);
        cluster.nodes.forEach(ScriptedNode::takeEvents);
        return cluster;
    }

    @Test
    void shouldHoldAnIdleToken() {
        try (ScriptedRing cluster = ring(0)) {
            final int from = cluster.wire.size();
            cluster.run(6850);
            final List<ScriptedRing.Sent> tokens = cluster.sent(from, TotemHeader.ORF_TOKEN);
            assertEquals(30, tokens.size(), "one rotation each 685 ms");
            assertEquals(10, cluster.sent(from, TotemHeader.MERGE_DETECT).size());
            assertTrue(cluster.sent(from, TotemHeader.MERGE_DETECT).stream().allMatch(sent -> sent.from() == 1));
            assertTrue(cluster.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeferTheTokenUntilItIsResumedOrForAFifthOfItsTimeout(final boolean resumes) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(1).capabilities.clear();
            form(cluster);
            final ScriptedNode node = cluster.node(2);
            final int from = cluster.wire.size();
            node.ring.deferToken(node.nowNs());
            cluster.node(3).send(1);
            cluster.run(resumes ? 10 : node.parameters.token() / 5 - 1);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.MCAST));
            if (resumes) {
                node.ring.resumeToken();
            }
            cluster.run(2);
            assertEquals(1, cluster.sent(from, TotemHeader.MCAST).size());
            cluster.run(2L * node.parameters.token());
            assertEquals(List.of(), cluster.sent(from, TotemHeader.JOIN));
        }
    }

    @Test
    void shouldRequestMissingMessagesWithADeferredToken() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(1).capabilities.clear();
            form(cluster);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3;
            cluster.node(3).ring.deferToken(cluster.node(3).nowNs());
            cluster.node(2).send(1);
            cluster.run(10);
            final int from = cluster.wire.size();
            cluster.node(3).ring.resumeToken();
            cluster.run(1);
            assertEquals(1, cluster.sent(from, TotemHeader.ORF_TOKEN).getFirst().orfToken().entries);
        }
    }

    @Test
    void shouldNotDeferTheTokenWithoutACMember() {
        try (ScriptedRing cluster = ringWithoutReservations()) {
            final int from = cluster.wire.size();
            cluster.node(2).ring.deferToken(cluster.node(2).nowNs());
            cluster.node(3).send(1);
            cluster.run(2);
            assertEquals(1, cluster.sent(from, TotemHeader.MCAST).size());
        }
    }

    @Test
    void shouldSuppressMergeDetectUnderBackPressure() {
        try (ScriptedRing cluster = ring(0)) {
            final int from = cluster.wire.size();
            cluster.node(1).backPressured = true;
            cluster.run(2000);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.MERGE_DETECT));
            cluster.node(1).backPressured = false;
            cluster.run(2000);
            assertNotEquals(List.of(), cluster.sent(from, TotemHeader.MERGE_DETECT));
        }
    }

    @Test
    void shouldHoldFromTheThirtyFirstUnchangedToken() {
        try (ScriptedRing cluster = ringWithoutReservations()) {
            cluster.node(1).send(1);
            cluster.run(2);
            final long received = cluster.node(1).statistic("srp.orf_token_rx");
            cluster.run(300);
            final List<ScriptedRing.Sent> tokens = cluster.sent(0, TotemHeader.ORF_TOKEN);
            final int last = tokens.getLast().orfToken().seq;
            final long unchanged = tokens.stream()
                    .filter(sent -> sent.to() == 1 && sent.orfToken().seq == last)
                    .count();
            assertEquals(32, unchanged, "tokens with an unchanged seq, including the one that changed it");
            assertTrue(cluster.node(1).statistic("srp.orf_token_rx") > received);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldReleaseHeldTokenWhenMessageIsQueued(final int sender) {
        try (ScriptedRing cluster = ringWithoutReservations()) {
            final int from = cluster.wire.size();
            assertTrue(cluster.node(sender).send(42, 43));
            cluster.run(1);
            for (final ScriptedNode node : cluster.nodes) {
                assertEquals(List.of(sender + ":42", sender + ":43"), node.takeEvents());
            }
            assertEquals(1, cluster.sent(from, TotemHeader.HOLD_CANCEL).size());
            assertEquals(1, cluster.node(sender).statistic("srp.token_hold_cancel_tx"));
            final List<ScriptedRing.Sent> tokens = cluster.sent(from, TotemHeader.ORF_TOKEN);
            assertEquals(1, tokens.getFirst().from());
            assertEquals(2, tokens.getFirst().to());
            assertEquals(tokens.getFirst().orfToken().seq + 2, tokens.getLast().orfToken().seq);
        }
    }

    /** Uses random senders, and random other nodes that cancel the hold in between. */
    @Test
    void shouldNeverDelayMessageDuringTokenHold() {
        final Random random = new Random(7);
        try (ScriptedRing cluster = ring(0)) {
            for (int i = 0; i < 1000; i++) {
                if (random.nextInt(4) == 0) {
                    cluster.node(1 + random.nextInt(3)).ring.requestTokenCallback();
                }
                cluster.runNs(random.nextLong((random.nextBoolean() ? 30 : 1500) * ScriptedRing.MS));
                final String message = 1 + random.nextInt(3) + ":" + i;
                cluster.node(message.charAt(0) - '0').send(i);
                cluster.runUntil(message, 2, all -> all.nodes.stream().allMatch(node -> node.events.contains(message)));
                cluster.nodes.forEach(ScriptedNode::takeEvents);
            }
        }
    }

    @Test
    void shouldNotFreeMessagesThatANodeMisses() {
        try (ScriptedRing cluster = ring(0)) {
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 2;
            cluster.node(3).send(7);
            cluster.run(20);
            assertEquals(List.of(), cluster.node(2).takeEvents());
            cluster.loss = hop -> false;
            cluster.run(2000);
            assertEquals(List.of("3:7"), cluster.node(2).takeEvents());
        }
    }

    @Test
    void shouldCallBackOnceWhenATokenCallbackIsRequested() {
        try (ScriptedRing cluster = ring(0)) {
            cluster.node(3).ring.requestTokenCallback();
            cluster.run(1);
            assertEquals(1, cluster.node(3).tokenCallbacks);
            cluster.run(2000);
            assertEquals(1, cluster.node(3).tokenCallbacks);
        }
    }

    @Test
    void shouldRetransmitLostToken() {
        try (ScriptedRing cluster = ring(0)) {
            final boolean[] lost = new boolean[1];
            cluster.loss = hop -> {
                final boolean first = hop.type() == TotemHeader.ORF_TOKEN && hop.from() == 2 && !lost[0];
                lost[0] |= first;
                return first;
            };
            cluster.runUntil("a loss", 1000, all -> lost[0]);
            final ScriptedRing.Sent token = cluster.wire.getLast();
            final int from = cluster.wire.size();
            cluster.run(900);
            final ScriptedRing.Sent again = cluster.sent(from, TotemHeader.ORF_TOKEN).stream()
                    .filter(sent -> sent.from() == 2)
                    .findFirst()
                    .orElseThrow();
            assertArrayEquals(
                    Arrays.copyOf(token.bytes(), OrfToken.LENGTH), Arrays.copyOf(again.bytes(), OrfToken.LENGTH));
            assertEquals(token.orfToken().delays + 1, again.orfToken().delays);
            assertEquals(869, (again.timeNs() - token.timeNs()) / ScriptedRing.MS);
            cluster.run(10_000);
            assertTrue(cluster.nodes.stream().allMatch(node -> node.operational(1, 2, 3) && node.tokensLost.isEmpty()));
        }
    }

    /** A path that loses long packets would also lose a token that is full of requests. */
    @ParameterizedTest
    @ValueSource(ints = {0, 0xffff_fff0})
    void shouldKeepTheTokenShortWhileNoRequestedMessageArrives(final int firstSeq) {
        try (ScriptedRing cluster = ring(firstSeq)) {
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 1;
            for (int i = 1; i <= 40; i++) {
                cluster.node(2).send(i);
            }
            cluster.run(50);
            final int from = cluster.wire.size();
            cluster.run(100);
            assertEquals(
                    4,
                    cluster.sent(from, TotemHeader.ORF_TOKEN).stream()
                            .mapToInt(sent -> sent.orfToken().entries)
                            .max()
                            .orElseThrow());
            cluster.loss = hop -> false;
            cluster.run(100);
            assertEquals(40, cluster.node(1).takeEvents().size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0x7fff_fff0, 0xffff_fff0, -300})
    void shouldRequestRetransmissionOnSecondVisit(final int firstSeq) {
        try (ScriptedRing cluster = ring(firstSeq)) {
            final ScriptedNode sender = cluster.node(2);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 1;
            sender.send(1, 2, 3);
            final int from = cluster.wire.size();
            cluster.runUntil(
                    "a request",
                    100,
                    all -> all.sent(from, TotemHeader.ORF_TOKEN).stream()
                            .anyMatch(sent -> sent.orfToken().entries > 0));
            final ScriptedRing.Sent request = cluster.wire.getLast();
            assertEquals(1, request.from());
            final OrfToken token = request.orfToken();
            assertEquals(3, token.entries);
            assertEquals(token.seq, token.entrySeq[2]);
            assertEquals(token.seq - 3, token.aru);
            assertEquals(1, token.aruAddr);
            assertEquals(
                    2,
                    cluster.sent(from, TotemHeader.ORF_TOKEN).stream()
                            .filter(sent -> sent.from() == 1 && sent.orfToken().seq == token.seq)
                            .count());
            cluster.loss = hop -> false;
            cluster.run(2);
            assertEquals(
                    3,
                    cluster.node(2).statistic("srp.mcast_retx")
                            + cluster.node(3).statistic("srp.mcast_retx"));
            for (final ScriptedNode node : cluster.nodes) {
                assertEquals(List.of("2:1", "2:2", "2:3"), node.takeEvents());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0x7fff_ff00, 0xffff_ff00, -3000})
    void shouldKeepTotalOrderAndRespectWindow(final int firstSeq) {
        try (ScriptedRing cluster = ring(firstSeq)) {
            final int from = cluster.wire.size();
            final int each = 1500;
            for (final ScriptedNode node : cluster.nodes) {
                assertTrue(node.send(IntStream.range(0, each).toArray()));
            }
            cluster.run(200);
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals(3 * each, events.size());
            assertEquals(events, cluster.node(2).takeEvents());
            assertEquals(events, cluster.node(3).takeEvents());
            int inVisit = 0;
            int most = 0;
            for (final ScriptedRing.Sent sent : cluster.wire.subList(from, cluster.wire.size())) {
                inVisit = sent.type() == TotemHeader.MCAST ? inVisit + (sent.isSkip() ? 0 : 1) : 0;
                most = Math.max(most, inVisit);
                assertTrue(sent.type() != TotemHeader.ORF_TOKEN || sent.orfToken().fcc <= 50);
            }
            assertEquals(17, most);
            cluster.run(20);
            final OrfToken idle =
                    cluster.sent(from, TotemHeader.ORF_TOKEN).getLast().orfToken();
            assertEquals(0, idle.backlog);
            assertEquals(0, idle.fcc);
            assertEquals(idle.seq, idle.aru);
            assertEquals(0, idle.aruAddr);
        }
    }

    @Test
    void shouldGatherOnForeignMessage() {
        try (ScriptedRing cluster = ring(0)) {
            final ScriptedNode node = cluster.node(2);
            final MemorySegment foreign = MemorySegment.ofArray(new byte[McastMessage.LENGTH]);
            McastMessage.write(new Frame().wrap(foreign, 0, McastMessage.LENGTH), TotemHeader.NOT_ENCAPSULATED, 9, 0);
            node.inject((byte[]) foreign.heapBase().orElseThrow());
            cluster.run(node.parameters.join());
            assertEquals(RingState.OPERATIONAL, node.ring.state());
            node.inject((byte[]) foreign.heapBase().orElseThrow());
            assertEquals(RingState.GATHER, node.ring.state());
            assertEquals(GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL, node.gathers.getLast());
            cluster.runUntil(
                    "the ring without the non-member",
                    10_000,
                    all -> all.nodes.stream().allMatch(any -> any.operational(1, 2, 3)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 16_384, 0x4000_0000, Integer.MIN_VALUE})
    void shouldDropTokenWithSeqOutsideWindow(final int distance) {
        try (ScriptedRing cluster = ringWithoutReservations()) {
            final ScriptedNode node = cluster.node(2);
            final OrfToken token =
                    cluster.sent(0, TotemHeader.ORF_TOKEN).getLast().orfToken();
            token.seq += distance;
            token.tokenSeq += 10;
            token.encode(1);
            node.inject((byte[]) token.encoded.segment().heapBase().orElseThrow());
            assertEquals(1, node.statistic("srp.rx_msg_dropped"));
            cluster.run(10_000);
            assertTrue(cluster.nodes.stream().allMatch(any -> any.operational(1, 2, 3) && any.tokensLost.isEmpty()));
        }
    }

    @Test
    void shouldStopClientsBeforeTheQueueIsFull() {
        try (ScriptedRing cluster = ring(0)) {
            final ScriptedNode node = cluster.node(2);
            final int capacity = node.ring.sender().queueCapacity();
            assertEquals(2974, capacity);
            assertEquals(capacity - 2, node.sendQueue().available());
            assertTrue(node.send(new int[capacity - 1]));
            assertFalse(node.sendQueue().isFull());
            assertEquals(0, node.sendQueue().available());
            cluster.run(100);
            assertEquals(capacity - 2, node.sendQueue().available());
        }
    }

    @Test
    void shouldCancelHoldOnRetransmitWhenConfigured() {
        try (ScriptedRing cluster = new ScriptedRing(
                3,
                RingSettings.ofThreeNodes()
                        .with("fail_recv_const", 1_000_000)
                        .with("cancel_token_hold_on_retransmit", "yes"))) {
            cluster.form(1, 2, 3);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3;
            cluster.node(2).send(1);
            cluster.run(500);
            final int from = cluster.wire.size();
            cluster.run(100);
            assertTrue(cluster.sent(from, TotemHeader.ORF_TOKEN).size() > 100, "the token keeps circulating");
            cluster.loss = hop -> false;
            cluster.run(2);
            assertTrue(cluster.node(3).takeEvents().contains("2:1"));
        }
    }

    @Test
    void shouldDeferMessagesUntilSynchronised() {
        try (ScriptedRing cluster = ring(0)) {
            final ScriptedNode node = cluster.node(1);
            cluster.node(3).ring.forceGather();
            cluster.runUntil("a gathering node", 10_000, all -> node.ring.state() == RingState.GATHER);
            node.send(5);
            cluster.runUntil(
                    "a new ring",
                    10_000,
                    all -> !all.node(1).ring.ringId().toString().equals("1.d")
                            && all.nodes.stream().allMatch(any -> any.operational(1, 2, 3)));
            cluster.run(1000);
            final List<String> events = node.takeEvents();
            assertEquals("1:5", events.getLast(), "after the configurations");
            assertEquals(events, cluster.node(2).takeEvents());
            assertNotEquals(0, node.statistic("srp.operational_entered"));
        }
    }
}
