package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReportExchangeTest {
    private final ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes());
    /** Sender and length of each history that a node received. */
    private final List<List<Integer>> received = new ArrayList<>();

    private ReportExchange exchange;
    private ReportExchange secondExchange;
    private int reportsBuilt;

    private ReportExchange.Listener listener;

    /** Node 3 simulates a C node, which sends no history. */
    @BeforeEach
    void formMixedRing() {
        cluster.node(3).capabilities.clear();
        cluster.loss = hop -> hop.from() == 3
                && ExtensionEnvelope.frameType(
                                new Frame().wrap(MemorySegment.ofArray(hop.bytes()), 0, hop.bytes().length))
                        == ExtensionEnvelope.JOURNAL_REPLY;
        cluster.form(1, 2, 3);
        cluster.runUntil("one ring", 20_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        listener = new ReportExchange.Listener() {
            @Override
            public byte[] localReport() {
                reportsBuilt++;
                return new byte[ReportExchange.MAX_LENGTH];
            }

            @Override
            public void onReport(final int nodeId, final byte[] history, final long validNs) {
                received.add(List.of(nodeId, history.length));
            }
        };
        exchange = cluster.node(1).ring.exchangeJournal(listener);
        secondExchange = cluster.node(2).ring.exchangeJournal(listener);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldReplyOnceToABurstOfRequestsAndAgainLater() {
        for (int i = 0; i < 100; i++) {
            exchange.request();
        }
        cluster.run(200);
        assertEquals(List.of(List.of(2, ReportExchange.MAX_LENGTH)), received);
        exchange.request();
        cluster.run(200);
        assertEquals(2, received.size());
    }

    @Test
    void shouldBuildAReportOnceAndSendItOnlyToEachRequester() {
        final List<Integer> recipients = new ArrayList<>();
        cluster.loss = hop -> hop.bytes().length > ReportExchange.MAX_LENGTH && recipients.add(hop.to().id);
        secondExchange.request();
        cluster.node(1).inject(envelope(3, ExtensionEnvelope.JOURNAL_REQUEST, 0));
        cluster.run(200);
        assertEquals(List.of(2, 3), recipients.stream().sorted().toList());
        assertEquals(1, reportsBuilt);
    }

    @Test
    void shouldLimitLinkReportsToTheirShareOfASlowLink() {
        final ReportExchange links = cluster.node(1).ring.exchangeLinks(listener);
        cluster.node(2).ring.exchangeLinks(listener);
        // At 2,000 bytes per second, a report for each of two members takes 16 seconds.
        for (int second = 0; second < 20; second++) {
            links.request();
            cluster.run(1000);
        }
        assertEquals(
                2, received.stream().filter(report -> report.getFirst() == 2).count());
    }

    /** Clients control the request rate, so requests could otherwise fill the transport's queue. */
    @Test
    void shouldNotRequestUnderBackPressure() {
        cluster.node(1).backPressured = true;
        exchange.request();
        cluster.run(200);
        assertEquals(List.of(), received);
    }

    @Test
    void shouldIgnoreOversizedRepliesAndThoseOfNonMembers() {
        injectReply(2, ReportExchange.MAX_LENGTH + 1);
        injectReply(9, 10);
        injectReply(1, 10);
        injectReply(2, 0);
        assertEquals(List.of(List.of(2, 0)), received);
    }

    private void injectReply(final int sender, final int length) {
        cluster.node(1).inject(envelope(sender, ExtensionEnvelope.JOURNAL_REPLY, length));
    }

    private static byte[] envelope(final int sender, final int type, final int length) {
        final byte[] frame = new byte[ExtensionEnvelope.BODY + length];
        ExtensionEnvelope.beginFrame(new Frame(MemorySegment.ofArray(frame)), sender, type);
        return frame;
    }
}
