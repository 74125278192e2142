package org.gatun.sim.evs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.Set;
import org.gatun.engine.totem.RingId;
import org.junit.jupiter.api.Test;

/** Tests the checker with small hand-written traces that have one defect or none. */
final class HandwrittenTraceTest {
    private final Trace trace = new Trace();
    private final ProcessTrace a = trace.process(1);
    private final ProcessTrace b = trace.process(2);
    private final ProcessTrace c = trace.process(3);

    private static ConfigurationId regular(final int rep, final long seq) {
        return ConfigurationId.regular(new RingId(rep, seq));
    }

    private void all(final int rep, final long seq) {
        for (final ProcessTrace process : trace.processes()) {
            process.install(regular(rep, seq), 1, 2, 3);
        }
    }

    private static void send(final ProcessTrace process, final int seq) {
        process.send(0, seq, seq, /* safe= */ false, seq);
    }

    private static void deliver(final ProcessTrace process, final int origin, final int seq) {
        process.deliver(origin, 0, seq, seq, seq);
    }

    private CheckReport require(final EvsProperty... broken) {
        final CheckReport report = EvsChecker.check(trace);
        final Set<EvsProperty> expected = EnumSet.noneOf(EvsProperty.class);
        expected.addAll(Set.of(broken));
        assertEquals(expected, report.violated(), report::toString);
        return report;
    }

    /** Both processes install two configurations in different orders, with no messages involved. */
    @Test
    void shouldDetectConfigurationsInstalledInDifferentOrders() {
        a.install(regular(1, 4), 1, 2);
        a.install(regular(1, 8), 1, 2);
        b.install(regular(1, 8), 1, 2);
        b.install(regular(1, 4), 1, 2);
        require(EvsProperty.ONE_MOMENT, EvsProperty.RINGS_GROW);
    }

    @Test
    void shouldDetectDeliveryCycleOfThreeProcesses() {
        all(1, 4);
        send(a, 1);
        send(b, 2);
        send(c, 3);
        a.gather();
        b.gather();
        c.gather();
        a.install(new ConfigurationId(new RingId(1, 8), new RingId(1, 4)), 1);
        b.install(new ConfigurationId(new RingId(2, 8), new RingId(1, 4)), 2);
        c.install(new ConfigurationId(new RingId(3, 8), new RingId(1, 4)), 3);
        deliver(a, 1, 1);
        deliver(a, 2, 2);
        deliver(b, 2, 2);
        deliver(b, 3, 3);
        deliver(c, 3, 3);
        deliver(c, 1, 1);
        final CheckReport report = require(EvsProperty.TOTAL_ORDER, EvsProperty.RING_ORDER);
        assertEquals(
                "a cycle of 3",
                report.counterexample(EvsProperty.TOTAL_ORDER).get(0).substring(0, 12));
    }

    /** Only one process delivers both messages, so total order still holds. */
    @Test
    void shouldDetectReorderedMessagesOfOneSender() {
        all(1, 4);
        send(a, 1);
        send(a, 2);
        deliver(c, 1, 2);
        deliver(c, 1, 1);
        require(EvsProperty.CAUSAL_ORDER, EvsProperty.RING_ORDER);
    }

    @Test
    void shouldDetectReplyDeliveredBeforeRequest() {
        all(1, 4);
        send(a, 1);
        deliver(b, 1, 1);
        send(b, 2);
        deliver(c, 2, 2);
        deliver(c, 1, 1);
        require(EvsProperty.CAUSAL_ORDER, EvsProperty.RING_ORDER, EvsProperty.TOTAL_ORDER);
    }

    @Test
    void shouldDetectDiscontinuousPrimaryComponent() {
        a.install(regular(1, 4), 1);
        a.quorum(new RingId(1, 4), /* quorate= */ true);
        a.install(regular(1, 8), 1, 2);
        b.install(regular(1, 8), 1, 2);
        b.install(regular(2, 12), 2);
        b.quorum(new RingId(2, 12), /* quorate= */ true);
        require(EvsProperty.PRIMARY_CONTINUOUS);
    }

    @Test
    void shouldFindAMissingIndex() {
        all(1, 4);
        final TraceEditor editor = new TraceEditor(trace);
        editor.processes.get(1).get(0).set("i", "1");
        assertEquals(
                Set.of(EvsProperty.SEQUENTIAL),
                EvsChecker.check(editor.traceWithoutRenumbering()).violated());
    }

    @Test
    void shouldDetectResultsThatDependOnInitialSequence() {
        all(1, 4);
        final CheckReport report = EvsChecker.check(trace);
        send(a, 1);
        report.compareStart(EvsChecker.check(trace));
        assertEquals(Set.of(EvsProperty.ANY_START), report.violated());
    }

    @Test
    void shouldBeInconclusiveUntilTraceSettles() {
        all(1, 4);
        a.send(0, 1, 1, /* safe= */ true, 1);
        deliver(a, 1, 1);
        assertEquals(Verdict.OPEN, require().verdict(EvsProperty.SAFE));
        a.settled();
        b.settled();
        c.settled();
        require(EvsProperty.SAFE, EvsProperty.RELIABLE);
    }

    @Test
    void shouldReportUnexercisedProperties() {
        all(1, 4);
        final CheckReport report = require();
        assertEquals(Verdict.NOT_EXERCISED, report.verdict(EvsProperty.FAILURE_ATOMICITY));
        assertEquals(Verdict.HELD, report.verdict(EvsProperty.ONE_MOMENT));
        assertEquals(1, report.exercisedCount(EvsProperty.ONE_MOMENT));
        assertTrue(report.toString().contains("2.3/2.4     HELD "), report.toString());
    }
}
