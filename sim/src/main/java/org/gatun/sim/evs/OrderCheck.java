package org.gatun.sim.evs;

import java.util.HashSet;
import java.util.Set;

/**
 * Checks that a global virtual time exists: the happens-before graph must have no cycle when each configuration change
 * or view, and all deliveries of a message, count as one instant.
 */
final class OrderCheck {
    private OrderCheck() {}

    /** Checks the ring processes, and returns their graph. Its instants include the configurations. */
    static PrecedenceGraph checkRing(final TraceIndex index, final CheckReport report) {
        for (final Configuration configuration : index.configurations.values()) {
            final long installations = index.processes.stream()
                    .filter(process -> process.installations.containsKey(configuration))
                    .count();
            report.exercised(EvsProperty.ONE_MOMENT, installations > 1 ? 1 : 0);
        }
        for (final Message message : index.messages()) {
            final long receivers = message.receivers();
            report.exercised(EvsProperty.TOTAL_ORDER, receivers > 1 ? 1 : 0);
            report.exercised(EvsProperty.PARTIAL_ORDER, message.send == null ? 0 : receivers);
        }
        final PrecedenceGraph merged = graph(index, /* mergesChanges= */ true, /* mergesDeliveries= */ true);
        if (!merged.isAcyclic()) {
            final PrecedenceGraph plain = graph(index, /* mergesChanges= */ false, /* mergesDeliveries= */ false);
            final PrecedenceGraph changes = graph(index, /* mergesChanges= */ true, /* mergesDeliveries= */ false);
            if (!plain.isAcyclic()) {
                report.cycle(EvsProperty.PARTIAL_ORDER, plain);
            } else if (!changes.isAcyclic()) {
                report.cycle(EvsProperty.ONE_MOMENT, changes);
            } else {
                report.cycle(EvsProperty.TOTAL_ORDER, merged);
            }
        }
        return merged;
    }

    /** Returns the graph with edges along each process, and from each send to its deliveries. */
    private static PrecedenceGraph graph(
            final TraceIndex index, final boolean mergesChanges, final boolean mergesDeliveries) {
        return new PrecedenceGraph(
                index,
                event -> switch (event.kind) {
                    case CONF ->
                        event.process.installations.get(event.configuration) != event
                                ? null
                                : mergesChanges ? event.configuration : event;
                    case DLV -> !event.isFirstDelivery() ? null : mergesDeliveries ? event.message : event;
                    case SEND, FAIL -> event;
                    default -> null;
                },
                event -> event.kind == EventKind.DLV ? event.message.send : null);
    }

    /** Checks that all clients see messages and shared views in one total order. */
    static void checkClients(final TraceIndex index, final CheckReport report) {
        final Set<TraceEvent.ViewId> views = new HashSet<>();
        index.forEach(EventKind.VIEW, event -> views.add(event.view));
        report.exercised(EvsProperty.C4, (long) index.messages().size() + views.size());
        final PrecedenceGraph graph =
                new PrecedenceGraph(index, event -> event.isFirstDelivery() ? event.message : event.view, _ -> null);
        if (!graph.isAcyclic()) {
            report.cycle(EvsProperty.C4, graph);
        }
    }
}
