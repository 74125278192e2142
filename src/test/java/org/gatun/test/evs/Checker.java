package org.gatun.test.evs;

/**
 * Checks a trace against each property of extended virtual synchrony. Runs in time linear in the number of events,
 * except for traces that violate ordering. Never throws because of a trace's content. Stateless and thread-safe.
 */
public final class Checker {
    private Checker() {
    }

    /** Checks all ring and client properties of a trace. */
    public static Report check(final Trace trace) {
        final Report report = checkRing(trace);
        report.add(checkClients(trace));
        return report;
    }

    /** Checks the properties C1 to C9 of what CPG clients observed. */
    public static Report checkClients(final Trace trace) {
        final Report report = new Report();
        final Clients clients = new Clients(trace);
        if (!clients.settled) {
            report.leaveOpen(Property.C6);
            report.leaveOpen(Property.C7);
        }
        final DroppedPackets dropped = new DroppedPackets(clients);
        final ViewSteps steps = new ViewSteps(clients, dropped, report);
        for (int p = 0; p < clients.clients.length; p++) {
            new ClientPass(clients, report, steps, dropped, p).run();
        }
        new ViewOrder(clients, report).run();
        return report;
    }

    /** Checks the properties of what the ring's processes observed. */
    public static Report checkRing(final Trace trace) {
        final Report report = new Report();
        final History history = new History(trace);
        if (!history.settled) {
            report.leaveOpen();
        }
        new MessagePass(history, report).run();
        final Steps steps = new Steps(history, report);
        for (int p = 0; p < history.processes.length; p++) {
            new ProcessPass(history, report, steps, p).run();
        }
        final Rotations rotations = new Rotations(history, report);
        for (int p = 0; p < history.processes.length; p++) {
            new TokenPass(history, report, rotations, p).run();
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
