package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.CapturedFrames;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Feeds the ring malformed and forged frames. Each frame is a heap segment of its exact length, so any out-of-bounds
 * read throws. No exception may escape, and the nodes must still form a ring and deliver afterwards.
 */
final class HostileFramesTest {
    private static final List<byte[]> CAPTURED = CapturedFrames.all();
    private static final int[] EDGE_VALUES = {
        0, 1, 2, 3, -1, 31, 385, 16_383, 16_384, 16_385, 0x7fff_ffff, 0x8000_0000, 0x8000_0001, 0xffff_0000, 0x4000_0000
    };

    @Test
    void shouldCountDroppedFrames() {
        try (ScriptedRing cluster = new ScriptedRing(1, RingSettings.ofThreeNodes())) {
            cluster.form(1);
            final byte[] frame = new byte[TotemHeader.LENGTH];
            cluster.node(1).inject(new byte[0]);
            cluster.node(1).inject(frame);
            for (int type = 0; type <= 6; type++) {
                new Frame(MemorySegment.ofArray(frame)).putHeader(type, 0, 2);
                cluster.node(1).inject(frame);
            }
            assertEquals(9, cluster.node(1).statistic("srp.rx_msg_dropped"));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void shouldSurviveForgedFrames(final long seed) {
        final Random random = new Random(seed);
        try (ScriptedRing cluster = new ScriptedRing(
                3, RingSettings.ofThreeNodes().with("fail_recv_const", 60), random.nextBoolean() ? 0 : -500)) {
            cluster.recording = false;
            cluster.nodes.forEach(ScriptedNode::start);
            for (int i = 0; i < 3000; i++) {
                final ScriptedNode node = cluster.node(1 + random.nextInt(3));
                node.inject(forged(random, node.ring.ringId()));
                if (random.nextInt(4) == 0) {
                    node.send(i);
                }
                if (random.nextInt(8) == 0) {
                    cluster.runNs(random.nextInt(random.nextInt(20) == 0 ? 1_000_000_000 : 300_000));
                }
            }
            cluster.runUntil(
                    "one ring", 300_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
            cluster.run(5000);
            cluster.runUntil(
                    "one ring", 300_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            assertTrue(cluster.node(1).send(-7));
            cluster.runUntil(
                    "delivery", 300_000, all -> all.nodes.stream().allMatch(node -> node.events.contains("1:-7")));
        }
    }

    /** Only some nodes have seen a forged ring sequence number. The rings must still merge. */
    @ParameterizedTest
    @ValueSource(longs = {1L << 33, 1L << 40, 1L << 41, 1L << 61, (1L << 62) - 1})
    void shouldContinueFromRaisedRingSequence(final long ringSeq) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2, 3);
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.node(3).inject(join(2, ringSeq, 2, 3));
            cluster.runUntil(
                    "a ring of its own",
                    20_000,
                    all -> all.node(3).operational(3) && all.node(1).operational(1, 2));
            assertEquals(ringSeq + 4, cluster.node(3).ring.ringId().sequence());
            cluster.loss = hop -> false;
            cluster.runUntil("one ring", 20_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
            assertEquals(ringSeq + 8, cluster.node(1).ring.ringId().sequence());
        }
    }

    /** C corosync takes any eight bytes of its ring id file for the number, and its peers continue from there. */
    @ParameterizedTest
    @ValueSource(longs = {0x2020202020202020L, 0x6464646464646464L, 0x7e7e7e7e7e7e7e7eL})
    void shouldAdmitNodeWhoseRingIdFileHoldsText(final long ringSeq) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes()).withoutLinkState()) {
            cluster.form(2, 3);
            cluster.node(1).stored = ringSeq;
            cluster.node(1).start();
            cluster.runUntil("one ring", 1000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
            assertTrue(cluster.node(3).ring.ringId().sequence() > ringSeq);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 62, Long.MAX_VALUE, Long.MIN_VALUE, -1})
    void shouldRejectRingSequenceThatWouldExhaustNumberSpace(final long ringSeq) {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            final ScriptedNode node = cluster.node(2);
            final RingId ring = node.ring.ringId();
            final long dropped = node.statistic("srp.rx_msg_dropped");
            node.inject(join(1, ringSeq, 1, 2));
            assertEquals(dropped + 1, node.statistic("srp.rx_msg_dropped"));
            assertEquals(RingState.OPERATIONAL, node.ring.state());
            cluster.run(1);
            node.ring.forceGather();
            cluster.runUntil("gather", 10, all -> node.ring.state() == RingState.GATHER);
            final byte[] forged =
                    cluster.sent(0, TotemHeader.COMMIT_TOKEN).getFirst().bytes().clone();
            new Frame(MemorySegment.ofArray(forged)).putLong(21, ringSeq);
            node.inject(forged);
            assertEquals(RingState.GATHER, node.ring.state());
            cluster.runUntil("one ring", 20_000, all -> all.nodes.stream().allMatch(each -> each.operational(1, 2)));
            assertTrue(node.ring.ringId().sequence() - ring.sequence() <= 8);
        }
    }

    /** Otherwise the services would count the votes of a node that is in no ring. */
    @Test
    void shouldDropMessagesFromNonMembers() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            cluster.node(2).send(5);
            cluster.runUntil("delivery", 2000, all -> all.node(1).events.contains("2:5"));
            final byte[] forged =
                    cluster.sent(0, TotemHeader.MCAST).getLast().bytes().clone();
            final Frame frame = new Frame(MemorySegment.ofArray(forged));
            frame.putInt(5, 77);
            frame.putInt(13, 77);
            frame.putInt(17, frame.getInt(17) + 1);
            final long dropped = cluster.node(1).statistic("srp.rx_msg_dropped");
            cluster.node(1).inject(forged);
            assertEquals(dropped + 1, cluster.node(1).statistic("srp.rx_msg_dropped"));
            cluster.node(2).send(6);
            cluster.runUntil("delivery", 2000, all -> all.node(1).events.contains("2:6"));
            assertEquals(
                    List.of(),
                    cluster.node(1).events.stream()
                            .filter(event -> event.startsWith("77:"))
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 12})
    void shouldNotRecoverWithACommitTokenWhoseEntryForThisNodeWasChanged(final int field) {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            final ScriptedNode node = cluster.node(2);
            cluster.loss = hop ->
                    hop.to() == node && hop.type() == TotemHeader.COMMIT_TOKEN && node.ring.state() == RingState.COMMIT;
            node.ring.forceGather();
            cluster.runUntil(
                    "commit",
                    20_000,
                    all -> all.node(1).ring.state() == RingState.RECOVERY && node.ring.state() == RingState.COMMIT);
            final byte[] token = cluster.sent(0, TotemHeader.COMMIT_TOKEN).stream()
                    .filter(sent -> sent.to() == 2)
                    .toList()
                    .getLast()
                    .bytes();
            final byte[] changed = token.clone();
            changed[CommitToken.LENGTH + 2 * 4 + CommitToken.ENTRY_LENGTH + field] ^= 0x10;
            node.inject(changed);
            assertEquals(RingState.COMMIT, node.ring.state());
            node.inject(token);
            assertEquals(RingState.RECOVERY, node.ring.state());
        }
    }

    @Test
    void shouldRaiseAnAruThatNoMemberHasLowered() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            final byte[][] forged = new byte[1][];
            cluster.loss = hop -> {
                if (hop.type() == TotemHeader.ORF_TOKEN && hop.to().id == 2 && forged[0] == null) {
                    forged[0] = hop.bytes().clone();
                    new Frame(MemorySegment.ofArray(forged[0])).putInt(21, -33_558_528);
                    new Frame(MemorySegment.ofArray(forged[0])).putInt(25, 77);
                    return true;
                }
                return false;
            };
            cluster.runUntil("a token", 2000, all -> forged[0] != null);
            final int from = cluster.wire.size();
            cluster.node(2).inject(forged[0]);
            cluster.run(2000);
            final OrfToken token =
                    cluster.sent(from, TotemHeader.ORF_TOKEN).getLast().orfToken();
            assertEquals(token.seq, token.aru);
            assertEquals(0, token.aruAddr);
        }
    }

    /** Normally only the node that set the retransmission flag clears it, so a forged flag would stay set forever. */
    @Test
    void shouldCompleteRecoveryWhenRetransmitFlagIsForged() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            cluster.node(2).ring.forceGather();
            final byte[][] forged = new byte[1][];
            cluster.loss = hop -> {
                if (hop.type() == TotemHeader.ORF_TOKEN
                        && hop.to().ring.state() == RingState.RECOVERY
                        && forged[0] == null) {
                    forged[0] = hop.bytes().clone();
                    new Frame(MemorySegment.ofArray(forged[0])).putInt(49, 1);
                    return true;
                }
                return false;
            };
            cluster.runUntil("a token in recovery", 20_000, all -> forged[0] != null);
            cluster.node(2).inject(forged[0]);
            final long took = cluster.runUntil(
                    "one ring", 20_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2)));
            assertTrue(took < 3650, () -> "took " + took);
            assertEquals(List.of(), cluster.node(1).tokensLost);
        }
    }

    /**
     * Each node's lists are filled with different forged node ids. The nodes must neither keep them nor keep exchanging
     * them.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldConvergeWhenForgedJoinsFillTheLists(final boolean usesLinkState) {
        try (ScriptedRing cluster = new ScriptedRing(8, RingSettings.ofThreeNodes())) {
            if (!usesLinkState) {
                cluster.withoutLinkState();
            }
            cluster.form(1, 2, 3, 4, 5, 6, 7, 8);
            final int from = cluster.wire.size();
            for (final ScriptedNode node : cluster.nodes) {
                final int[] forgedIds = new int[NodeSet.MAX - 100];
                Arrays.setAll(forgedIds, i -> 1000 * node.id + i);
                node.inject(join(node.id % 8 + 1, node.ring.ringId().sequence(), forgedIds));
            }
            cluster.runUntil(
                    "one ring",
                    60_000,
                    all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3, 4, 5, 6, 7, 8)));
            final int joins = cluster.sent(from, TotemHeader.JOIN).size();
            assertTrue(joins < 8 * 10, () -> "joins: " + joins);
        }
    }

    private static byte[] join(final int nodeId, final long ringSeq, final int... proc) {
        final NodeSet set = new NodeSet();
        Arrays.stream(proc).forEach(set::add);
        final MemorySegment s = MemorySegment.ofArray(new byte[JoinMessage.LENGTH_MAX]);
        return Arrays.copyOf(
                (byte[]) s.heapBase().orElseThrow(),
                JoinMessage.encode(new Frame(s), nodeId, ringSeq, set, new NodeSet()));
    }

    /** Returns a captured frame with randomly corrupted fields, often carrying the node's current ring id. */
    private static byte[] forged(final Random random, final RingId ring) {
        byte[] frame = CAPTURED.get(random.nextInt(CAPTURED.size())).clone();
        final Frame s = new Frame(MemorySegment.ofArray(frame));
        if (random.nextInt(3) > 0) {
            final int at = switch (frame[3]) {
                case TotemHeader.ORF_TOKEN -> 29;
                case TotemHeader.MCAST -> 25;
                case TotemHeader.HOLD_CANCEL -> 13;
                default -> 17;
            };
            if (frame[3] == TotemHeader.JOIN) {
                s.putLong(25, ring.sequence() + random.nextInt(3));
            } else {
                s.putInt(at, ring.representative());
                s.putLong(at + 4, ring.sequence() + (random.nextInt(4) == 0 ? 4 : 0));
            }
        }
        for (int n = random.nextInt(4); n > 0; n--) {
            final int field =
                    TotemHeader.LENGTH + 4 * random.nextInt(Math.min(30, (frame.length - TotemHeader.LENGTH) / 4));
            s.putInt(
                    field, random.nextBoolean() ? EDGE_VALUES[random.nextInt(EDGE_VALUES.length)] : random.nextInt(20));
        }
        if (random.nextInt(20) == 0) {
            frame = CapturedFrames.swapped(CAPTURED.get(random.nextInt(CAPTURED.size())));
        }
        return random.nextInt(20) == 0 ? Arrays.copyOf(frame, random.nextInt(frame.length)) : frame;
    }
}
