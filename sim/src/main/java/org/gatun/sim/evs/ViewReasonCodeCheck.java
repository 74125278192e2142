package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.gatun.ipc.message.CpgMessages;

/**
 * Checks that the reason codes in one client's views match what the other clients did and the ring change that follows.
 */
final class ViewReasonCodeCheck {
    private final ClientTraceIndex clients;
    private final CheckReport report;
    private final int p;
    private final ProcessTrace client;
    /** Members that joined with their node and await the ring change. The next field is the view that awaits it. */
    private final List<Long> cameUp = new ArrayList<>();

    private int waiting = ClientTraceIndex.NEVER;

    ViewReasonCodeCheck(final ClientTraceIndex clients, final CheckReport report, final int p) {
        this.clients = clients;
        this.report = report;
        this.p = p;
        client = clients.clients[p];
    }

    void reset() {
        cameUp.clear();
        waiting = ClientTraceIndex.NEVER;
    }

    void view(final int event) {
        for (final long change : client.entries(event, TraceEventField.LEFT)) {
            report.exercised(EvsProperty.C2);
            switch (MemberIds.reason(change)) {
                case CpgMessages.REASON_NODE_DOWN -> waiting = event;
                case CpgMessages.REASON_LEAVE, CpgMessages.REASON_PROCESS_DOWN -> checkReason(change, event);
                default ->
                    report.broken(EvsProperty.C2, "invalid reason code in the left list", clients.event(p, event));
            }
        }
        for (final long change : client.entries(event, TraceEventField.JOINED)) {
            report.exercised(EvsProperty.C2);
            switch (MemberIds.reason(change)) {
                case CpgMessages.REASON_NODE_UP -> {
                    waiting = event;
                    cameUp.add(change);
                }
                case CpgMessages.REASON_JOIN -> checkReason(change, event);
                default ->
                    report.broken(EvsProperty.C2, "invalid reason code in the joined list", clients.event(p, event));
            }
        }
    }

    /** Checks that the affected client did what the reason code claims. */
    private void checkReason(final long change, final int event) {
        final Set<EventKind> kinds = clients.eventKinds(MemberIds.withoutReason(change));
        for (final EventKind kind : ClientEventCheck.justifyingEvents(MemberIds.reason(change))) {
            if (kinds.contains(kind)) {
                return;
            }
        }
        report.broken(
                EvsProperty.C2,
                "the reason code matches no event of the process: "
                        + EventText.process(MemberIds.withoutReason(change)),
                clients.event(p, event));
    }

    /** Checks that no ring change is pending, since it must be reported before any message. */
    void message(final int event) {
        if (waiting != ClientTraceIndex.NEVER) {
            report.broken(
                    EvsProperty.C2,
                    "node up or down reported without a ring change",
                    clients.event(p, waiting),
                    clients.event(p, event));
            reset();
        }
    }

    void ringChange(final int event, final long[] nodes) {
        for (final long change : cameUp) {
            if (!TraceIndex.contains(nodes, MemberIds.id(MemberIds.nodeId(change), 0))) {
                report.broken(
                        EvsProperty.C2,
                        "node up reported for a node that is not in the ring",
                        clients.event(p, waiting),
                        clients.event(p, event));
            }
        }
        reset();
    }
}
