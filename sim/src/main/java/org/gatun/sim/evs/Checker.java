package org.gatun.sim.evs;

/**
 * Checks a trace against each property of extended virtual synchrony. Runs in time linear in the number of events,
 * except for traces that violate ordering. Never throws because of a trace's content. Stateless and thread-safe.
 */
public final class Checker {
    private Checker() {}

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
            report.markInconclusive(Property.C6);
            report.markInconclusive(Property.C7);
        }
        final DroppedPackets dropped = new DroppedPackets(clients);
        final ViewTransitions steps = new ViewTransitions(clients, dropped, report);
        for (int p = 0; p < clients.clients.length; p++) {
            new ClientPass(clients, report, steps, dropped, p).run();
        }
        new ViewOrder(clients, report).run();
        return report;
    }

    /** Checks the properties of what the ring's processes observed. */
    public static CheckReport checkRing(final Trace trace) {
        final CheckReport report = new CheckReport();
        final TraceIndex history = new TraceIndex(trace);
        if (!history.settled) {
            report.markInconclusive();
        }
        new MessagePass(history, report).run();
        final ConfigurationTransitions steps = new ConfigurationTransitions(history, report);
        for (int p = 0; p < history.processes.length; p++) {
            new ProcessPass(history, report, steps, p).run();
        }
        final RotationCheck rotations = new RotationCheck(history, report);
        for (int p = 0; p < history.processes.length; p++) {
            new TokenCheck(history, report, rotations, p).run();
        }
        rotations.run();
        new CausalCheck(history, report).run();
        final EventGraph graph = new EventGraph(history, true, true);
        final int[] order = graph.graph().order();
        if (new OrderCheck(history, report).run(graph, order)) {
            new PrimaryCheck(history, report, graph.graph(), order).run();
        }
        if (history.settled) {
            new SettledCheck(history, report).run();
        }
        return report;
    }
}
