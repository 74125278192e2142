package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.gatun.engine.totem.RingProgress;
import org.gatun.engine.totem.srp.buffer.SortQueue;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recovery of old-ring messages that only some members have when the membership changes. */
final class RecoveryTest {
    private static ScriptedRing ring(final int firstSeq) {
        final ScriptedRing cluster =
                new ScriptedRing(3, RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000), firstSeq);
        cluster.form(1, 2, 3);
        cluster.run(2000);
        cluster.nodes.forEach(ScriptedNode::takeEvents);
        return cluster;
    }

    private static boolean isMcastFrom(final ScriptedRing.Hop hop, final int originator) {
        return hop.type() == TotemHeader.MCAST && hop.bytes()[5] == originator;
    }

    /** Makes node 1 miss three messages from node 2, then kills node 3. */
    private static void loseAndKill(final ScriptedRing cluster) {
        cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 1;
        cluster.node(2).send(1, 2, 3);
        cluster.runUntil("delivery", 1000, all -> all.node(2).events.size() == 3);
        cluster.node(3).kill();
        cluster.runUntil("gather", 5000, all -> all.node(1).ring.state() == RingState.GATHER);
        cluster.loss = hop -> false;
    }

    /** The token's sequence number counts its hops. The member that has the message is the last on the commit token. */
    @ParameterizedTest
    @CsvSource({"false, 2", "true, 4"})
    void shouldShortenTheRecoveryOnlyIfNoMemberLacksAMessage(final boolean lacksMessage, final int rotations) {
        try (ScriptedRing cluster = ring(0)) {
            cluster.loss = hop -> lacksMessage && hop.type() == TotemHeader.MCAST && hop.to().id != 3;
            cluster.node(3).send(1);
            cluster.run(100);
            cluster.node(1).views.clear();
            cluster.node(1).ring.forceGather();
            cluster.runUntil("a commit", 100, all -> all.node(1).ring.state() == RingState.COMMIT);
            cluster.loss = hop -> false;
            cluster.runUntil("a ring", 100, all -> !all.node(1).views.isEmpty());
            assertEquals(3 * rotations, cluster.node(1).tokenSeqWhenOperational);
            assertEquals("3:1", cluster.node(1).events.getFirst());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0x7fff_fff8, 0xffff_fff0, -2})
    void shouldDeliverRecoveredMessagesInOldConfiguration(final int firstSeq) {
        try (ScriptedRing cluster = ring(firstSeq)) {
            loseAndKill(cluster);
            final int from = cluster.wire.size();
            cluster.runUntil(
                    "a ring of two",
                    6000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals(List.of("2:1", "2:2", "2:3"), events.subList(0, 3), "before the transitional configuration");
            assertTrue(events.get(3).startsWith("trans "));
            assertEquals(events, cluster.node(2).takeEvents());
            final List<ScriptedRing.Sent> recovery = cluster.sent(from, TotemHeader.MCAST);
            assertTrue(recovery.size() >= 3);
            assertTrue(recovery.stream().allMatch(sent -> sent.bytes()[4] == TotemHeader.ENCAPSULATED));
            final int last = recovery.getLast().getInt(17);
            final int next = cluster.wire.size();
            cluster.node(2).send(9);
            cluster.run(1000);
            assertEquals(
                    last + 1, cluster.sent(next, TotemHeader.MCAST).getFirst().getInt(17), "sequence numbers continue");
            assertEquals(List.of("2:9"), cluster.node(1).takeEvents());
        }
    }

    /**
     * Nodes 2 and 3 have three messages that node 1 lacks when node 4 fails. Returns the index in {@link
     * ScriptedRing#wire} at which the recovery begins.
     */
    private static int recoverWithoutNode4(final ScriptedRing cluster) {
        cluster.form(1, 2, 3, 4);
        cluster.run(2000);
        cluster.nodes.forEach(ScriptedNode::takeEvents);
        cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 1;
        cluster.node(2).send(1, 2, 3);
        cluster.runUntil("delivery", 1000, all -> all.node(3).events.size() == 3);
        cluster.node(4).kill();
        cluster.runUntil("commit", 10_000, all -> all.node(1).ring.state() == RingState.COMMIT);
        cluster.loss = hop -> false;
        final int from = cluster.wire.size();
        cluster.runUntil(
                "a ring of three",
                1000,
                all -> all.nodes.subList(0, 3).stream().allMatch(node -> node.operational(1, 2, 3)));
        assertEquals(List.of("2:1", "2:2", "2:3"), cluster.node(1).takeEvents().subList(0, 3));
        return from;
    }

    /**
     * A C node that sees no flag in its first two visits may install the ring with the count of an older recovery. Node
     * 1 clears the flag of its initial token, as a C representative does, and must then get one from another node.
     */
    @Test
    void shouldPassTheRetransmissionFlagThroughEveryMemberOfAMixedRing() {
        try (ScriptedRing cluster =
                new ScriptedRing(4, RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000))) {
            cluster.node(3).capabilities.clear();
            final int from = recoverWithoutNode4(cluster);
            assertEquals(
                    List.of(1, 1, 1, 0, 1, 1, 1, 0, 0),
                    cluster.sent(from, TotemHeader.ORF_TOKEN).stream()
                            .limit(9)
                            .map(sent -> sent.orfToken().retransFlg)
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 6"})
    void shouldSkipDuplicateRetransmissionsOnlyAmongGatunNodes(final boolean mixed, final int frames) {
        try (ScriptedRing cluster =
                new ScriptedRing(4, RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000))) {
            if (mixed) {
                cluster.node(1).capabilities.clear();
            }
            final int from = recoverWithoutNode4(cluster);
            assertEquals(frames, cluster.sent(from, TotemHeader.MCAST).size());
        }
    }

    /**
     * A C node frees the messages up to the aru of a duplicate token. If another member lacks one of them and its
     * originator fails, recovery cannot supply it.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 0x7fff_fff8, -2})
    void shouldRetransmitTokensOfAMixedRingWithAnAruThatAllMembersHaveReached(final int firstSeq) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes(), firstSeq)) {
            cluster.node(2).capabilities.clear();
            cluster.form(1, 2, 3);
            cluster.run(2000);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            final int from = cluster.wire.size();
            cluster.loss = hop ->
                    hop.to().id == 3 && !cluster.sent(from, TotemHeader.MCAST).isEmpty();
            cluster.node(1).send(1, 2, 3);
            cluster.runUntil("delivery", 1000, all -> all.node(2).events.size() == 3);
            cluster.run(300);
            final List<OrfToken> passed = cluster.sent(from, TotemHeader.ORF_TOKEN).stream()
                    .filter(sent -> sent.from() == 1)
                    .map(ScriptedRing.Sent::orfToken)
                    .toList();
            final List<OrfToken> copies = passed.stream()
                    .filter(token -> token.tokenSeq == passed.getLast().tokenSeq)
                    .toList();
            assertTrue(copies.size() > 1);
            assertEquals(copies.getFirst().seq, copies.getFirst().aru);
            for (final OrfToken copy : copies.subList(1, copies.size())) {
                assertEquals(copy.seq - 3, copy.aru);
                assertEquals(1, copy.aruAddr);
            }
            cluster.loss = hop -> false;
            cluster.run(2000);
            assertEquals(List.of("1:1", "1:2", "1:3"), cluster.node(3).takeEvents());
        }
    }

    @Test
    void shouldSkipGapOfDepartedNode() {
        try (ScriptedRing cluster = ring(0)) {
            final int[] lostSeq = new int[1];
            cluster.loss = hop -> {
                if (isMcastFrom(hop, 3) && lostSeq[0] == 0) {
                    lostSeq[0] = new ScriptedRing.Sent(0, 3, 0, hop.bytes()).getInt(17) + 1;
                }
                return isMcastFrom(hop, 3) && new ScriptedRing.Sent(0, 3, 0, hop.bytes()).getInt(17) == lostSeq[0];
            };
            cluster.node(3).send(1, 2, 3);
            cluster.runUntil("delivery", 1000, all -> all.node(3).events.size() == 3);
            cluster.node(1).send(4);
            cluster.node(2).send(5);
            cluster.runUntil("all were sent", 1000, all -> all.node(3).events.size() == 5);
            cluster.node(3).kill();
            cluster.loss = hop -> false;
            cluster.runUntil(
                    "a ring of two",
                    10_000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals("3:1", events.getFirst());
            assertTrue(events.get(1).startsWith("trans "), events.toString());
            assertFalse(events.contains("3:2"));
            assertFalse(events.contains("3:3"), "a departed node's message after the gap");
            assertTrue(events.indexOf("1:4") > 1 && events.indexOf("2:5") > 1);
            assertTrue(events.getLast().startsWith("regular "));
            assertEquals(events, cluster.node(2).takeEvents());
        }
    }

    @Test
    void shouldRecoverAfterAnAbortedAttempt() {
        try (ScriptedRing cluster = ring(0)) {
            loseAndKill(cluster);
            cluster.loss = hop -> hop.type() == TotemHeader.ORF_TOKEN || hop.type() == TotemHeader.MCAST;
            cluster.runUntil(
                    "loss in recovery",
                    12_000,
                    all -> all.node(1).tokensLost.contains(RingState.RECOVERY)
                            || all.node(2).tokensLost.contains(RingState.RECOVERY));
            cluster.loss = hop -> false;
            cluster.runUntil(
                    "a ring of two",
                    12_000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals(List.of("2:1", "2:2", "2:3"), events.subList(0, 3));
            assertTrue(
                    events.get(3).startsWith("trans ") && events.get(3).contains("members [1, 2] left [3]"),
                    events.toString());
            assertEquals(events, cluster.node(2).takeEvents());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldRecoverOverALossyNetwork(final int oneIn) {
        try (ScriptedRing cluster = ring(0xffff_ff80)) {
            cluster.loss = hop -> isMcastFrom(hop, 2) && hop.to().id == 1;
            cluster.node(2).send(IntStream.range(0, 300).toArray());
            // Retransmissions to node 1 use up each visit's allowance, so the rest stays in node 2's queue.
            cluster.runUntil("delivery", 1000, all -> all.node(2).events.size() >= 17);
            cluster.node(3).kill();
            // Drop at random: with regular traffic, dropping every second frame could hit the same message forever.
            final Random random = new Random(oneIn);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && random.nextInt(oneIn) == 0;
            cluster.runUntil(
                    "a ring of two",
                    40_000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            cluster.loss = hop -> false;
            cluster.run(5000);
            final List<String> events = cluster.node(1).takeEvents();
            assertTrue(
                    events.indexOf("2:16")
                            < events.indexOf(events.stream()
                                    .filter(event -> event.startsWith("trans "))
                                    .findFirst()
                                    .orElseThrow()),
                    events.toString());
            assertEquals(
                    300, events.stream().filter(event -> event.startsWith("2:")).count());
            assertEquals(events, cluster.node(2).takeEvents());
        }
    }

    /** In each of two partitions, one member lacks so many messages that all of them do not fit the window together. */
    @Test
    void shouldMergePartitionsThatMustRecoverMoreThanAWindow() {
        final int messages = 12_000;
        try (ScriptedRing cluster =
                new ScriptedRing(4, RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000))) {
            cluster.recording = false;
            final Predicate<ScriptedRing.Hop> crosses = hop -> hop.from() <= 2 != hop.to().id <= 2;
            final Predicate<ScriptedRing.Hop> isMissed = hop -> hop.type() == TotemHeader.MCAST
                    && hop.to().id % 2 == 0
                    && hop.to().ring.state() != RingState.RECOVERY;
            cluster.loss = crosses;
            cluster.nodes.forEach(ScriptedNode::start);
            cluster.run(20_000);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            cluster.loss = crosses.or(isMissed);
            for (int sent = 0; sent < messages; sent++) {
                cluster.runUntil(
                        "room",
                        1000,
                        all -> all.node(1).sendQueue().available() > 1
                                && all.node(3).sendQueue().available() > 1);
                cluster.node(1).send(sent);
                cluster.node(3).send(sent);
            }
            cluster.runUntil(
                    "delivery",
                    10_000,
                    all -> all.node(1).events.size() == messages
                            && all.node(3).events.size() == messages);
            cluster.loss = isMissed;
            cluster.runUntil(
                    "half of the recovery", 10_000, all -> progress(all).recovered() > messages);
            assertEquals(RingProgress.Obstacle.RECOVERY, progress(cluster).obstacle());
            assertTrue(
                    progress(cluster).unrecovered() > messages / 2,
                    () -> progress(cluster).toString());
            final long rotationNs = 4 * cluster.latencyNs;
            cluster.runUntil(
                    "one ring",
                    300 * rotationNs / ScriptedRing.MS,
                    all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3, 4)));
            for (final int id : new int[] {2, 4}) {
                assertEquals(
                        cluster.node(id - 1).events.subList(0, messages),
                        cluster.node(id).events.subList(0, messages));
            }
        }
    }

    private static RingProgress progress(final ScriptedRing cluster) {
        return cluster.node(2).ring.progress(cluster.node(2).nowNs());
    }

    /**
     * Two members hold a full window of messages, and a third lacks an early one. The recovery must not take a rotation for each.
     */
    @ParameterizedTest
    @CsvSource({"0, 0", "0x7fff_fff8, 0", "0, 7", "0, 3"})
    void shouldRecoverAWholeWindowThatTwoMembersHave(final String firstSeq, final int lossOneIn) {
        try (ScriptedRing cluster = new ScriptedRing(
                4,
                RingSettings.ofThreeNodes().with("fail_recv_const", 1_000_000),
                Integer.decode(firstSeq.replace("_", "")))) {
            cluster.recording = false;
            cluster.form(1, 2, 3, 4);
            cluster.run(2000);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            final List<Integer> lost = new ArrayList<>();
            cluster.loss = hop -> {
                if (isMcastFrom(hop, 2) && lost.isEmpty()) {
                    lost.add(new ScriptedRing.Sent(0, 2, 0, hop.bytes()).getInt(17));
                }
                return isMcastFrom(hop, 2)
                        && hop.to().id == 1
                        && new ScriptedRing.Sent(0, 2, 0, hop.bytes()).getInt(17) == lost.getFirst();
            };
            int sent = 0;
            for (int rotation = 0; rotation < 2000; rotation++) {
                while (cluster.node(2).sendQueue().available() > 1
                        && cluster.node(2).send(sent)) {
                    sent++;
                }
                cluster.run(1);
            }
            final int window = cluster.node(2).events.size();
            // Flow control keeps some numbers free, and the first reservation has left some unused.
            assertTrue(window > SortQueue.SIZE - 150, "messages in the window: " + window);
            cluster.node(4).kill();
            cluster.runUntil("gather", 5000, all -> all.node(1).ring.state() == RingState.GATHER);
            // Drop at random: a fixed period equal to the frames per rotation would hit the same message every time.
            final Random random = new Random(1);
            cluster.loss = hop -> lossOneIn > 0 && hop.type() == TotemHeader.MCAST && random.nextInt(lossOneIn) == 0;
            cluster.runUntil(
                    "a ring of three",
                    60_000,
                    all -> all.node(1).operational(1, 2, 3)
                            && all.node(2).operational(1, 2, 3)
                            && all.node(3).operational(1, 2, 3));
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals("2:" + (window - 1), events.get(window - 1), "before the transitional configuration");
            assertTrue(events.get(window).startsWith("trans "), events.get(window));
            final List<String> second = cluster.node(2).takeEvents();
            assertEquals(second.subList(0, window + 2), events.subList(0, window + 2));
        }
    }

    /** A second copy of each message would not fit into the pool of large frames. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void shouldRetransmitLargeMessagesThatFillFrameStore(final int lossOneIn) {
        final RingSettings settings = RingSettings.ofThreeNodes()
                .withNetMtu(65_000)
                .with("fail_recv_const", 1_000_000)
                .with("window_size", 200)
                .with("max_messages", 60);
        try (ScriptedRing cluster = new ScriptedRing(3, settings)) {
            cluster.recording = false;
            cluster.form(1, 2, 3);
            cluster.run(2000);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            cluster.loss = hop -> isMcastFrom(hop, 2) && hop.to().id == 1;
            final ScriptedNode sender = cluster.node(2);
            int sent = 0;
            while (sender.events.size() < 1500) {
                for (; sent < 1500 && sender.sendQueue().available() > 1; sent++) {
                    sender.sendBytes(ByteBuffer.allocate(3000)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .putInt(sent)
                            .array());
                }
                cluster.run(1);
            }
            cluster.node(3).kill();
            cluster.loss = hop -> lossOneIn > 0 && hop.type() == TotemHeader.MCAST && hop.id() % lossOneIn == 0;
            cluster.runUntil("a ring of two", 60_000, all -> all.node(1).operational(1, 2) && sender.operational(1, 2));
            final List<String> events = cluster.node(1).takeEvents();
            assertEquals(IntStream.range(0, 1500).mapToObj(i -> "2:" + i).toList(), events.subList(0, 1500));
            assertTrue(events.get(1500).startsWith("trans "), events.get(1500));
            assertEquals(events, sender.takeEvents());
        }
    }

    /** Each sender stops when its own pool is full, so their queues together overfill it. Recovery needs more frames. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "2, true"})
    void shouldRecoverWithAFullFramePool(final int survivors, final boolean isMixed) {
        final RingSettings settings =
                RingSettings.ofThreeNodes().withNetMtu(3100).with("fail_recv_const", 1_000_000);
        try (ScriptedRing cluster = new ScriptedRing(3, settings)) {
            cluster.recording = false;
            if (isMixed) {
                // The window of such a recovery does not slide.
                cluster.node(2).capabilities = Set.of();
            }
            cluster.form(1, 2, 3);
            cluster.run(2000);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 2;
            for (final ScriptedNode sender : cluster.nodes) {
                while (sender.sendQueue().available() > 0) {
                    sender.sendBytes(new byte[3000]);
                }
            }
            cluster.run(20_000);
            assertEquals(0, cluster.node(1).sendQueue().available());
            cluster.nodes.stream().skip(survivors).forEach(ScriptedNode::kill);
            cluster.loss = hop -> false;
            final int[] members = IntStream.rangeClosed(1, survivors).toArray();
            cluster.runUntil(
                    "a new ring",
                    10_000,
                    all -> IntStream.of(members).allMatch(id -> all.node(id).operational(members)));
            cluster.run(5000);
            final List<String> events = List.copyOf(cluster.node(survivors).events);
            assertEquals(events, cluster.node(1).events);
        }
    }

    @Test
    void shouldNotMixMessagesOfTwoRingsThatMerge() {
        try (ScriptedRing cluster = ring(0)) {
            cluster.loss = hop -> (hop.from() == 3) != (hop.to().id == 3);
            cluster.runUntil(
                    "two rings",
                    10_000,
                    all -> all.node(1).operational(1, 2) && all.node(3).operational(3));
            cluster.run(100);
            cluster.node(3).send(30, 31);
            cluster.node(1).send(10);
            cluster.run(1000);
            cluster.loss = hop -> false;
            cluster.runUntil("one ring", 3000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
            cluster.node(2).send(20);
            cluster.run(1000);
            final List<String> first = cluster.node(1).takeEvents();
            final List<String> third = cluster.node(3).takeEvents();
            assertTrue(first.contains("1:10") && !first.contains("3:30"));
            assertTrue(third.contains("3:31") && !third.contains("1:10"));
            assertEquals("2:20", first.getLast());
            assertEquals("2:20", third.getLast());
        }
    }

    @Test
    void shouldNotHoldTheTokenDuringTheLastRotationsOfAMixedRecovery() {
        try (ScriptedRing cluster =
                new ScriptedRing(2, RingSettings.ofThreeNodes().with("seqno_unchanged_const", 2))) {
            cluster.node(1).capabilities.clear();
            cluster.form(1);
            cluster.node(2).start();
            cluster.runUntil(
                    "one ring",
                    20,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
        }
    }
}
