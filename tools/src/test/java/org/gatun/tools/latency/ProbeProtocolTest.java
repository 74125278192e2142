package org.gatun.tools.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.gatun.client.CpgMember;
import org.gatun.client.CpgReason;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs probes on a simulated clock, in a ring that delivers each message to all of them after two milliseconds. */
class ProbeProtocolTest {
    private static final long MS = 1_000_000;
    private static final long DELAY_NS = 2 * MS;
    private static final int PID = 77;

    private record Message(int from, byte[] bytes, long sentNs) {}

    private final List<Node> running = new ArrayList<>();
    private final List<Message> sent = new ArrayList<>();
    private final Queue<Message> inFlight = new ArrayDeque<>();
    private int ringSize = 2;
    private long nowNs;
    private boolean isStalled;
    private boolean hasBackpressure;

    private final class Node {
        final int id;
        final ProbeProtocol protocol;
        long startedNs = -1;
        long finishedNs;
        LatencyResult result;

        Node(final int id, final ProbeSettings settings) {
            this.id = id;
            protocol = new ProbeProtocol(
                    settings, id == 1, () -> nowNs, new SplittableRandom(id), () -> startedNs = nowNs);
            protocol.setLocalNodeId(id);
            running.add(this);
            running.forEach(node -> node.protocol.configurationChange(members(), List.of(), List.of()));
            protocol.totemConfigurationChange(1, 1, new int[ringSize]);
        }

        CsError send(final MemorySegment message) {
            if (hasBackpressure) {
                return CsError.TRY_AGAIN;
            }
            sent.add(new Message(id, message.toArray(ValueLayout.JAVA_BYTE), nowNs));
            inFlight.add(sent.getLast());
            return CsError.OK;
        }

        void leave(final CpgReason reason) {
            running.remove(this);
            inFlight.removeIf(message -> message.from == id);
            final List<CpgMember> left = List.of(new CpgMember(id, PID, reason));
            running.forEach(node -> node.protocol.configurationChange(members(), left, List.of()));
        }

        LatencySamples roundTrips(final int peer) {
            return result.peers().get(peer).roundTrips();
        }
    }

    private List<CpgMember> members() {
        return running.stream()
                .map(node -> new CpgMember(node.id, PID, CpgReason.JOIN))
                .toList();
    }

    private static ProbeSettings settings(final int rate) {
        return ProbeSettings.withPeers(rate, Duration.ofSeconds(20), Duration.ofSeconds(10));
    }

    private List<Node> launch(final int count, final int rate) {
        ringSize = count;
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> new Node(id, settings(rate)))
                .toList();
    }

    /** Advances the clock to the given time since the start of the test, or until all probes have finished. */
    private void runUntil(final double seconds) throws CsException {
        final long endNs = (long) (seconds * 1000 * MS);
        while (nowNs < endNs && !running.isEmpty()) {
            while (!isStalled && !inFlight.isEmpty() && inFlight.element().sentNs + DELAY_NS <= nowNs) {
                final Message message = inFlight.remove();
                running.forEach(node -> deliver(node, message.from, message.bytes));
            }
            long nextNs = endNs;
            for (final Node node : List.copyOf(running)) {
                nextNs = Math.min(nextNs, nowNs + node.protocol.doWork(node::send));
                if (node.protocol.isFinished()) {
                    node.result = node.protocol.finish();
                    node.finishedNs = nowNs;
                    node.leave(CpgReason.PROCESS_DOWN);
                }
            }
            nowNs = isStalled || inFlight.isEmpty() ? nextNs : Math.min(nextNs, inFlight.element().sentNs + DELAY_NS);
        }
    }

    private static void deliver(final Node to, final int from, final byte[] bytes) {
        to.protocol.deliver(from, PID, MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    private long sentBetween(final double fromS, final double untilS) {
        return sent.stream()
                .filter(message -> message.sentNs >= fromS * 1000 * MS && message.sentNs < untilS * 1000 * MS)
                .count();
    }

    private static void assertAlways(final double ms, final LatencySamples samples) {
        assertEquals(ms, samples.percentileMs(1), 0.01);
        assertEquals(ms, samples.percentileMs(100), 0.01);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 32})
    void shouldMeasureDelayUnderSameLoadWithAnyNumberOfNodes(final int count) throws CsException {
        final List<Node> nodes = launch(count, 500);
        runUntil(100);
        assertEquals(10 * 2 * 500, sentBetween(2, 12), 400);
        for (final Node node : nodes) {
            assertTrue(node.result.isComplete());
            assertAlways(2, node.result.own());
            assertEquals(count - 1, node.result.peers().size());
            node.result.peers().forEach((id, peer) -> {
                assertAlways(4, peer.roundTrips());
                assertEquals(id == 1, peer.isGatun());
                assertEquals(Optional.empty(), peer.leftAfter());
            });
        }
    }

    @Test
    void shouldSendAtExponentiallyDistributedIntervals() throws CsException {
        launch(1, 500);
        runUntil(100);
        final long aboveMean = IntStream.range(1, sent.size())
                .filter(i -> sent.get(i).sentNs - sent.get(i - 1).sentNs > 2 * MS)
                .count();
        assertEquals(1 / Math.E, (double) aboveMean / sent.size(), 0.03);
    }

    @Test
    void shouldRejectRateAboveLimit() {
        assertThrows(IllegalArgumentException.class, () -> settings(ProbeSettings.MAX_RATE + 1));
    }

    @Test
    void shouldStartWhenLastNodeIsLaunched() throws CsException {
        final Node first = new Node(1, settings(200));
        runUntil(7);
        final Node second = new Node(2, settings(200));
        runUntil(100);
        assertEquals(7000 * MS, first.startedNs, 100 * MS);
        assertEquals(7000 * MS, second.startedNs, 100 * MS);
        assertEquals(1000, first.roundTrips(2).count(), 100);
    }

    @Test
    void shouldStartTogetherAfterFirstWaitIfOneNodeNeverRuns() throws CsException {
        ringSize = 3;
        final Node first = new Node(1, settings(200));
        runUntil(7);
        final Node second = new Node(2, settings(200));
        runUntil(100);
        assertEquals(20_000 * MS, first.startedNs, 100 * MS);
        assertEquals(20_000 * MS, second.startedNs, 200 * MS);
    }

    @Test
    void shouldNotMeasureWarmUpOfLatePeer() throws CsException {
        final Node first = new Node(1, settings(200));
        runUntil(29);
        new Node(2, settings(200));
        runUntil(100);
        assertEquals(100, first.roundTrips(2).count(), 30);
    }

    @Test
    void shouldReportPeerThatLeavesAndNotWaitForItsReplies() throws CsException {
        final List<Node> nodes = launch(2, 200);
        runUntil(5.4);
        isStalled = true;
        runUntil(5.5);
        nodes.getLast().leave(CpgReason.PROCESS_DOWN);
        nodes.getFirst().protocol.totemConfigurationChange(1, 2, new int[1]);
        isStalled = false;
        runUntil(100);
        final LatencyResult result = nodes.getFirst().result;
        assertTrue(result.isComplete());
        assertEquals(1, result.ringChanges());
        assertEquals(3, result.peers().get(2).leftAfter().orElseThrow().toSeconds());
    }

    @Test
    void shouldCountDelayedRequestsToProbeThatExits() throws CsException {
        final List<Node> nodes = launch(2, 200);
        runUntil(5);
        isStalled = true;
        runUntil(13);
        nodes.getLast().leave(CpgReason.PROCESS_DOWN);
        isStalled = false;
        runUntil(100);
        final Node node = nodes.getFirst();
        assertEquals(node.result.own().count(), node.roundTrips(2).count(), 5);
        assertEquals(8000, node.roundTrips(2).percentileMs(100), 100);
    }

    @Test
    void shouldForgetPeerThatLeavesBeforeMeasurement() throws CsException {
        ringSize = 3;
        final Node first = new Node(1, settings(200));
        final Node second = new Node(2, settings(200));
        runUntil(5);
        second.leave(CpgReason.PROCESS_DOWN);
        runUntil(100);
        assertEquals(Set.of(), first.result.peers().keySet());
    }

    @Test
    void shouldReportDeadNodeThatIsExcludedAfterTheEnd() throws CsException {
        final List<Node> nodes = launch(2, 200);
        runUntil(10);
        isStalled = true;
        runUntil(15);
        nodes.getLast().leave(CpgReason.NODE_DOWN);
        isStalled = false;
        runUntil(100);
        assertTrue(nodes.getFirst().result.peers().get(2).leftAfter().isPresent());
    }

    @Test
    void shouldCountRequestsThatDeadNodeNeverAnswered() throws CsException {
        final List<Node> nodes = launch(2, 200);
        runUntil(5);
        isStalled = true;
        runUntil(8);
        nodes.getLast().leave(CpgReason.NODE_DOWN);
        isStalled = false;
        runUntil(100);
        final Node survivor = nodes.getFirst();
        assertFalse(survivor.result.isComplete());
        assertEquals(300, survivor.roundTrips(2).missing(), 60);
        assertEquals(3000, survivor.roundTrips(2).percentileMs(100), 100);
    }

    /** A stall of a fifth of the time delays a fifth of the requests, evenly by up to its length. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountEveryRequestThatWasDueDuringStall(final boolean isBackpressure) throws CsException {
        final Node node = launch(1, 100).getFirst();
        runUntil(5);
        hasBackpressure = isBackpressure;
        isStalled = !isBackpressure;
        runUntil(7);
        hasBackpressure = false;
        isStalled = false;
        runUntil(100);
        assertEquals(1000, node.result.own().count(), 100);
        assertEquals(2, node.result.own().percentileMs(50), 0.01);
        assertEquals(1000, node.result.own().percentileMs(90), 250);
        assertEquals(2000, node.result.own().percentileMs(100), 100);
        assertTrue(node.result.lateRequests() > 100);
    }

    @Test
    void shouldCountStallOnceIfOneAtATime() throws CsException {
        final Node node = new Node(1, ProbeSettings.alone(Duration.ofSeconds(10), Duration.ofSeconds(60)));
        runUntil(5);
        isStalled = true;
        runUntil(7);
        isStalled = false;
        runUntil(100);
        assertEquals(2, node.result.own().percentileMs(99), 0.01);
        assertEquals(2000, node.result.own().percentileMs(100), 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 32})
    void shouldKeepWindowDuringStallAndRateLimitAfterIt(final int count) throws CsException {
        launch(count, 500);
        runUntil(3);
        isStalled = true;
        runUntil(11);
        assertEquals(count * ProbeProtocol.WINDOW, inFlight.size(), count);
        isStalled = false;
        runUntil(100);
        assertTrue(sentBetween(11, 12) <= ProbeProtocol.MAX_MESSAGE_RATE + count * ProbeProtocol.WINDOW);
        assertEquals(ProbeProtocol.MAX_MESSAGE_RATE, sentBetween(12, 13), count);
    }

    @Test
    void shouldEndByItselfAndCountMissingMessagesIfRingStaysStalled() throws CsException {
        final Node node = launch(1, 100).getFirst();
        runUntil(7);
        isStalled = true;
        runUntil(100);
        assertEquals(22_000 * MS, node.finishedNs, 100 * MS);
        assertTrue(node.result.isStalled());
        assertEquals(500, node.result.own().missing(), 70);
        assertEquals(15_000, node.result.own().percentileMs(100), 200);
    }

    @Test
    void shouldGiveUpLongMeasurementAfterMinuteWithoutDelivery() throws CsException {
        final Node node = new Node(1, ProbeSettings.alone(Duration.ofDays(1), Duration.ofSeconds(60)));
        runUntil(5);
        isStalled = true;
        runUntil(100);
        assertEquals(65_000 * MS, node.finishedNs, 200 * MS);
        assertTrue(node.result.isStalled());
    }

    @Test
    void shouldReportPeerThatStaysInGroupWithoutReplying() throws CsException {
        final List<Node> nodes = launch(2, 200);
        runUntil(7);
        running.remove(nodes.getLast());
        runUntil(100);
        assertFalse(nodes.getFirst().result.isStalled());
        assertFalse(nodes.getFirst().result.isComplete());
        assertEquals(500, nodes.getFirst().roundTrips(2).missing(), 70);
    }

    @Test
    void shouldIgnoreForeignTruncatedAndRepeatedMessages() throws CsException {
        final Node node = launch(2, 200).getFirst();
        runUntil(5);
        for (final Message message : List.copyOf(sent)) {
            deliver(node, 9, new byte[0]);
            deliver(node, 9, new byte[ProbeProtocol.MESSAGE_BYTES]);
            deliver(node, 9, Arrays.copyOf(message.bytes, ProbeProtocol.MESSAGE_BYTES - 1));
            if (message.from == 2 && message.bytes[6] == 'p' && !inFlight.contains(message)) {
                deliver(node, 2, message.bytes);
            }
        }
        runUntil(100);
        assertEquals(Set.of(2), node.result.peers().keySet());
        assertAlways(2, node.result.own());
        assertAlways(4, node.roundTrips(2));
    }

    @Test
    void shouldKeepRateLimitUnderFloodOfRequests() throws CsException {
        final Node node = launch(2, 10).getFirst();
        runUntil(5);
        final Message request = sent.reversed().stream()
                .filter(message -> message.from == 2 && message.bytes[6] == 'q')
                .findFirst()
                .orElseThrow();
        IntStream.range(0, 100_000).forEach(_ -> deliver(node, 2, request.bytes));
        runUntil(100);
        assertEquals(ProbeProtocol.MAX_MESSAGE_RATE / 2.0, sentBetween(6, 7), 30);
        assertTrue(sent.size() < 5000, () -> sent.size() + " messages");
    }
}
