package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.gatun.ipc.message.CpgMessages;

/**
 * Checks that the reason codes in one client's views match what the other clients did and the ring change that follows.
 */
final class ViewReasonCodeCheck {
    private final CheckReport report;
    /** The nodes that were reported as up since the last ring change. */
    private final List<Integer> cameUp = new ArrayList<>();
    /** The view that awaits a ring change, or {@code null}. */
    private TraceEvent waiting;

    ViewReasonCodeCheck(final CheckReport report) {
        this.report = report;
    }

    void reset() {
        cameUp.clear();
        waiting = null;
    }

    void view(final TraceEvent event) {
        for (final ProcessId.Change change : event.left) {
            report.exercised(EvsProperty.C2);
            switch (change.reason()) {
                case CpgMessages.REASON_NODE_DOWN -> waiting = event;
                case CpgMessages.REASON_LEAVE -> checkReason(change, event, EventKind.LEAVE);
                // A leave that was lost during synchronization is reported later as process down.
                case CpgMessages.REASON_PROCESS_DOWN ->
                    checkReason(change, event, EventKind.END, EventKind.LEAVE, EventKind.FAIL);
                default -> report.broken(EvsProperty.C2, "invalid reason code in the left list", event);
            }
        }
        for (final ProcessId.Change change : event.joined) {
            report.exercised(EvsProperty.C2);
            switch (change.reason()) {
                case CpgMessages.REASON_NODE_UP -> {
                    waiting = event;
                    cameUp.add(change.process().nodeId());
                }
                case CpgMessages.REASON_JOIN -> checkReason(change, event, EventKind.JOIN);
                default -> report.broken(EvsProperty.C2, "invalid reason code in the joined list", event);
            }
        }
    }

    /** Checks that the affected client has one of the events that justify the reason code. */
    private void checkReason(final ProcessId.Change change, final TraceEvent event, final EventKind... justifying) {
        final ProcessHistory affected = event.process.index.process(change.process());
        if (affected == null || Arrays.stream(justifying).noneMatch(affected.kinds::contains)) {
            final String what = "the reason code matches no event of the process: " + change.process();
            report.broken(EvsProperty.C2, what, event);
        }
    }

    /** Checks that no ring change is pending, since it must be reported before any message. */
    void message(final TraceEvent event) {
        if (waiting != null) {
            report.broken(EvsProperty.C2, "node up or down reported without a ring change", waiting, event);
            reset();
        }
    }

    void ringChange(final TraceEvent event) {
        for (final int node : cameUp) {
            if (!event.hasNode(node)) {
                report.broken(EvsProperty.C2, "node up reported for a node that is not in the ring", waiting, event);
            }
        }
        reset();
    }
}
