package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a global virtual time exists: the event graph must have no cycle when each configuration change and each
 * message's deliveries count as one instant.
 */
final class OrderCheck {
    private final TraceIndex history;
    private final CheckReport report;

    OrderCheck(final TraceIndex history, final CheckReport report) {
        this.history = history;
        this.report = report;
    }

    /**
     * Checks the order and reports a shortest cycle if there is one.
     *
     * @param order the topological order of the merged graph; see {@link Digraph#order}
     * @return true if the graph has no cycle
     */
    boolean run(final EventGraph merged, final int[] order) {
        count();
        if (Digraph.isAcyclic(order)) {
            return true;
        }
        final EventGraph plain = new EventGraph(history, false, false);
        final EventGraph changes = new EventGraph(history, true, false);
        if (!Digraph.isAcyclic(plain.graph().order())) {
            cycle(EvsProperty.PARTIAL_ORDER, plain);
        } else if (!Digraph.isAcyclic(changes.graph().order())) {
            cycle(EvsProperty.ONE_MOMENT, changes);
        } else {
            cycle(EvsProperty.TOTAL_ORDER, merged);
        }
        return false;
    }

    private void count() {
        for (int configuration = 0; configuration < history.trace.configurationCount(); configuration++) {
            report.exercised(EvsProperty.ONE_MOMENT, shared(history.installedAt, configuration) > 1 ? 1 : 0);
        }
        for (int message = 0; message < history.messages.count(); message++) {
            final int delivered = shared(history.deliveredAt, message);
            report.exercised(EvsProperty.TOTAL_ORDER, delivered > 1 ? 1 : 0);
            report.exercised(EvsProperty.PARTIAL_ORDER, history.messages.isSent(message) ? delivered : 0);
        }
    }

    private static int shared(final int[][] events, final int what) {
        int count = 0;
        for (final int[] ofProcess : events) {
            count += ofProcess[what] == TraceIndex.NEVER ? 0 : 1;
        }
        return count;
    }

    private void cycle(final EvsProperty property, final EventGraph graph) {
        final int[] best = new ShortestPath(graph.graph()).cycle(graph.graph().order());
        final List<String> lines = new ArrayList<>();
        lines.add("a cycle of " + best.length
                + ": in each pair the first event is before the second, the next pair starts where it ends");
        for (final int edge : best) {
            lines.add(graph.first(edge).line());
            lines.add("  -> " + graph.second(edge).line());
        }
        report.broken(property, lines);
    }
}
