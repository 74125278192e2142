package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parked token and its reservations: owners, lost frames, dead paths, crashes and partitions. */
final class ReservationTest {
    private static final int IDLE_MS = 1500;
    private static final int PROMPT_MS = 5;
    /** A few probe timeouts; far below the hold time of 685 ms. */
    private static final int REPAIRED_MS = 15;

    private int messages;

    private static ScriptedRing ring(final int size, final int... withoutCapabilities) {
        final ScriptedRing cluster = new ScriptedRing(size, RingSettings.ofThreeNodes());
        Arrays.stream(withoutCapabilities).forEach(id -> cluster.node(id).capabilities = Set.of());
        return form(cluster);
    }

    static ScriptedRing form(final ScriptedRing cluster) {
        cluster.nodes.forEach(node -> cluster.form(node.id));
        cluster.run(2000);
        for (final ScriptedNode node : cluster.nodes) {
            assertEquals(cluster.nodes.size(), node.ring.members().length);
            node.ring.updateQuorumRule(new FencingDeadlineTest.Majority(cluster.nodes.size(), 0));
            node.takeEvents();
            node.gathers.clear();
        }
        return cluster;
    }

    /**
     * Returns every link direction in rings of 4 and 7 nodes, except from a member to its successor, without which no
     * ring survives.
     */
    static List<Arguments> directions() {
        final List<Arguments> directions = new ArrayList<>();
        for (final int size : new int[] {4, 7}) {
            for (int from = 1; from <= size; from++) {
                for (int skip = 1; skip < size - 1; skip++) {
                    directions.add(Arguments.of(size, from, (from + skip) % size + 1));
                }
            }
        }
        return directions;
    }

    /**
     * Drops all frames in one direction, except messages to the predecessor. In Totem, a node's successor is the first
     * to serve its retransmission requests, so these messages would arrive only after a stall.
     */
    private static void cut(final ScriptedRing cluster, final int from, final int to) {
        final boolean toPredecessor = to % cluster.nodes.size() + 1 == from;
        cluster.loss =
                hop -> hop.from() == from && hop.to().id == to && !(toPredecessor && hop.type() == TotemHeader.MCAST);
    }

    /** Sends a message, and returns the one-way delays until all members have delivered it. */
    private long hops(final ScriptedRing cluster, final int sender) {
        final long startNs = cluster.nowNs();
        final String message = sender + ":" + ++messages;
        cluster.node(sender).send(messages);
        cluster.runUntil(message, 3000, all -> all.nodes.stream().allMatch(node -> node.events.contains(message)));
        return Math.ceilDiv(cluster.nowNs() - startNs, cluster.latencyNs);
    }

    /** Like {@link #hops}, but does not count the sender's wait for an acknowledgement. */
    private long hopsToOthers(final ScriptedRing cluster, final int sender) {
        final long startNs = cluster.nowNs();
        final long[] lastNs = {startNs};
        cluster.onDelivery = (node, _, _) -> lastNs[0] = node == sender ? lastNs[0] : cluster.nowNs();
        hops(cluster, sender);
        return Math.ceilDiv(lastNs[0] - startNs, cluster.latencyNs);
    }

    /** Sends a message on the idle ring and returns the milliseconds until all members have delivered it. */
    private long wake(final ScriptedRing cluster, final int sender) {
        cluster.run(IDLE_MS);
        return hops(cluster, sender) * cluster.latencyNs / ScriptedRing.MS;
    }

    private void takeTurns(final ScriptedRing cluster, final int... senders) {
        for (final int sender : senders) {
            wake(cluster, sender);
        }
        cluster.run(100);
    }

    private void assertSameRingAndOrder(final ScriptedRing cluster) {
        cluster.run(10_000);
        for (final ScriptedNode node : cluster.nodes) {
            assertEquals(List.of(), node.gathers);
            assertEquals(messages, node.events.size());
            assertEquals(cluster.node(1).events, node.events);
        }
    }

    private static Frame frame(final byte[] bytes) {
        return new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    private static int envelope(final byte[] bytes) {
        return bytes[3] == TotemHeader.HOLD_CANCEL ? ExtensionEnvelope.frameType(frame(bytes)) : ExtensionEnvelope.NONE;
    }

    static boolean isAcknowledgement(final byte[] bytes) {
        return envelope(bytes) == ExtensionEnvelope.ACKNOWLEDGEMENT;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldDeliverToTheOthersAfterOneHopAndToASoleSenderAfterTwo(final int sender) {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 1, 2, 3, sender, sender, sender, sender);
            cluster.run(60_000);
            assertEquals(2, hops(cluster, sender));
            cluster.run(100);
            assertEquals(1, hopsToOthers(cluster, sender));
            assertSameRingAndOrder(cluster);
        }
    }

    /** A pmxcfs write is a burst of messages, each sent when the previous one has been delivered. */
    @Test
    void shouldGiveEachBurstAnExclusiveReservationAtItsFirstMessage() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 2, 2, 2, 2);
            for (final int sender : new int[] {3, 2, 1, 3}) {
                cluster.run(IDLE_MS);
                assertTrue(hopsToOthers(cluster, sender) <= 3);
                for (int i = 0; i < 5; i++) {
                    assertEquals(1, hopsToOthers(cluster, sender));
                }
            }
            assertSameRingAndOrder(cluster);
        }
    }

    @Test
    void shouldDropAnOwnerThatHasStoppedSending() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 1, 2, 3);
            for (int i = 0; i < 40; i++) {
                hops(cluster, 2 + i % 2);
            }
            cluster.run(100);
            hops(cluster, 2);
            assertEquals(1, hopsToOthers(cluster, 3));
            assertEquals(1, hopsToOthers(cluster, 2));
        }
    }

    @Test
    void shouldRotateOnceAfterAMessageAndThenHold() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 1, 2, 3);
            final int from = cluster.wire.size();
            hops(cluster, 2);
            cluster.run(600);
            assertEquals(3, cluster.sent(from, TotemHeader.ORF_TOKEN).size());
            assertTrue(cluster.sent(from, TotemHeader.HOLD_CANCEL).stream()
                    .allMatch(sent -> isAcknowledgement(sent.bytes())));
            assertEquals(1, cluster.sent(from, TotemHeader.MERGE_DETECT).size());
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 2", "4, 3", "5, 4", "6, 6", "8, 8"})
    void shouldSendOneAcknowledgementFromEachReceiverAndInALargeRingFromTheSender(
            final int size, final int acknowledgements) {
        try (ScriptedRing cluster = ring(size)) {
            takeTurns(cluster, 2, 2, 2, 2);
            assertEquals(acknowledgements, countAcknowledgements(cluster, 2));
        }
    }

    @Test
    void shouldNotAcknowledgeAMessageForWhichItSkips() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 1, 2, 3, 1, 2, 3);
            assertEquals(1, countAcknowledgements(cluster, 1));
            assertEquals(0, countAcknowledgements(cluster, 1));
        }
    }

    private long countAcknowledgements(final ScriptedRing cluster, final int sender) {
        final int from = cluster.wire.size();
        assertEquals(cluster.nodes.size() <= 5 ? 2 : 3, hops(cluster, sender));
        cluster.run(100);
        return cluster.sent(from, TotemHeader.HOLD_CANCEL).stream()
                .filter(sent -> isAcknowledgement(sent.bytes()))
                .count();
    }

    @Test
    void shouldDeliverAfterASecondRotationIfAcknowledgementsAreLost() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 2, 2, 2, 2);
            cluster.loss = hop -> isAcknowledgement(hop.bytes());
            final int from = cluster.wire.size();
            assertTrue(hops(cluster, 2) * cluster.latencyNs <= REPAIRED_MS * ScriptedRing.MS);
            cluster.run(100);
            assertEquals(6, cluster.sent(from, TotemHeader.ORF_TOKEN).size());
        }
    }

    @Test
    void shouldNotWaitIfOnlyItIsQuorateAlone() {
        try (ScriptedRing cluster = ring(2)) {
            final QuorumRule rule = new QuorumRule() {
                @Override
                public Outcome apply(final int[] partition) {
                    return IntStream.of(partition).anyMatch(id -> id == 2) ? Outcome.UNCHANGED : Outcome.LOST;
                }

                @Override
                public int votesOf(final int nodeId) {
                    return nodeId;
                }

                @Override
                public long quorumVotes() {
                    return 2;
                }
            };
            cluster.nodes.forEach(node -> node.ring.updateQuorumRule(rule));
            takeTurns(cluster, 2, 2, 2, 2);
            assertEquals(1, hops(cluster, 2));
        }
    }

    @Test
    void shouldIgnoreAnAcknowledgementOfAnotherRing() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 2, 2, 2, 2);
            final byte[] stale = cluster.sent(0, TotemHeader.HOLD_CANCEL).reversed().stream()
                    .map(ScriptedRing.Sent::bytes)
                    .filter(ReservationTest::isAcknowledgement)
                    .findFirst()
                    .orElseThrow();
            frame(stale).putInt(ExtensionEnvelope.RING_BODY, frame(stale).getInt(ExtensionEnvelope.RING_BODY) + 1);
            final byte[] current = stale.clone();
            stale[ExtensionEnvelope.BODY + Integer.BYTES]--;
            final ScriptedNode node = cluster.node(2);
            node.takeEvents();
            cluster.loss = hop -> true;
            node.send(1);
            cluster.run(1);
            node.inject(stale);
            cluster.run(1);
            assertEquals(List.of(), node.events);
            node.inject(current);
            cluster.run(1);
            assertEquals(List.of("2:1"), node.events);
        }
    }

    /** Loses each frame of a short exchange in turn, on each path: requests, grants, messages, skips and tokens. */
    @ParameterizedTest
    @CsvSource({"2, 0", "3, 0", "3, -40", "7, 2147483600"})
    void shouldRepairAnySingleLossWithinAFewProbeTimeouts(final int size, final int firstSeq) {
        try (ScriptedRing cluster = form(new ScriptedRing(size, RingSettings.ofThreeNodes(), firstSeq))) {
            cluster.recording = false;
            final int[] senders = IntStream.concat(IntStream.rangeClosed(1, size), IntStream.of(2, 2, 2, 2, 2, size, 1))
                    .toArray();
            final int[] untilLoss = {0};
            cluster.loss = hop -> untilLoss[0]-- == 0;
            for (int lost = 0; untilLoss[0] <= 0; lost++) {
                untilLoss[0] = lost;
                for (final int sender : senders) {
                    final long tookMs = hops(cluster, sender) * cluster.latencyNs / ScriptedRing.MS;
                    assertTrue(tookMs <= REPAIRED_MS, "lost=" + lost + ", sender=" + sender + ", ms=" + tookMs);
                    cluster.run(lost % 2 * REPAIRED_MS);
                }
                cluster.run(100);
            }
            assertSameRingAndOrder(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {ExtensionEnvelope.RESERVATION_REQUEST, ExtensionEnvelope.RESERVATION_GRANT})
    void shouldSendWithTheTokenIfNoRequestOrNoGrantArrives(final int type) {
        try (ScriptedRing cluster = ring(7)) {
            cluster.loss = hop -> envelope(hop.bytes()) == type;
            for (int i = 0; i < 21; i++) {
                assertTrue(wake(cluster, 1 + i * 3 % 7) <= REPAIRED_MS);
            }
            assertSameRingAndOrder(cluster);
        }
    }

    /** The probes for the other sender arrive before the requester's timer expires. */
    @Test
    void shouldNotStarveARequesterWhileAnotherNodeKeepsSending() {
        try (ScriptedRing cluster = ring(4)) {
            takeTurns(cluster, 2, 2, 2, 2);
            cluster.loss = hop -> envelope(hop.bytes()) == ExtensionEnvelope.RESERVATION_REQUEST && hop.from() == 3;
            cluster.node(3).send(0);
            for (int i = 0; i < 50; i++) {
                cluster.node(2).send(i);
                cluster.runNs(200_000);
            }
            assertTrue(cluster.node(1).events.contains("3:0"));
        }
    }

    @ParameterizedTest
    @MethodSource("directions")
    void shouldKeepTheRingAndDeliverPromptlyWithOneDeadDirection(final int size, final int from, final int to) {
        try (ScriptedRing cluster = ring(size)) {
            cluster.recording = false;
            cut(cluster, from, to);
            for (int other = 1; other <= size; other++) {
                for (final int sender : new int[] {other, from, to}) {
                    final long tookMs = wake(cluster, sender);
                    assertTrue(tookMs <= REPAIRED_MS, "sender=" + sender + ", ms=" + tookMs);
                }
            }
            assertSameRingAndOrder(cluster);
        }
    }

    @Test
    void shouldNotWaitForARecentSenderWhoseIpMulticastsAreLost() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.usesIpMulticast = true;
            takeTurns(cluster, 3, 1, 3);
            cluster.loss = hop -> hop.from() == 3 && hop.type() == TotemHeader.MCAST;
            assertTrue(wake(cluster, 1) <= PROMPT_MS);
        }
    }

    @ParameterizedTest
    @MethodSource("directions")
    void shouldReserveNothingInAMixedRing(final int size, final int from, final int to) {
        try (ScriptedRing cluster = ring(size, 2)) {
            cut(cluster, from, to);
            final int start = cluster.wire.size();
            for (final int sender : new int[] {from, to, from, to}) {
                final long tookMs = wake(cluster, sender);
                // A hold cancel that misses the representative is slow in C corosync, too.
                assertTrue(tookMs <= PROMPT_MS || sender == from && to == 1, "sender=" + sender + ", ms=" + tookMs);
            }
            assertSameRingAndOrder(cluster);
            assertTrue(cluster.wire.subList(start, cluster.wire.size()).stream()
                    .noneMatch(sent -> envelope(sent.bytes()) != ExtensionEnvelope.NONE || sent.isSkip()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RESERVATIONS", "RELAYED_SKIPS"})
    void shouldReserveNothingWithAMemberOfAnEarlierVersion(final ProtocolExtension lacking) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(3).capabilities.remove(lacking);
            takeTurns(form(cluster), 1, 2, 3, 2);
            assertSameRingAndOrder(cluster);
            cluster.nodes.forEach(node -> assertEquals(0, node.statistic("engine.reserved_frames")));
        }
    }

    @Test
    void shouldIgnoreReplayedAndDamagedRequestsAndGrants() {
        try (ScriptedRing cluster = ring(4)) {
            takeTurns(cluster, 2, 3, 4, 4, 4, 4, 2);
            final List<ScriptedRing.Sent> recorded = cluster.wire.stream()
                    .filter(sent -> envelope(sent.bytes()) >= ExtensionEnvelope.RESERVATION_REQUEST)
                    .toList();
            assertTrue(recorded.size() > 6);
            final Random random = new Random(1);
            for (final ScriptedRing.Sent sent : recorded.reversed()) {
                cluster.run(PROMPT_MS);
                for (int length = ExtensionEnvelope.BODY; length <= sent.bytes().length; length++) {
                    cluster.node(sent.to() == 0 ? sent.from() % 4 + 1 : sent.to())
                            .inject(Arrays.copyOf(sent.bytes(), length));
                }
                // A replayed request is served like a new one, which may unpark the token for a moment.
                cluster.run(envelope(sent.bytes()) == ExtensionEnvelope.RESERVATION_REQUEST ? PROMPT_MS : 0);
                assertTrue(hops(cluster, 1 + random.nextInt(4)) <= 4);
            }
            assertSameRingAndOrder(cluster);
        }
    }

    /** The survivors' messages wait behind the numbers of the crashed owner, which recovery treats as lost. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldDeliverTheSurvivorsMessagesWhenAnOwnerCrashes(final int crashed) {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 1, 2, 3, 1, 2, 3);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            cluster.node(crashed).pause();
            final List<ScriptedNode> survivors =
                    cluster.nodes.stream().filter(node -> node.id != crashed).toList();
            for (int i = 0; i < 40; i++) {
                survivors.get(i % 2).send(i);
                cluster.runNs(100_000);
            }
            cluster.run(15_000);
            final List<String> events = survivors.getFirst().events;
            assertEquals(events, survivors.getLast().events);
            for (int first = 0; first < 2; first++) {
                final String prefix = survivors.get(first).id + ":";
                assertEquals(
                        IntStream.iterate(first, i -> i < 40, i -> i + 2)
                                .mapToObj(i -> prefix + i)
                                .toList(),
                        events.stream()
                                .filter(event -> event.startsWith(prefix))
                                .toList());
            }
        }
    }

    /** A message that is numbered in this ring reaches no other node if they have formed the next one without it. */
    @ParameterizedTest
    @CsvSource({"1, 0, 3", "2, 0, 3", "1, 900, 0", "2, 900, 0"})
    void shouldDeliverNothingAndSoonStopNumberingAtASoleSenderThatIsCutOff(
            final int sender, final int silenceMs, final int most) {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, sender, sender, sender, sender);
            final ScriptedNode node = cluster.node(sender);
            node.takeEvents();
            node.clearStatistics();
            cluster.loss = hop -> hop.from() == sender || hop.to() == node;
            cluster.run(silenceMs);
            for (int i = 0; i < 1000; i++) {
                node.send(i);
                cluster.run(1);
            }
            assertEquals(RingState.OPERATIONAL, node.ring.state());
            assertEquals(List.of(), node.events);
            assertEquals(most, node.statistic("engine.reserved_frames"));
        }
    }

    /** Requests of the others use up the numbers that the representative may grant. It then sends with the parked token. */
    @Test
    void shouldDeliverNothingAtARepresentativeThatIsCutOffBetweenTwoVisits() {
        for (int before = 40; before <= 60; before++) {
            try (ScriptedRing cluster = ring(7)) {
                takeTurns(cluster, 2, 3, 4, 5, 6, 7);
                cluster.run(100);
                cluster.latencyNs = 1000;
                final ScriptedNode node = cluster.node(1);
                for (int i = 0; i < before; i++) {
                    cluster.node(2 + i % 6).send(i);
                    cluster.runNs(6 * cluster.latencyNs);
                }
                node.takeEvents();
                cluster.loss = hop -> true;
                // A token that is still on its way may number the message, as in C corosync.
                cluster.runNs(2 * cluster.latencyNs);
                node.send(-1);
                cluster.run(IDLE_MS);
                assertFalse(node.events.contains("1:-1"), "after " + before + " messages");
            }
        }
    }

    /** A backlog makes the representative take up the token that it holds. */
    @ParameterizedTest
    @CsvSource({"1, 1, false", "2, 1, false", "1, 40, false", "1, 1, true"})
    void shouldUseNeitherAReservationNorAHeldTokenAfterAPause(
            final int sender, final int count, final boolean isMixed) {
        try (ScriptedRing cluster = isMixed ? ring(3, 3) : ring(3)) {
            takeTurns(cluster, sender, sender, sender, sender);
            final ScriptedNode node = cluster.node(sender);
            node.takeEvents();
            node.pause();
            cluster.run(20_000);
            cluster.loss = hop -> true;
            node.discardPending();
            final int from = cluster.wire.size();
            node.send(new int[count]);
            node.resumeTimersFirst();
            assertTrue(
                    cluster.sent(from, TotemHeader.MCAST).stream().allMatch(sent -> ScriptedRing.isSkip(sent.bytes())));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotUseATokenThatHasWaitedForLongerThanItsTimeout(final boolean isMixed) {
        try (ScriptedRing cluster = isMixed ? ring(3, 3) : ring(3)) {
            takeTurns(cluster, 2, 2, 2, 2);
            final ScriptedNode node = cluster.node(2);
            node.takeEvents();
            node.pause();
            cluster.run(1000);
            cluster.loss = hop -> hop.from() == 2 || hop.to() == node;
            cluster.run(20_000);
            node.send(0);
            node.resumeFramesFirst();
            cluster.run(1);
            assertFalse(node.events.contains("2:0"));
        }
    }

    /** The third request uses up the credit, and the next ones reach the representative after it has passed the token. */
    @Test
    void shouldRetransmitATokenThatWasUnparkedForARefusedRequest() {
        try (ScriptedRing cluster = ring(7)) {
            final int[] tokens = {0};
            cluster.loss = hop -> hop.type() == TotemHeader.ORF_TOKEN && tokens[0]++ == 0;
            for (int id = 2; id <= 7; id++) {
                cluster.node(id).send(id);
                cluster.runNs(cluster.latencyNs / 10);
            }
            cluster.runUntil(
                    "all messages", REPAIRED_MS, all -> all.node(1).events.size() == 6);
        }
    }

    /** In one of these rotations the members already expect the hold, and the representative has not parked the token. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldRepairTheLossOfAMessageAndItsTokenAfterABacklog(final int rotations) {
        try (ScriptedRing cluster = ring(3)) {
            final int from = cluster.wire.size();
            cluster.node(3).send(new int[40]);
            cluster.runUntil(
                    "the rotation",
                    PROMPT_MS,
                    all -> all.sent(from, TotemHeader.ORF_TOKEN).stream()
                                    .filter(sent -> sent.from() == 1)
                                    .count()
                            == rotations);
            final int[] lost = {0};
            cluster.loss = hop -> hop.from() == 2
                    && hop.to().id == 3
                    && (lost[0] > 0 || hop.type() == TotemHeader.MCAST && !ScriptedRing.isSkip(hop.bytes()))
                    && lost[0]++ < 2;
            assertTrue(hops(cluster, 2) * cluster.latencyNs <= REPAIRED_MS * ScriptedRing.MS);
        }
    }

    /** The survivors count from their last token, so a sender that is cut off must not count from its last message. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRestartTheTokenTimeoutWhenTheHolderSends(final boolean isMixed) {
        try (ScriptedRing cluster = isMixed ? ring(3, 3) : ring(3)) {
            final ScriptedNode node = cluster.node(1);
            final long tokens = node.statistic("srp.orf_token_rx");
            cluster.runUntil("a token", 1000, all -> node.statistic("srp.orf_token_rx") > tokens);
            cluster.loss = hop -> true;
            cluster.run(600);
            node.send(1);
            cluster.run(node.parameters.token() - 599);
            assertEquals(1, node.gathers.size());
        }
    }

    /** Only the representative can time a parked token, so the other members learn its samples. */
    @Test
    void shouldStopCancellingTheHoldAfterThePathHasSlowedDown() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.latencyNs = 5 * ScriptedRing.MS;
            takeTurns(cluster, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2);
            cluster.node(2).clearStatistics();
            takeTurns(cluster, 2, 2, 2);
            assertEquals(0, cluster.node(2).statistic("srp.token_hold_cancel_tx"));
        }
    }

    /** The token would otherwise wait behind all these messages on a slow link. */
    @ParameterizedTest
    @ValueSource(ints = {8, 16})
    void shouldReserveAboutOneWindowWhenAllMembersHaveABacklog(final int size) {
        try (ScriptedRing cluster = ring(size)) {
            takeTurns(cluster, IntStream.rangeClosed(1, size).toArray());
            final int from = cluster.wire.size();
            for (int id = 2; id <= size; id++) {
                cluster.node(id).send(new int[17]);
                messages += 17;
            }
            cluster.run(100);
            int run = 0;
            for (final ScriptedRing.Sent sent : cluster.wire.subList(from, cluster.wire.size())) {
                final boolean isMessage = sent.type() == TotemHeader.MCAST && !sent.isSkip();
                run = sent.type() == TotemHeader.ORF_TOKEN && sent.from() == 1 ? 0 : run + (isMessage ? 1 : 0);
                assertTrue(run <= 2 * 50 + 1, "messages in one rotation: " + run);
            }
            assertSameRingAndOrder(cluster);
        }
    }

    @Test
    void shouldNotHoldTheTokenForWhichABusyMemberWaits() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.run(60_000);
            final int from = cluster.wire.size();
            cluster.runUntil(
                    "a token",
                    1000,
                    all -> !all.sent(from, TotemHeader.ORF_TOKEN).isEmpty());
            final ScriptedNode node = cluster.node(2);
            node.send(1, 2);
            node.inject(cluster.sent(from, TotemHeader.ORF_TOKEN).getFirst().bytes());
            cluster.runUntil("both messages", 1, all -> all.node(3).events.size() == 2);
        }
    }

    @Test
    void shouldRepairALossPromptlyAfterAMemberWasPaused() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 2, 2, 2, 2);
            cluster.node(3).pause();
            cluster.node(2).send(++messages);
            cluster.run(500);
            cluster.node(3).resumeFramesFirst();
            cluster.run(100);
            final int[] frames = {0};
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3 && frames[0]++ == 0;
            assertTrue(wake(cluster, 2) <= PROMPT_MS);
        }
    }

    @Test
    void shouldNumberABacklogWithTheTokenAndThenParkAgain() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 1, 2, 3);
            cluster.node(2).clearStatistics();
            messages += 1000;
            cluster.node(2).send(new int[1000]);
            cluster.run(100);
            assertTrue(cluster.node(2).statistic("engine.reserved_frames") <= 2 * 17);
            assertEquals(1, hopsToOthers(cluster, 2));
            assertSameRingAndOrder(cluster);
        }
    }

    @Test
    void shouldRetransmitALostSkipOnceForAllItsNumbers() {
        try (ScriptedRing cluster = ring(3)) {
            takeTurns(cluster, 2, 2, 2, 2);
            cluster.nodes.forEach(ScriptedNode::clearStatistics);
            final int[] skips = {0};
            cluster.loss = hop -> hop.to().id == 3 && ScriptedRing.isSkip(hop.bytes()) && skips[0]++ == 0;
            assertTrue(wake(cluster, 3) <= PROMPT_MS);
            assertEquals(2, skips[0]);
        }
    }
}
