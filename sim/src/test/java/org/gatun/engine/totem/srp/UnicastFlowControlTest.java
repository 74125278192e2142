package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.totem.srp.unicast.DatagramExchange;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.gatun.sim.cluster.ScriptedRing.Sent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the flow control of datagrams and reports, all of which go to node 1. */
final class UnicastFlowControlTest implements ReportExchange.Listener {
    private static final int TOKEN_MS = 1000;
    /** The packets of 1.2 ms in an eighth of the token timeout, for one sender. */
    private static final int WINDOW = 104;

    private final MemorySegment payload = MemorySegment.ofArray(new byte[8192]);
    private ScriptedRing cluster;
    private List<DatagramExchange> senders;
    private long portFreeNs;
    private long longestQueueNs;
    private long busyNs;
    private boolean isPortFull;
    private int reports;

    private void form(final int nodes) {
        cluster = new ScriptedRing(
                nodes, new RingSettings().with("token", TOKEN_MS).with("token_coefficient", 0));
        final int[] ids = IntStream.rangeClosed(1, nodes).toArray();
        cluster.form(ids);
        cluster.runUntil("one ring", 20_000, all -> all.nodes.stream().allMatch(node -> node.operational(ids)));
        cluster.nodes.forEach(node -> node.gathers.clear());
        senders = cluster.nodes.stream()
                .skip(1)
                .map(node -> node.ring.exchangeDatagrams(node))
                .toList();
    }

    /** Gives node 1 a port that needs the same time for every packet, behind a queue that drops its tail. */
    private void limitPort(final long packetNs, final int queuePackets) {
        cluster.recording = false;
        cluster.queueingNs = (to, bytes) -> {
            final long sendNs = Math.ceilDiv(bytes.length, 1500) * packetNs;
            final long queueNs = Math.max(0, portFreeNs - cluster.nowNs()) + sendNs;
            isPortFull = to.id == 1 && queueNs > queuePackets * packetNs;
            if (to.id != 1 || isPortFull) {
                return 0;
            }
            portFreeNs = cluster.nowNs() + queueNs;
            longestQueueNs = Math.max(longestQueueNs, queueNs);
            busyNs += sendNs;
            return queueNs;
        };
        cluster.loss = _ -> isPortFull;
    }

    private void flood(final int length, final int ms) {
        for (int i = 0; i < 2 * ms; i++) {
            senders.forEach(sender -> sender.send(1, payload, 4, payload, 0, length));
            cluster.runNs(MS / 2);
        }
    }

    private static int type(final byte[] bytes) {
        return ExtensionEnvelope.frameType(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length));
    }

    private List<Sent> sent(final int type) {
        return cluster.wire.stream().filter(sent -> type(sent.bytes()) == type).toList();
    }

    private void assertNoGather() {
        cluster.nodes.forEach(node -> assertEquals(List.of(), node.gathers));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"2, 8192, 1000", "3, 0, 1000", "3, 1400, 20", "8, 8192, 1000", "8, 100, 30", "8, 8192, 30"})
    void shouldKeepTheQueueOfASlowPortShortAndStillUseIt(final int nodes, final int length, final int queuePackets) {
        form(nodes);
        limitPort(1_200_000, queuePackets);
        flood(length, 4000);
        assertNoGather();
        // Each window is rounded up to a frame, and is followed by its requests.
        assertTrue(longestQueueNs <= (WINDOW + 8L * nodes) * 1_200_000, longestQueueNs + " ns");
        assertTrue(busyNs > 2000 * MS, busyNs + " ns");
        assertTrue(cluster.node(2).statistic("engine.unicasts_dropped") > 0 || length == 0);
    }

    @Test
    void shouldShrinkTheWindowForAPortOutsideTheEnvelope() {
        form(3);
        limitPort(6 * MS, 1000);
        flood(1400, 3000);
        longestQueueNs = 0;
        flood(1400, 1000);
        assertNoGather();
        assertTrue(longestQueueNs < TOKEN_MS * MS / 8, longestQueueNs + " ns");
    }

    @Test
    void shouldLimitReportsAndTheirRequests() {
        form(12);
        cluster.nodes.forEach(node -> node.ring.exchangeJournal(this));
        final ReportExchange journal = cluster.node(1).ring.exchangeJournal(this);
        limitPort(1_200_000, 1000);
        for (int i = 0; i < 200; i++) {
            journal.request();
            cluster.run(20);
        }
        assertNoGather();
        assertTrue(longestQueueNs < TOKEN_MS * MS / 4, longestQueueNs + " ns");
        assertTrue(reports > 100, reports + " reports");
    }

    @Test
    void shouldSendAReportWhileDatagramsFillTheQueue() {
        form(2);
        cluster.node(2).ring.exchangeJournal(this);
        limitPort(1_200_000, 1000);
        flood(8192, 500);
        cluster.node(1).ring.exchangeJournal(this).request();
        flood(8192, 500);
        assertEquals(1, reports);
    }

    @Test
    void shouldSendABurstInOrderWithoutWaitingForTheToken() {
        form(2);
        for (int i = 0; i < 10 * WINDOW; i++) {
            payload.set(ValueLayout.JAVA_INT_UNALIGNED, 0, i);
            senders.getFirst().send(1, payload, 4, payload, 0, i % 7);
        }
        cluster.run(2);
        assertEquals(
                IntStream.range(0, 10 * WINDOW).boxed().toList(),
                sent(ExtensionEnvelope.DATAGRAM).stream()
                        .map(sent -> sent.getInt(ExtensionEnvelope.BODY))
                        .toList());
    }

    /** C corosync grants nothing. */
    @Test
    void shouldGiveNoCreditForTimeoutsNewRingsOrReplayedGrants() {
        form(2);
        final ScriptedNode sender = cluster.node(2);
        flood(100, WINDOW / 2 + 1);
        final byte[] oldGrant = sent(ExtensionEnvelope.CREDIT_GRANT).getFirst().bytes();
        cluster.loss = hop -> type(hop.bytes()) == ExtensionEnvelope.CREDIT_REQUEST;
        flood(100, 1000);
        sender.inject(oldGrant);
        sender.ring.forceGather();
        flood(100, 1000);
        assertEquals(2 * WINDOW, sent(ExtensionEnvelope.DATAGRAM).size());
        assertTrue(sent(ExtensionEnvelope.CREDIT_REQUEST).size() < 15);

        cluster.run(TOKEN_MS);
        cluster.wire.clear();
        cluster.run(TOKEN_MS);
        assertEquals(List.of(), sent(ExtensionEnvelope.CREDIT_REQUEST), "an idle sender is silent");

        cluster.loss = _ -> false;
        flood(100, 1);
        assertEquals(2, sent(ExtensionEnvelope.DATAGRAM).size());
    }

    @Override
    public byte[] localReport() {
        return new byte[ReportExchange.MAX_LENGTH];
    }

    @Override
    public void onReport(final int nodeId, final byte[] report, final long validNs) {
        reports++;
    }
}
