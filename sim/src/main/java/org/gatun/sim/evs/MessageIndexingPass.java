package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.List;

/**
 * The first pass over the ring processes. It finds the sends of the messages and their positions in the ring's order,
 * and checks that ids, sequence numbers and payloads are consistent. It indexes skips and reservations too.
 */
final class MessageIndexingPass {
    private static final EvsProperty NUMBERS = EvsProperty.ONE_MESSAGE_A_NUMBER;
    /** A longer reservation would not fit the receive window. */
    private static final int RESERVATION_MAX = 16_384;

    private final CheckReport report;
    /** The messages with a plausible sequence number, those with a send first. */
    private final List<Message> numbered = new ArrayList<>();

    MessageIndexingPass(final CheckReport report) {
        this.report = report;
    }

    void run(final TraceIndex index) {
        index.forEach(EventKind.SEND, this::sent);
        index.forEach(EventKind.SKIP, this::sent);
        index.forEach(EventKind.RESERVE, this::reserved);
        index.forEach(EventKind.DLV, event -> mentioned(event, event.configuration));
        index.forEach(EventKind.REPEAT, event -> mentioned(event, event.ring));
        for (final Message message : numbered) {
            message.position = message.ring.positionOf(message.firstMention.seq);
            final Message other = message.ring.order.putIfAbsent(message.position, message);
            if (other != null) {
                report.broken(
                        NUMBERS, "one sequence number for two messages", other.firstMention, message.firstMention);
            } else if (message.firstMention.kind == EventKind.SKIP) {
                message.ring.skipped.set(message.position);
            }
        }
    }

    private void reserved(final TraceEvent event) {
        final int count = event.lastSeq - event.seq + 1;
        if (!event.ring.isRepresentative(event.processId)
                || count < 1
                || count > RESERVATION_MAX
                || event.members.isEmpty()) {
            report.broken(EvsProperty.RESERVED, "a reservation is malformed, or not the representative's", event);
            return;
        }
        for (int seq = event.seq; seq != event.lastSeq + 1; seq++) {
            final TraceEvent first = event.ring.reservations.putIfAbsent(seq, event);
            if (first != null && !first.ownerOf(seq).equals(event.ownerOf(seq))) {
                report.broken(EvsProperty.RESERVED, "one sequence number is reserved for two nodes", first, event);
            }
        }
    }

    private void sent(final TraceEvent event) {
        final Message message = event.message;
        report.exercised(EvsProperty.ONCE);
        if (!event.processId.equals(message.id.origin())) {
            report.broken(EvsProperty.ONCE, "sent with another process's id: " + message.id, event);
        } else if (message.send != null) {
            report.broken(EvsProperty.ONCE, "sent twice: " + message.id, message.send, event);
        } else {
            message.send = event;
        }
        mentioned(event, event.configuration);
    }

    private void mentioned(final TraceEvent event, final Configuration configuration) {
        if (configuration == null) {
            return;
        }
        final Message message = event.message;
        if (message.ring == null) {
            message.ring = configuration.regular;
            message.firstMention = event;
            if (message.ring.mention(event.seq)) {
                numbered.add(message);
            } else {
                report.broken(NUMBERS, "sequence number far from the ring's others", event);
            }
        } else if (message.ring == configuration.regular) {
            final TraceEvent first = message.firstMention;
            final boolean isSame = first.seq == event.seq && first.hash == event.hash;
            report.check(NUMBERS, isSame, "one message with different sequence numbers or contents", first, event);
        }
    }
}
