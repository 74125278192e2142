package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.List;

/** Checks that all clients see messages and shared views in one total order. */
final class ViewOrderCheck {
    private final ClientTraceIndex clients;
    private final CheckReport report;
    private final Digraph graph;
    private final List<EventRef> firsts = new ArrayList<>();
    private final List<EventRef> seconds = new ArrayList<>();

    ViewOrderCheck(final ClientTraceIndex clients, final CheckReport report) {
        this.clients = clients;
        this.report = report;
        graph = new Digraph(clients.messages.count() + clients.viewCount());
    }

    void run() {
        for (int p = 0; p < clients.clients.length; p++) {
            int before = ClientTraceIndex.NEVER;
            for (int event = 0; event < clients.clients[p].size(); event++) {
                if (node(p, event) != ClientTraceIndex.NEVER) {
                    if (before != ClientTraceIndex.NEVER) {
                        graph.edge(node(p, before), node(p, event));
                        firsts.add(clients.event(p, before));
                        seconds.add(clients.event(p, event));
                    }
                    before = event;
                }
            }
        }
        graph.buildIndex();
        report.exercised(EvsProperty.C4, graph.nodes());
        final int[] order = graph.order();
        if (!Digraph.isAcyclic(order)) {
            final List<String> lines = new ArrayList<>();
            lines.add("in each pair the first is before the second, the next pair starts where it ends");
            for (final int edge : new ShortestPath(graph).cycle(order)) {
                lines.add(firsts.get(edge).line());
                lines.add("  -> " + seconds.get(edge).line());
            }
            report.broken(EvsProperty.C4, lines);
        }
    }

    private int node(final int p, final int event) {
        return switch (clients.clients[p].kind(event)) {
            case GOT ->
                clients.deliveredAt[p][clients.nodeOf[p][event]] == event
                        ? clients.nodeOf[p][event]
                        : ClientTraceIndex.NEVER;
            case VIEW -> clients.messages.count() + clients.nodeOf[p][event];
            default -> ClientTraceIndex.NEVER;
        };
    }
}
