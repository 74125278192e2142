package org.gatun.sim.evs;

import java.util.Arrays;

/** One pass over a process's events that tracks its current configuration and checks each event against it. */
final class ProcessEventCheck {
    private final TraceIndex history;
    private final MessageTable messages;
    private final CheckReport report;
    private final FailureAtomicityCheck steps;
    private final int p;
    private final ProcessTrace process;
    private final RingDeliveries ring;
    private int incarnation;
    private int nextIndex;
    private boolean failed;
    private int current = Trace.NONE;
    private int currentFrom;
    private long set;
    private int count;

    ProcessEventCheck(
            final TraceIndex history, final CheckReport report, final FailureAtomicityCheck steps, final int p) {
        this.history = history;
        this.report = report;
        this.steps = steps;
        this.p = p;
        messages = history.messages;
        process = history.processes[p];
        ring = new RingDeliveries(history, report, p);
    }

    void run() {
        for (int event = 0; event < process.size(); event++) {
            checkIndex(event);
            switch (process.kind(event)) {
                case CONF -> install(event);
                case SEND -> send(event);
                case DLV -> deliver(event);
                case FAIL -> fail(event);
                case QUORUM -> quorum(event);
                default -> {}
            }
        }
        if (!failed && current != Trace.NONE) {
            history.last[p] = current;
            if (history.settled) {
                steps.transition(current, FailureAtomicityCheck.SETTLED, p, currentFrom, process.size(), set, count);
            }
            ring.close(history.settled, process.size() - 1);
        }
    }

    private void checkIndex(final int event) {
        if (process.incarnation(event) != incarnation || event == 0) {
            if (event > 0 && (!failed || process.incarnation(event) < incarnation)) {
                report.broken(
                        EvsProperty.SEQUENTIAL,
                        "an incarnation starts before the previous one has failed",
                        history.event(p, event - 1),
                        history.event(p, event));
            }
            if (!failed) {
                ring.close(false, event - 1);
            }
            incarnation = process.incarnation(event);
            nextIndex = 0;
            failed = false;
            current = Trace.NONE;
        }
        report.exercised(EvsProperty.SEQUENTIAL);
        if (process.index(event) != nextIndex) {
            report.broken(EvsProperty.SEQUENTIAL, "index " + nextIndex + " expected", history.event(p, event));
        }
        nextIndex = process.index(event) + 1;
    }

    private void checkConfiguration(final int event) {
        report.exercised(EvsProperty.CLAIMED_CONFIGURATION);
        final boolean needsOne = process.kind(event) != EventKind.FAIL;
        if (failed || process.configuration(event, TraceEventField.C) != current || current == Trace.NONE && needsOne) {
            report.broken(
                    EvsProperty.CLAIMED_CONFIGURATION,
                    failed
                            ? "an event after the process has failed"
                            : "an event outside the process's current configuration",
                    current == Trace.NONE
                            ? new EventRef[] {history.event(p, event)}
                            : new EventRef[] {history.event(p, history.installedAt[p][current]), history.event(p, event)
                            });
        }
    }

    private void quorum(final int event) {
        report.exercised(EvsProperty.CLAIMED_CONFIGURATION);
        if (failed || history.installedAt[p][process.configuration(event, TraceEventField.C)] == TraceIndex.NEVER) {
            report.broken(
                    EvsProperty.CLAIMED_CONFIGURATION,
                    "reports on a configuration that it has not installed",
                    history.event(p, event));
        }
    }

    private void install(final int event) {
        final int next = process.configuration(event, TraceEventField.ID);
        final long[] members = process.entries(event, TraceEventField.MEMBERS);
        report.exercised(EvsProperty.CLAIMED_CONFIGURATION);
        if (failed || process.configuration(event, TraceEventField.PREV) != current || !follows(next)) {
            report.broken(
                    EvsProperty.CLAIMED_CONFIGURATION,
                    "a configuration that does not follow the previous one",
                    history.event(p, event));
        } else if (!TraceIndex.contains(members, process.id())) {
            report.broken(EvsProperty.CLAIMED_CONFIGURATION, "installed by a non-member", history.event(p, event));
        }
        checkAgreement(next, members, event);
        if (current != Trace.NONE) {
            steps.transition(current, next, p, currentFrom, event, set, count);
        }
        if (!history.trace.isTransitional(next)) {
            ring.close(true, event);
            ring.open(next);
        }
        current = next;
        currentFrom = event + 1;
        set = 0;
        count = 0;
    }

    /**
     * Returns whether a configuration may follow the current one. A transitional configuration must start from the
     * current ring and lead to the new ring in its id.
     */
    private boolean follows(final int next) {
        if (current == Trace.NONE) {
            return true;
        }
        if (history.trace.isTransitional(next)) {
            return history.trace.regularOf(next) == current;
        }
        final ConfigurationId to = history.trace.configuration(next);
        final ConfigurationId from = history.trace.configuration(current);
        return !from.transitional() || from.rep() == to.rep() && from.seq() == to.seq();
    }

    private void checkAgreement(final int next, final long[] members, final int event) {
        report.exercised(EvsProperty.UNIQUE_CONFIGURATION);
        if (history.installedAt[p][next] != TraceIndex.NEVER) {
            report.broken(
                    EvsProperty.UNIQUE_CONFIGURATION,
                    "installed twice",
                    history.event(p, history.installedAt[p][next]),
                    history.event(p, event));
        } else {
            history.installedAt[p][next] = event;
        }
        if (history.installation[next] == null) {
            history.installation[next] = history.event(p, event);
            history.members[next] = members;
        } else {
            report.exercised(EvsProperty.CONSENSUS);
            if (!Arrays.equals(history.members[next], members)) {
                report.broken(
                        EvsProperty.CONSENSUS,
                        "two sets of members",
                        history.installation[next],
                        history.event(p, event));
            }
        }
    }

    private void send(final int event) {
        checkConfiguration(event);
        final int message = history.messageOf[p][event];
        if (current != Trace.NONE && history.trace.isTransitional(current)) {
            report.broken(EvsProperty.ONCE, "sent in a transitional configuration", history.event(p, event));
        }
        if (messages.sender[message] == p && messages.sendEvent[message] == event) {
            ring.sent(message);
        }
    }

    private void deliver(final int event) {
        checkConfiguration(event);
        final int message = history.messageOf[p][event];
        final int before = history.deliveredAt[p][message];
        report.exercised(EvsProperty.ONCE);
        report.exercised(EvsProperty.SENT);
        history.prefixBefore[p][event] = ring.prefix();
        if (before != TraceIndex.NEVER) {
            report.broken(EvsProperty.ONCE, "delivered twice", history.event(p, before), history.event(p, event));
            return;
        }
        history.deliveredAt[p][message] = event;
        set += MessageTable.mix(message + 1);
        count++;
        final int configuration = process.configuration(event, TraceEventField.C);
        if (!messages.isSent(message)) {
            report.broken(EvsProperty.SENT, "delivered, but never sent", history.event(p, event));
        } else if (configuration != Trace.NONE && messages.ring[message] != history.trace.regularOf(configuration)) {
            report.broken(
                    EvsProperty.SENT,
                    "delivered on another ring than sent",
                    history.send(message),
                    history.event(p, event));
            return;
        }
        ring.delivered(message, event, configuration != Trace.NONE && history.trace.isTransitional(configuration));
    }

    private void fail(final int event) {
        checkConfiguration(event);
        if (current != Trace.NONE) {
            history.failedIn[p].set(history.trace.regularOf(current));
        }
        ring.close(false, event);
        failed = true;
    }
}
