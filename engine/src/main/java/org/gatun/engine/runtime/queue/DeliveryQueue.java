package org.gatun.engine.runtime.queue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.gatun.engine.runtime.queue.QueueSlot.Kind;
import org.gatun.engine.totem.PacketListener;
import org.gatun.engine.totem.RingId;

/**
 * Carries packets and configuration changes, in order, from the ring agent to the service agent.
 *
 * <p>When the queue is full, events go to an overflow backlog. {@link #isBacklogged} then signals the ring agent to
 * stop reading the network until {@link #drainBacklog} has emptied it. Slow services thus apply backpressure to the token.
 */
public final class DeliveryQueue implements PacketListener {
    /** A configuration change, with its number in the order of delivery. */
    @SuppressWarnings("ArrayRecordComponent") // Only handed on, never compared.
    record Change(long number, boolean transitional, RingId ringId, int[] members, int[] left, int[] joined) {}

    private final SpscQueue queue;
    /** The events that did not fit. Each offers itself to the queue, and returns whether that succeeded. */
    private final ArrayDeque<BooleanSupplier> backlog = new ArrayDeque<>();

    private long configurations;

    /** Creates the queue, with a payload buffer that the arena owns. */
    public DeliveryQueue(final Arena arena) {
        this.queue = new SpscQueue(arena);
    }

    @Override
    public void onPacket(
            final int nodeId,
            final MemorySegment packet,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        if (!backlog.isEmpty() || !offerPacket(nodeId, packet, offset, length, foreignOrder)) {
            final byte[] copy = new byte[length];
            MemorySegment.copy(packet, offset, MemorySegment.ofArray(copy), 0, length);
            backlog.add(() -> offerPacket(nodeId, MemorySegment.ofArray(copy), 0, length, foreignOrder));
        }
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        report(Kind.CONFIGURATION, new Change(++configurations, transitional, ringId, members, left, joined));
    }

    /** Forwards only the start of a synchronisation, since the services learn of its end before the ring does. */
    @Override
    public void onSynchronisation(final boolean begins) {
        if (begins) {
            report(Kind.SYNCHRONISATION, null);
        }
    }

    @Override
    public void onTokenSent() {
        report(Kind.TOKEN_SENT, null);
    }

    private void report(final Kind kind, final Change change) {
        if (!backlog.isEmpty() || !offer(kind, change)) {
            backlog.add(() -> offer(kind, change));
        }
    }

    /** Returns whether events are waiting in the overflow backlog. Ring agent only. */
    public boolean isBacklogged() {
        return !backlog.isEmpty();
    }

    /**
     * Moves as much of the backlog into the queue as fits. Ring agent only.
     *
     * @return the number of events moved
     */
    public int drainBacklog() {
        final int before = backlog.size();
        while (!backlog.isEmpty() && backlog.element().getAsBoolean()) {
            backlog.remove();
        }
        return before - backlog.size();
    }

    /** Returns the number of configuration changes reported so far. Ring agent only. */
    public long configurations() {
        return configurations;
    }

    /**
     * Delivers up to {@code limit} events to the listener. Service agent only.
     *
     * @param onConfiguration receives each configuration change before the listener sees it
     * @return the number of events delivered
     */
    int poll(final PacketListener listener, final int limit, final Consumer<Change> onConfiguration) {
        int count = 0;
        QueueSlot event;
        while (count < limit && (event = queue.peek()) != null) {
            switch (event.kind) {
                case MESSAGE ->
                    listener.onPacket(
                            event.nodeId,
                            queue.payloads(),
                            queue.payloadOffset(event),
                            event.length,
                            event.foreignOrder);
                case CONFIGURATION -> {
                    final Change change = event.change;
                    onConfiguration.accept(change);
                    listener.onConfigurationChange(
                            change.transitional, change.ringId, change.members, change.left, change.joined);
                }
                case SYNCHRONISATION -> listener.onSynchronisation(true);
                case TOKEN_SENT -> listener.onTokenSent();
                default -> throw new IllegalStateException("unexpected event: kind=" + event.kind);
            }
            queue.take(event);
            count++;
        }
        return count;
    }

    /** Returns whether the queue is empty. Thread-safe. */
    public boolean isEmpty() {
        return queue.isEmpty();
    }

    private boolean offerPacket(
            final int nodeId,
            final MemorySegment packet,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        final QueueSlot event = queue.tryClaim(Kind.MESSAGE, length);
        if (event == null) {
            return false;
        }
        event.nodeId = nodeId;
        event.foreignOrder = foreignOrder;
        MemorySegment.copy(packet, offset, queue.payloads(), queue.payloadOffset(event), length);
        queue.publish();
        return true;
    }

    private boolean offer(final Kind kind, final Change change) {
        final QueueSlot event = queue.tryClaim(kind, 0);
        if (event == null) {
            return false;
        }
        event.change = change;
        queue.publish();
        return true;
    }
}
