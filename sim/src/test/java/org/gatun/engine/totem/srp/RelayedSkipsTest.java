package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.ReservationTable;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests many owners of one reservation, and the members that are too slow to be one. Times are in one-way delays of 0.1 ms. */
final class RelayedSkipsTest {
    private static final long DELAY_NS = 100_000;
    private static final int FAR = 20;

    private final Random random = new Random(1);
    private final List<Long> sentNs = new ArrayList<>();
    private ScriptedRing cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(final int size, final int firstSeq) {
        cluster = new ScriptedRing(size, RingSettings.ofThreeNodes(), firstSeq);
        cluster.recording = false;
        cluster.latencyNs = DELAY_NS;
        ReservationTest.form(cluster);
    }

    private void moveAway(final int far) {
        cluster.distanceNs = (from, to) -> from == far || to == far ? (FAR - 1) * DELAY_NS : 0;
    }

    /** Lets random nodes send, and returns the sorted times until the senders other than {@code ignored} have their messages. */
    private List<Long> send(final int messages, final int meanPause, final int ignored) {
        final List<Long> delays = new ArrayList<>();
        final int first = sentNs.size();
        cluster.onDelivery = (node, sender, value) -> {
            if (node == sender && sender != ignored && value >= first) {
                delays.add(Math.ceilDiv(cluster.nowNs() - sentNs.get(value), DELAY_NS));
            }
        };
        for (int i = 0; i < messages; i++) {
            send(cluster.node(1 + random.nextInt(cluster.nodes.size())));
            cluster.runNs((long) (random.nextExponential() * meanPause * DELAY_NS));
        }
        cluster.run(200);
        for (final ScriptedNode node : cluster.nodes) {
            assertEquals(sentNs.size(), node.events.size());
            assertEquals(cluster.node(1).events, node.events);
            assertEquals(List.of(), node.gathers);
        }
        return delays.stream().sorted().toList();
    }

    private void send(final ScriptedNode node) {
        sentNs.add(cluster.nowNs());
        node.send(sentNs.size() - 1);
    }

    private static long percentile(final List<Long> sorted, final int percent) {
        return sorted.get(sorted.size() * percent / 100);
    }

    private long total(final String statistic) {
        return cluster.nodes.stream()
                .mapToLong(node -> node.statistic(statistic))
                .sum();
    }

    /** Returns the owners of the last reservation, according to the next token. */
    private List<Integer> owners() {
        cluster.recording = true;
        cluster.wire.clear();
        cluster.run(1000);
        final ReservationTable table =
                cluster.sent(0, TotemHeader.ORF_TOKEN).getLast().orfToken().reservations;
        final int last = table.size() - 1;
        return IntStream.range(0, table.ownerCount(last))
                .map(position -> table.owner(last, position))
                .sorted()
                .boxed()
                .toList();
    }

    private void takeTurns(final int rounds) {
        for (int round = 0; round < rounds; round++) {
            for (final ScriptedNode node : cluster.nodes) {
                send(node);
                cluster.run(20);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"6, 0", "12, -700", "32, 2147482000"})
    void shouldWriteInTwoDelaysWithoutAMulticastSkip(final int size, final int firstSeq) {
        start(size, firstSeq);
        takeTurns(2);
        cluster.nodes.forEach(ScriptedNode::clearStatistics);
        assertEquals(2, percentile(send(100, 100, 0), 80));
        assertEquals(0, total("srp.mcast_retx"));
        assertTrue(total("engine.skip_frames") <= 2L * size, "only a change of the owners multicasts skips");
    }

    /** The second node sends in the cycle in which it gets the message of the first. In some turns, only its skip precedes that. */
    @Test
    void shouldReportASkipAlthoughItsOwnMessageAcknowledges() {
        start(6, 0);
        takeTurns(2);
        for (int i = 0; i < 100; i++) {
            final ScriptedNode first = cluster.node(1 + i % 6);
            final ScriptedNode second = cluster.node(1 + (i + 1 + random.nextInt(5)) % 6);
            second.pause();
            send(first);
            cluster.runNs(DELAY_NS);
            send(second);
            second.resumeFramesFirst();
            cluster.runNs(DELAY_NS);
            assertTrue(first.events.contains(first.id + ":" + (sentNs.size() - 2)), "turn " + i);
            cluster.run(20);
        }
    }

    /** The first message of a new owner lies a whole range beyond the aru, and so beyond the mask of an acknowledgement. */
    @Test
    void shouldServeANewOwnerInFourDelays() {
        start(16, 0);
        for (int id = 2; id <= 16; id++) {
            send(cluster.node(id));
            cluster.runNs(4 * DELAY_NS + 1000);
            assertEquals(sentNs.size(), cluster.node(id).events.size(), "node " + id);
            cluster.run(20);
        }
    }

    /** The token must show that all members have a safe message, and they have it only with the skips below it. */
    @Test
    void shouldRelayTheSkipsBelowASafeMessageBeforeItIsDelivered() {
        start(8, 0);
        takeTurns(2);
        cluster.node(5).sendSafe(-1);
        cluster.runNs(3 * 8 * DELAY_NS);
        assertEquals("5:-1", cluster.node(5).events.getLast());
        assertEquals(0, total("srp.mcast_retx"));
    }

    @Test
    void shouldLeaveAllNumbersToRequestsUnderLossOnAllPaths() {
        start(16, 0);
        cluster.loss = _ -> random.nextInt(100) == 0;
        send(600, 50, 0);
        cluster.nodes.forEach(ScriptedNode::clearStatistics);
        send(200, 50, 0);
        assertEquals(0, total("engine.skip_frames"), 20);
    }

    @Test
    void shouldKeepTheNumbersOfFewSendersUnderLossOnAllPaths() {
        start(16, 0);
        cluster.loss = _ -> random.nextInt(100) == 0;
        for (int i = 0; i < 400; i++) {
            send(cluster.node(2 + i % 2));
            cluster.run(20);
        }
        assertEquals(List.of(2, 3), owners());
    }

    @Test
    void shouldRepairLostReports() {
        start(8, 0);
        takeTurns(2);
        cluster.loss = hop -> ReservationTest.isAcknowledgement(hop.bytes());
        assertTrue(send(20, 200, 0).getLast() < 100);
    }

    /** A node may know the first number of a skip from a report. */
    @Test
    void shouldStoreTheRestOfASkipWhoseFirstNumberIsKnown() {
        start(3, 0);
        cluster.recording = true;
        cluster.loss = hop -> hop.to().id == 3 && ScriptedRing.isSkip(hop.bytes());
        for (final int sender : new int[] {2, 1}) {
            send(cluster.node(sender));
            cluster.runNs(5 * DELAY_NS);
        }
        assertEquals(1, cluster.node(3).events.size());
        final byte[] skip = cluster.wire.stream()
                .filter(ScriptedRing.Sent::isSkip)
                .findFirst()
                .orElseThrow()
                .bytes();
        final byte[] firstNumber = skip.clone();
        final Frame frame = new Frame().wrap(MemorySegment.ofArray(firstNumber), 0, firstNumber.length);
        McastMessage.setSkip(frame, McastMessage.seq(frame), 0, 1);
        cluster.node(3).inject(firstNumber);
        cluster.node(3).inject(skip);
        assertEquals(2, cluster.node(3).events.size());
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "3, 1", "5, 4", "8, 8", "8, 1"})
    void shouldNotWaitForAFarSender(final int size, final int far) {
        start(size, 0);
        moveAway(far);
        send(50, 300, far);
        assertEquals(2, percentile(send(200, 300, far), 90));
    }

    @Test
    void shouldNotWaitForAFarSenderThatIsLessThanAMillisecondAway() {
        start(8, 0);
        cluster.distanceNs = (from, to) -> from == 8 || to == 8 ? 3 * DELAY_NS : 0;
        takeTurns(3);
        assertEquals(List.of(1, 2, 3, 4, 5, 6, 7), owners());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 8})
    void shouldNotWaitForTheMessageThatAFarSenderHasRequestedANumberFor(final int size) {
        start(size, 0);
        moveAway(size);
        takeTurns(5);
        send(cluster.node(size));
        cluster.runNs((FAR + 5) * DELAY_NS);
        send(cluster.node(2));
        cluster.runNs(2 * DELAY_NS);
        assertEquals("2:" + (sentNs.size() - 1), cluster.node(2).events.getLast());
    }

    @Test
    void shouldLetAMemberOwnNumbersAgainWhenItAnswersInTime() {
        start(6, 0);
        moveAway(4);
        takeTurns(3);
        assertEquals(List.of(1, 2, 3, 5, 6), owners());
        cluster.distanceNs = (_, _) -> 0;
        takeTurns(15);
        assertEquals(List.of(1, 2, 3, 4, 5, 6), owners());
    }

    @Test
    void shouldKeepTheNumbersOfAMemberThatWasPausedOnce() {
        start(6, 0);
        takeTurns(2);
        cluster.node(4).pause();
        send(cluster.node(2));
        cluster.run(50);
        cluster.node(4).resumeFramesFirst();
        assertEquals(List.of(1, 2, 3, 4, 5, 6), owners());
    }

    @Test
    void shouldTakeTheNumbersOfALossyMember() {
        start(8, 0);
        cluster.loss =
                hop -> hop.from() == 5 && ReservationTest.isAcknowledgement(hop.bytes()) && random.nextInt(5) == 0;
        takeTurns(10);
        assertEquals(List.of(1, 2, 3, 4, 6, 7, 8), owners());
    }

    /** Many owners would burst at once, and each frame would need a round of skips. */
    @Test
    void shouldGiveASenderOfSeveralFramesARangeOfItsOwn() {
        start(8, 0);
        takeTurns(2);
        cluster.recording = true;
        cluster.node(5).send(-1, -2, -3);
        cluster.run(20);
        final List<Integer> numbers = cluster.sent(0, TotemHeader.MCAST).stream()
                .filter(sent -> !sent.isSkip())
                .map(sent -> sent.getInt(17))
                .toList();
        assertEquals(
                List.of(0, 1, 2),
                numbers.stream().map(seq -> seq - numbers.getFirst()).toList());
    }

    @Test
    void shouldKeepTheTokenWithinTheBaseMtu() {
        start(32, 0);
        takeTurns(1);
        cluster.distanceNs = (from, to) -> from > 29 || to > 29 ? FAR * DELAY_NS : 0;
        cluster.recording = true;
        send(150, 10, 0);
        final int retransmitList = 30 * 16;
        assertTrue(cluster.sent(0, TotemHeader.ORF_TOKEN).stream()
                .allMatch(token -> token.bytes().length - 16 * token.orfToken().entries + retransmitList <= 1200));
    }

    /** The older member would park the token, and reserve in its own format. */
    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void shouldDeliverUniformlyWithTheTokenBesideAnOlderMember(final int older) {
        cluster = new ScriptedRing(6, RingSettings.ofThreeNodes());
        cluster.node(older).capabilities.remove(ProtocolExtension.RELAYED_SKIPS);
        ReservationTest.form(cluster);
        cluster.wire.clear();
        takeTurns(2);
        assertTrue(cluster.sent(0, TotemHeader.ORF_TOKEN).stream().allMatch(sent -> sent.orfToken().rotations > 0));
        assertEquals(
                12,
                cluster.sent(0, TotemHeader.MCAST).stream()
                        .filter(sent -> McastMessage.isUniform(
                                new Frame().wrap(MemorySegment.ofArray(sent.bytes()), 0, sent.bytes().length)))
                        .count());
    }
}
