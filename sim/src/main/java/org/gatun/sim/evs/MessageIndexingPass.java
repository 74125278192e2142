package org.gatun.sim.evs;

import java.util.Arrays;

/**
 * The first pass over all events. It numbers the messages, finds their sends and their positions in the ring's order,
 * and checks that ids, sequence numbers and payloads are consistent.
 */
final class MessageIndexingPass {
    private final TraceIndex history;
    private final MessageTable messages;
    private final CheckReport report;
    /** By message, the first event that gave its sequence number and hash. */
    private EventRef[] first = new EventRef[256];

    MessageIndexingPass(final TraceIndex history, final CheckReport report) {
        this.history = history;
        this.report = report;
        messages = history.messages;
    }

    void run() {
        for (int p = 0; p < history.processes.length; p++) {
            forEach(p, EventKind.SEND);
        }
        for (int p = 0; p < history.processes.length; p++) {
            forEach(p, EventKind.DLV);
            forEach(p, EventKind.REPEAT);
        }
        for (int message = 0; message < messages.count(); message++) {
            place(message);
        }
        history.prepareDeliveries();
    }

    private void forEach(final int p, final EventKind kind) {
        final ProcessTrace process = history.processes[p];
        for (int event = 0; event < process.size(); event++) {
            if (process.kind(event) == kind) {
                final int message = messages.number(process.get(event, TraceEventField.M), process.tag(event));
                history.messageOf[p][event] = message;
                if (kind == EventKind.SEND) {
                    sent(message, p, event);
                }
                mentioned(message, p, event);
            }
        }
    }

    private void sent(final int message, final int p, final int event) {
        final ProcessTrace process = history.processes[p];
        report.exercised(EvsProperty.ONCE);
        if (process.id() != messages.origin(message)) {
            report.broken(
                    EvsProperty.ONCE,
                    "sent with another process's id: " + messages.name(message),
                    history.event(p, event));
        } else if (messages.isSent(message)) {
            report.broken(
                    EvsProperty.ONCE,
                    "sent twice: " + messages.name(message),
                    history.send(message),
                    history.event(p, event));
        } else {
            messages.sender[message] = p;
            messages.sendEvent[message] = event;
            messages.safe[message] = process.get(event, TraceEventField.SVC) == 1;
        }
    }

    private void mentioned(final int message, final int p, final int event) {
        final ProcessTrace process = history.processes[p];
        final int configuration = process.configuration(
                event, process.kind(event) == EventKind.REPEAT ? TraceEventField.RING : TraceEventField.C);
        if (configuration == Trace.NONE) {
            return;
        }
        final int ring = history.trace.regularOf(configuration);
        final int seq = (int) process.get(event, TraceEventField.SEQ);
        if (messages.ring[message] == Trace.NONE) {
            remember(message, history.event(p, event));
            messages.ring[message] = ring;
            messages.seq[message] = seq;
            if (!history.rings.mention(ring, seq)) {
                report.broken(
                        EvsProperty.ONE_MESSAGE_A_NUMBER,
                        "sequence number far from the ring's others",
                        history.event(p, event));
            }
        } else if (messages.ring[message] == ring) {
            final EventRef before = first[message];
            report.exercised(EvsProperty.ONE_MESSAGE_A_NUMBER);
            if (messages.seq[message] != seq
                    || before.process().get(before.event(), TraceEventField.H)
                            != process.get(event, TraceEventField.H)) {
                report.broken(
                        EvsProperty.ONE_MESSAGE_A_NUMBER,
                        "one message with different sequence numbers or contents",
                        before,
                        history.event(p, event));
            }
        }
    }

    private void remember(final int message, final EventRef event) {
        if (message >= first.length) {
            first = Arrays.copyOf(first, 2 * message);
        }
        first[message] = event;
    }

    private void place(final int message) {
        final int ring = messages.ring[message];
        if (ring == Trace.NONE) {
            return;
        }
        final int position = history.rings.position(ring, messages.seq[message]);
        if (position < 0) {
            return;
        }
        final int other = history.rings.messageAt(ring, position);
        if (other == MessageTable.NONE) {
            history.rings.place(ring, position, message);
        } else {
            report.broken(
                    EvsProperty.ONE_MESSAGE_A_NUMBER,
                    "one sequence number for two messages",
                    first[other],
                    first[message]);
        }
    }
}
