package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.gatun.engine.service.MessageWriter;

/**
 * Sends events to cpg clients. It is closed from the end of a ring with messages that no quorum may hold until the next
 * synchronisation has reported the quorum. A client that gets a message meanwhile has that and all further events
 * queued. They are the rest of one ring and the changes of its group, as no new message is sent during a
 * synchronisation. {@link LateClientBarrier} may hold a client for longer. Does not allocate while it is open. Not thread-safe.
 */
final class CpgEventGate {
    /** The memory in bytes from which {@link #isFull} returns true: more than twice what the send queue can add. */
    private static final int CAPACITY = 32 << 20;
    /** An upper estimate of the bytes that an event takes besides its content. */
    private static final int EVENT_OVERHEAD = 512;

    private record Event(MemorySegment bytes, int headLength) {}

    private final Map<CpgConnection, List<Event>> queues = new LinkedHashMap<>();
    private Event last;
    private long queuedBytes;
    private boolean isClosed;

    void close() {
        isClosed = true;
    }

    /** Called before a message is sent to a client. */
    void onMessage(final CpgConnection connection) {
        if (isClosed) {
            hold(connection);
        }
    }

    /** Queues all further events of a client. */
    void hold(final CpgConnection connection) {
        connection.isHeld = true;
        queues.computeIfAbsent(connection, _ -> new ArrayList<>());
    }

    /** Returns whether so much has been queued that no client should be held any longer. */
    boolean isFull() {
        return queuedBytes >= CAPACITY;
    }

    /** Sends the queued events of the selected clients, in order. Other clients that are held remain so. */
    void open(final Predicate<CpgConnection> isReleased) {
        isClosed = false;
        for (final CpgConnection connection :
                queues.keySet().stream().filter(isReleased).toList()) {
            connection.isHeld = false;
            for (final Event event : queues.remove(connection)) {
                final int bodyLength = (int) event.bytes.byteSize() - event.headLength;
                connection.session.event(event.bytes, 0, event.headLength, event.bytes, event.headLength, bodyLength);
            }
        }
        if (queues.isEmpty()) {
            last = null;
            queuedBytes = 0;
        }
    }

    /** Drops the events of a client that has disconnected. */
    void discard(final CpgConnection connection) {
        queues.remove(connection);
        connection.isHeld = false;
    }

    /** Sends or queues an event that consists of a head, with its header, and a possibly empty body. */
    void send(
            final CpgConnection connection,
            final MessageWriter head,
            final MemorySegment body,
            final long offset,
            final int length) {
        if (!connection.isHeld) {
            connection.session.event(head.segment(), 0, head.length(), body, offset, length);
        } else {
            enqueue(connection, head, body, offset, length);
        }
    }

    private void enqueue(
            final CpgConnection connection,
            final MessageWriter head,
            final MemorySegment body,
            final long offset,
            final int length) {
        final int total = head.length() + length;
        // The clients of a group share one copy.
        if (last == null
                || last.bytes.byteSize() != total
                || MemorySegment.mismatch(last.bytes, 0, head.length(), head.segment(), 0, head.length()) >= 0
                || MemorySegment.mismatch(last.bytes, head.length(), total, body, offset, offset + length) >= 0) {
            final MemorySegment bytes = Arena.ofAuto().allocate(total, Long.BYTES);
            MemorySegment.copy(head.segment(), 0, bytes, 0, head.length());
            MemorySegment.copy(body, offset, bytes, head.length(), length);
            last = new Event(bytes, head.length());
            queuedBytes += total + EVENT_OVERHEAD;
        }
        queues.get(connection).add(last);
    }
}
