package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.gatun.engine.totem.srp.state.TokenRelay;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the hand-off and relay of a held token when network paths that the ring itself does not use are dead. */
final class TokenHandOffTest {
    private static final int IDLE_MS = 1500;
    private static final int PROMPT_MS = 5;
    /** The join interval and a few rotations; far below the hold time of 685 ms. */
    private static final int RELAYED_MS = 50 + PROMPT_MS;

    private int messages;

    private static ScriptedRing ring(final int size, final int... withoutCapabilities) {
        final ScriptedRing cluster = new ScriptedRing(size, RingSettings.ofThreeNodes());
        Arrays.stream(withoutCapabilities).forEach(id -> cluster.node(id).capabilities = Set.of());
        cluster.nodes.forEach(node -> cluster.form(node.id));
        cluster.run(2000);
        for (final ScriptedNode node : cluster.nodes) {
            assertEquals(size, node.ring.members().length);
            node.takeEvents();
            node.gathers.clear();
        }
        return cluster;
    }

    /**
     * Returns every link direction in rings of 4 and 5 nodes, except from a member to its successor, without which no
     * ring survives.
     */
    static List<Arguments> directions() {
        final List<Arguments> directions = new ArrayList<>();
        for (int size = 4; size <= 5; size++) {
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
     * to serve its retransmission requests, so these messages would never arrive, with or without hand-off.
     */
    private static void cut(final ScriptedRing cluster, final int from, final int to) {
        final boolean toPredecessor = to % cluster.nodes.size() + 1 == from;
        cluster.loss =
                hop -> hop.from() == from && hop.to().id == to && !(toPredecessor && hop.type() == TotemHeader.MCAST);
    }

    /** Sends a message on the idle ring and returns the milliseconds until all members have delivered it. */
    private long wake(final ScriptedRing cluster, final int sender) {
        cluster.run(IDLE_MS);
        final String message = sender + ":" + ++messages;
        cluster.node(sender).send(messages);
        return cluster.runUntil(
                message, 3000, all -> all.nodes.stream().allMatch(node -> node.events.contains(message)));
    }

    private void assertSameRingAndOrder(final ScriptedRing cluster) {
        cluster.run(10_000);
        for (final ScriptedNode node : cluster.nodes) {
            assertEquals(List.of(), node.gathers);
            assertEquals(messages, node.events.size());
            assertEquals(cluster.node(1).events, node.events);
        }
    }

    private static boolean isRelay(final byte[] frame) {
        return frame[3] == TotemHeader.HOLD_CANCEL
                && ExtensionEnvelope.frameType(new Frame().wrap(MemorySegment.ofArray(frame), 0, frame.length))
                        == ExtensionEnvelope.TOKEN_RELAY;
    }

    private static List<ScriptedRing.Sent> relays(final ScriptedRing cluster) {
        return cluster.wire.stream().filter(sent -> isRelay(sent.bytes())).toList();
    }

    /** Each pair of members takes turns as holder and requester, twice. */
    @ParameterizedTest
    @MethodSource("directions")
    void shouldKeepTheRingAndRelayPromptlyWithOneDeadDirection(final int size, final int from, final int to) {
        try (ScriptedRing cluster = ring(size)) {
            cluster.recording = false;
            cut(cluster, from, to);
            for (int round = 0; round < 2; round++) {
                for (int holder = 1; holder <= size; holder++) {
                    for (int requester = holder + 1; requester <= size; requester++) {
                        for (final int sender : new int[] {holder, requester, holder}) {
                            // A request that misses the representative is slow in C corosync, too.
                            final int limitMs = round == 0 || sender == from && to == 1 ? RELAYED_MS : PROMPT_MS;
                            final long tookMs = wake(cluster, sender);
                            assertTrue(tookMs <= limitMs, "round=" + round + ", sender=" + sender + ", ms=" + tookMs);
                        }
                    }
                }
            }
            assertSameRingAndOrder(cluster);
        }
    }

    @ParameterizedTest
    @MethodSource("directions")
    void shouldUseNoShortcutInAMixedRing(final int size, final int from, final int to) {
        try (ScriptedRing cluster = ring(size, 2)) {
            cut(cluster, from, to);
            final int start = cluster.wire.size();
            for (final int sender : new int[] {from, to, from, to}) {
                final long tookMs = wake(cluster, sender);
                assertTrue(tookMs <= PROMPT_MS || sender == from && to == 1, "sender=" + sender + ", ms=" + tookMs);
            }
            assertSameRingAndOrder(cluster);
            assertTrue(cluster.sent(start, TotemHeader.ORF_TOKEN).stream()
                    .allMatch(sent -> sent.to() == sent.from() % size + 1));
            assertEquals(List.of(), relays(cluster));
        }
    }

    @Test
    void shouldRelayNothingInAHealthyRing() {
        try (ScriptedRing cluster = ring(4)) {
            for (final int sender : new int[] {3, 1, 4, 4, 2, 1}) {
                assertTrue(wake(cluster, sender) <= PROMPT_MS);
            }
            assertSameRingAndOrder(cluster);
            assertEquals(List.of(), relays(cluster));
        }
    }

    /** The requester is slow, so it receives the direct token and many relayed copies. */
    @Test
    void shouldAcceptOnlyOneCopyOfAHandedOffToken() {
        try (ScriptedRing cluster = ring(4)) {
            wake(cluster, 1);
            cluster.run(IDLE_MS);
            final int start = cluster.wire.size();
            cluster.node(4).send(++messages);
            cluster.node(4).pause();
            cluster.run(1000);
            assertTrue(relays(cluster).size() > 10);
            cluster.node(4).resume(false);
            assertSameRingAndOrder(cluster);
            final List<Integer> tokenSeqs = cluster.sent(start, TotemHeader.ORF_TOKEN).stream()
                    .filter(sent -> sent.from() == 4)
                    .map(sent -> sent.orfToken().tokenSeq)
                    .toList();
            assertEquals(tokenSeqs.stream().distinct().toList(), tokenSeqs);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldRepeatARelayThatIsLost(final long seed) {
        try (ScriptedRing cluster = ring(5)) {
            wake(cluster, 1);
            final Random random = new Random(seed);
            cluster.loss = hop -> hop.from() == 1 && hop.to().id == 5 || isRelay(hop.bytes()) && random.nextInt(3) == 0;
            wake(cluster, 5);
            assertSameRingAndOrder(cluster);
        }
    }

    @Test
    void shouldHandOffAgainInTheNextRing() {
        try (ScriptedRing cluster = ring(4)) {
            wake(cluster, 1);
            cluster.loss = hop -> hop.from() == 1 && hop.to().id == 3;
            assertTrue(wake(cluster, 3) > PROMPT_MS);
            cluster.loss = hop -> false;
            cluster.node(2).ring.forceGather();
            cluster.run(10_000);
            wake(cluster, 1);
            final int start = cluster.wire.size();
            wake(cluster, 3);
            assertTrue(cluster.sent(start, TotemHeader.ORF_TOKEN).stream()
                    .anyMatch(sent -> sent.from() == 1 && sent.to() == 3));
        }
    }

    /** A relay frame addressed to a non-member would circulate forever. */
    @Test
    void shouldNotForwardAnInvalidRelay() {
        try (ScriptedRing cluster = ring(4)) {
            wake(cluster, 1);
            cluster.loss = hop -> hop.from() == 1 && hop.to().id == 3;
            wake(cluster, 3);
            final byte[] valid = relays(cluster).stream()
                    .filter(sent -> sent.from() == 1 && sent.bytes()[TokenRelay.CONTENT + 3] == TotemHeader.ORF_TOKEN)
                    .findFirst()
                    .orElseThrow()
                    .bytes();
            final int before = relays(cluster).size();
            for (final int field :
                    new int[] {ExtensionEnvelope.BODY, ExtensionEnvelope.BODY + 4, ExtensionEnvelope.BODY + 8}) {
                final byte[] changed = valid.clone();
                changed[field] += 64;
                cluster.node(2).inject(changed);
            }
            for (int length = ExtensionEnvelope.BODY; length < TokenRelay.CONTENT + TotemHeader.LENGTH; length++) {
                cluster.node(2).inject(Arrays.copyOf(valid, length));
            }
            cluster.node(2).inject(Arrays.copyOf(valid, 2000));
            assertEquals(before, relays(cluster).size());
            cluster.node(2).inject(valid);
            assertEquals(before + 1, relays(cluster).size());
        }
    }
}
