package org.gatun.sim.evs;

/**
 * Checks a trace against each property of extended virtual synchrony. Runs in time linear in the number of events,
 * except for traces that violate ordering. Never throws because of a trace's content. Stateless and thread-safe.
 */
public final class EvsChecker {
    private EvsChecker() {}

    /** Checks all ring and client properties of a trace. */
    public static CheckReport check(final Trace trace) {
        final CheckReport report = checkRing(trace);
        report.add(checkClients(trace));
        return report;
    }

    /** Checks the properties C1 to C9 of what CPG clients observed. */
    public static CheckReport checkClients(final Trace trace) {
        final CheckReport report = new CheckReport();
        final ClientTraceIndex clients = new ClientTraceIndex(trace);
        if (!clients.settled) {
            report.markInconclusive(EvsProperty.C6);
            report.markInconclusive(EvsProperty.C7);
        }
        final PermittedMessageLoss dropped = new PermittedMessageLoss(clients);
        final ViewTransitionCheck steps = new ViewTransitionCheck(clients, dropped, report);
        for (int p = 0; p < clients.clients.length; p++) {
            new ClientEventCheck(clients, report, steps, dropped, p).run();
        }
        new ViewOrderCheck(clients, report).run();
        return report;
    }

    /** Checks the properties of what the ring's processes observed. */
    public static CheckReport checkRing(final Trace trace) {
        final CheckReport report = new CheckReport();
        final TraceIndex history = new TraceIndex(trace);
        if (!history.settled) {
            report.markInconclusive();
        }
        new MessageIndexingPass(history, report).run();
        final FailureAtomicityCheck steps = new FailureAtomicityCheck(history, report);
        for (int p = 0; p < history.processes.length; p++) {
            new ProcessEventCheck(history, report, steps, p).run();
        }
        final TokenRotationCheck rotations = new TokenRotationCheck(history, report);
        for (int p = 0; p < history.processes.length; p++) {
            new TokenCheck(history, report, rotations, p).run();
        }
        rotations.run();
        new CausalCheck(history, report).run();
        final EventGraph graph = new EventGraph(history, true, true);
        final int[] order = graph.graph().order();
        if (new OrderCheck(history, report).run(graph, order)) {
            new PrimaryComponentCheck(history, report, graph.graph(), order).run();
        }
        if (history.settled) {
            new FinalStateCheck(history, report).run();
        }
        return report;
    }
}
