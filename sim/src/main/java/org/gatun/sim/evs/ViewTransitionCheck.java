package org.gatun.sim.evs;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that all clients that see the same two consecutive views deliver the same messages between them. Transitions
 * with an unreported departure are exempt.
 */
final class ViewTransitionCheck {
    private static final long SETTLED = 0xffff_ffffL;

    private final ClientTraceIndex clients;
    private final PermittedMessageLoss dropped;
    private final CheckReport report;
    private final Map<Long, Step> steps = new HashMap<>();

    /** A client's events between two views. */
    private record Step(int client, int from, int to) {}

    ViewTransitionCheck(final ClientTraceIndex clients, final PermittedMessageLoss dropped, final CheckReport report) {
        this.clients = clients;
        this.dropped = dropped;
        this.report = report;
    }

    /**
     * Records a client's transition between views and compares it with the first such transition.
     *
     * @param next the event of the next view, or the size of the trace if the client settled in this view
     */
    void transition(final int client, final int view, final int next) {
        if (clients.clients[client].hasUnreportedDeparture(view + 1, next)) {
            return;
        }
        final Step transition = new Step(client, view + 1, next);
        final long entered = next == clients.clients[client].size() ? SETTLED : clients.nodeOf[client][next];
        final Step before = steps.putIfAbsent((long) clients.nodeOf[client][view] << 32 | entered, transition);
        if (before != null) {
            report.exercised(EvsProperty.C5);
            if (set(before) != set(transition)) {
                final EventRef missing = firstMissing(before, transition);
                final EventRef message = missing == null ? firstMissing(transition, before) : missing;
                final Step without = missing == null ? before : transition;
                if (message != null) {
                    report.broken(
                            EvsProperty.C5,
                            "delivered by only one of two clients with the same views",
                            message,
                            clients.event(
                                    without.client, Math.min(without.to, clients.clients[without.client].size() - 1)));
                }
            }
        }
    }

    private long set(final Step step) {
        long set = 0;
        for (int event = step.from; event < step.to; event++) {
            set += isMessage(step.client, event) ? MessageTable.mix(clients.nodeOf[step.client][event] + 1) : 0;
        }
        return set;
    }

    /** Returns whether the event is the first delivery of a message. */
    private boolean isMessage(final int client, final int event) {
        return clients.clients[client].kind(event) == EventKind.GOT
                && clients.deliveredAt[client][clients.nodeOf[client][event]] == event;
    }

    private int nodeOfMessage(final int client, final int event) {
        return MemberIds.nodeId(clients.messages.origin(clients.nodeOf[client][event]));
    }

    private EventRef firstMissing(final Step one, final Step other) {
        for (int event = one.from; event < one.to; event++) {
            if (isMessage(one.client, event)) {
                boolean found = false;
                for (int at = other.from; at < other.to && !found; at++) {
                    found = isMessage(other.client, at)
                            && clients.nodeOf[other.client][at] == clients.nodeOf[one.client][event];
                }
                if (!found
                        && !dropped.mayHaveMissed(
                                other.client, other.to, nodeOfMessage(one.client, event), one.client, event)) {
                    return clients.event(one.client, event);
                }
            }
        }
        return null;
    }
}
