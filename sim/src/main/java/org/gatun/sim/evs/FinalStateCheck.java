package org.gatun.sim.evs;

/** Checks the properties that need a settled trace: agreement on the final configuration, and safe delivery. */
final class FinalStateCheck {
    private final TraceIndex history;
    private final MessageTable messages;
    private final CheckReport report;

    FinalStateCheck(final TraceIndex history, final CheckReport report) {
        this.history = history;
        this.report = report;
        messages = history.messages;
    }

    void run() {
        for (int p = 0; p < history.processes.length; p++) {
            if (history.last[p] != Trace.NONE) {
                lastConfiguration(p, history.last[p]);
            }
            for (int message = 0; message < messages.count(); message++) {
                final int event = history.deliveredAt[p][message];
                if (messages.safe[message] && event != TraceIndex.NEVER) {
                    safe(p, event, message, history.processes[p].configuration(event, TraceEventField.C));
                }
            }
        }
    }

    private void lastConfiguration(final int p, final int last) {
        report.exercised(EvsProperty.LAST_CONFIGURATION);
        final EventRef installed = history.event(p, history.installedAt[p][last]);
        if (history.trace.isTransitional(last)) {
            report.broken(EvsProperty.LAST_CONFIGURATION, "ends in a transitional configuration", installed);
        }
        for (final long id : history.members[last]) {
            final int q = history.process(id);
            if (q < 0 || history.processes[q].size() == 0) {
                report.broken(
                        EvsProperty.LAST_CONFIGURATION, "a member has no trace: " + EventText.process(id), installed);
            } else if (history.last[q] != last) {
                report.broken(
                        EvsProperty.LAST_CONFIGURATION,
                        "a member does not end here: " + EventText.process(id),
                        installed,
                        history.event(q, history.processes[q].size() - 1));
            }
        }
    }

    private void safe(final int p, final int event, final int message, final int configuration) {
        if (configuration == Trace.NONE
                || history.members[configuration] == null
                || history.trace.regularOf(configuration) != messages.ring[message]) {
            return;
        }
        final int ring = messages.ring[message];
        report.exercised(EvsProperty.SAFE);
        report.exercised(EvsProperty.SAFE_INSTALLED, ring == configuration ? 1 : 0);
        for (final long id : history.members[configuration]) {
            final int q = history.process(id);
            if (q < 0 || history.deliveredAt[q][message] == TraceIndex.NEVER && !history.failedIn[q].get(ring)) {
                broken(EvsProperty.SAFE, "not delivered by " + EventText.process(id), message, p, event);
            }
            if (ring == configuration && (q < 0 || history.installedAt[q][ring] == TraceIndex.NEVER)) {
                broken(
                        EvsProperty.SAFE_INSTALLED,
                        "configuration not installed by " + EventText.process(id),
                        message,
                        p,
                        event);
            }
        }
    }

    private void broken(
            final EvsProperty property, final String what, final int message, final int p, final int event) {
        if (messages.isSent(message)) {
            report.broken(property, what, history.send(message), history.event(p, event));
        } else {
            report.broken(property, what, history.event(p, event));
        }
    }
}
