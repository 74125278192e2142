package org.gatun.sim.evs;

/**
 * Checks causal delivery: a process that delivers a message has already delivered everything that the sender had
 * delivered or sent before it on the same ring.
 */
final class CausalCheck {
    private final TraceIndex history;
    private final MessageTable messages;
    private final CheckReport report;

    CausalCheck(final TraceIndex history, final CheckReport report) {
        this.history = history;
        this.report = report;
        messages = history.messages;
    }

    void run() {
        for (int p = 0; p < history.processes.length; p++) {
            for (int message = 0; message < messages.count(); message++) {
                if (history.deliveredAt[p][message] != TraceIndex.NEVER && messages.isSent(message)) {
                    check(p, message, history.deliveredAt[p][message]);
                }
            }
        }
    }

    private void check(final int p, final int message, final int event) {
        final int own = messages.previousOwn[message];
        final int seen = messages.prefixSeen[message];
        if (own == MessageTable.NONE && seen == 0 || !isOnItsRing(p, message, event)) {
            return;
        }
        report.exercised(EvsProperty.CAUSAL_ORDER);
        if (own != MessageTable.NONE && !isBefore(p, own, event)) {
            broken(p, own, event, "delivered before its sender's previous message");
        } else if (history.prefixBefore[p][event] < seen) {
            final int missing = history.rings.messageAt(messages.ring[message], history.prefixBefore[p][event]);
            if (missing != MessageTable.NONE && messages.isSent(missing)) {
                broken(p, missing, event, "delivered before a message that its sender had already delivered");
            }
        }
    }

    /**
     * Returns whether the message is delivered on the ring it was sent on. If not, a property other than causality is
     * violated.
     */
    private boolean isOnItsRing(final int p, final int message, final int event) {
        final int configuration = history.processes[p].configuration(event, TraceEventField.C);
        return configuration != Trace.NONE && history.trace.regularOf(configuration) == messages.ring[message];
    }

    private boolean isBefore(final int p, final int message, final int event) {
        final int at = history.deliveredAt[p][message];
        return at != TraceIndex.NEVER && at < event;
    }

    private void broken(final int p, final int missing, final int event, final String what) {
        final int at = history.deliveredAt[p][missing];
        if (at == TraceIndex.NEVER) {
            report.broken(EvsProperty.CAUSAL_ORDER, what, history.send(missing), history.event(p, event));
        } else {
            report.broken(
                    EvsProperty.CAUSAL_ORDER,
                    what,
                    history.send(missing),
                    history.event(p, event),
                    history.event(p, at));
        }
    }
}
