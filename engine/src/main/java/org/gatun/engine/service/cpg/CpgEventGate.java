package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import org.gatun.engine.service.EventSequencer;
import org.gatun.engine.service.MessageWriter;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.ResponseHeader;

/**
 * Sends events to cpg clients. It is closed from the end of a ring with unconfirmed messages until the next
 * synchronisation has reported the quorum, or they are contested.
 * A client that gets a message meanwhile has that and all further events
 * queued. They are the rest of one ring and the changes of its group, as no new message is sent during a
 * synchronisation. Does not allocate while it is open. Not thread-safe.
 */
final class CpgEventGate {
    private record Event(CpgConnection connection, EventSequencer.Kind kind, MemorySegment bytes, int headLength) {}

    private final ArrayDeque<Event> queued = new ArrayDeque<>();
    private final EventSequencer sequencer;
    private boolean isClosed;

    CpgEventGate(final EventSequencer sequencer) {
        this.sequencer = sequencer;
    }

    void close() {
        isClosed = true;
    }

    /** Sends the queued events, in order. */
    void open() {
        isClosed = false;
        for (Event event = queued.poll(); event != null; event = queued.poll()) {
            if (event.connection.isDeferred && event.connection.incarnation != 0 && sequencer.areMessagesContested()) {
                sendQuorumLost(event.connection);
            }
            event.connection.isDeferred = false;
            final int bodyLength = (int) event.bytes.byteSize() - event.headLength;
            sequencer.send(
                    event.connection.client,
                    event.kind,
                    event.bytes,
                    event.headLength,
                    event.bytes,
                    event.headLength,
                    bodyLength);
        }
    }

    /** The Java library reports each message with the quorum of its own ring, so it needs the loss in the same stream. */
    private void sendQuorumLost(final CpgConnection connection) {
        final MessageWriter marker = new MessageWriter().begin(ResponseHeader.LENGTH);
        marker.putHeader(CpgMessages.QUORUM_LOST_EVENT, marker.length(), CsError.OK);
        sequencer.send(
                connection.client, EventSequencer.Kind.VIEW, marker.segment(), marker.length(), marker.segment(), 0, 0);
    }

    /** Drops the events of a client that has disconnected. */
    void discard(final CpgConnection connection) {
        queued.removeIf(event -> event.connection == connection);
    }

    /** Sends or queues an event that consists of a head, with its header, and a possibly empty body. */
    void send(
            final CpgConnection connection,
            final EventSequencer.Kind kind,
            final MessageWriter head,
            final MemorySegment body,
            final long offset,
            final int length) {
        if (connection.isMailbox) {
            // Its events claim no quorum, and must not wait until the process has read its other connections.
            connection.client.event(head.segment(), 0, head.length(), body, offset, length);
            return;
        }
        connection.isDeferred |= isClosed && kind == EventSequencer.Kind.MESSAGE;
        if (!connection.isDeferred) {
            sequencer.send(connection.client, kind, head.segment(), head.length(), body, offset, length);
        } else {
            defer(connection, kind, head, body, offset, length);
        }
    }

    private void defer(
            final CpgConnection connection,
            final EventSequencer.Kind kind,
            final MessageWriter head,
            final MemorySegment body,
            final long offset,
            final int length) {
        final Event last = queued.peekLast();
        final int total = head.length() + length;
        // The clients of a group share one copy.
        if (last != null
                && last.bytes.byteSize() == total
                && MemorySegment.mismatch(last.bytes, 0, head.length(), head.segment(), 0, head.length()) < 0
                && MemorySegment.mismatch(last.bytes, head.length(), total, body, offset, offset + length) < 0) {
            queued.add(new Event(connection, kind, last.bytes, head.length()));
        } else {
            final MemorySegment bytes = Arena.ofAuto().allocate(total, Long.BYTES);
            MemorySegment.copy(head.segment(), 0, bytes, 0, head.length());
            MemorySegment.copy(body, offset, bytes, head.length(), length);
            queued.add(new Event(connection, kind, bytes, head.length()));
        }
    }
}
