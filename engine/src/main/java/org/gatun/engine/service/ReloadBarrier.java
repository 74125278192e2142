package org.gatun.engine.service;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.function.ObjIntConsumer;

/**
 * Gives a reload one position in the agreed order, although each node reads its file in the background. The messages that
 * follow the request wait here until this node has applied its file, if their service
 * {@linkplain Service#dependsOnConfiguration depends on it}.
 *
 * <pre>
 *  state   event                                  next    action
 *  open    reload request                         closed
 *  closed  message of such a service              closed  queue a copy
 *  closed  the file has been applied or refused   open    deliver the queue, up to the next reload request
 *  closed  ring event, time limit or full queue   open    deliver the queue; the file takes effect later
 * </pre>
 *
 * <p>A membership change therefore never waits for a disk. Confined to the ring thread.
 */
public final class ReloadBarrier {
    /** Far more messages than the members of the largest ring send in reply to a reload. */
    private static final int CAPACITY = 16_384;

    private record Message(MemorySegment bytes, int nodeId) {}

    private final ArrayDeque<Message> queue = new ArrayDeque<>();
    private final MessageReader reader = new MessageReader();
    private final ObjIntConsumer<MessageReader> dispatcher;
    private final ServiceTimers.Timer limit;
    private boolean isClosed;

    ReloadBarrier(final ServiceTimers timers, final ObjIntConsumer<MessageReader> dispatcher) {
        this.dispatcher = dispatcher;
        this.limit = timers.create(this::open);
    }

    /** Makes later messages wait until {@link #open}, for at most the given time. No other reload may be pending. */
    public void close(final long limitNs) {
        isClosed = true;
        limit.start(limitNs);
    }

    /** Delivers the waiting messages in order, until one of them closes the barrier again. */
    public void open() {
        isClosed = false;
        limit.cancel();
        while (!isClosed && !queue.isEmpty()) {
            final Message message = queue.remove();
            dispatcher.accept(reader.wrap(message.bytes, 0, (int) message.bytes.byteSize()), message.nodeId);
        }
    }

    /** Delivers a message, or queues a copy of it. */
    void deliver(final MessageReader message, final int nodeId) {
        if (!isClosed) {
            dispatcher.accept(message, nodeId);
            return;
        }
        final MemorySegment copy = Arena.ofAuto().allocate(message.length(), Long.BYTES);
        MemorySegment.copy(message.segment(), message.offsetOf(0), copy, 0, message.length());
        queue.add(new Message(copy, nodeId));
        if (queue.size() == CAPACITY) {
            open();
        }
    }
}
