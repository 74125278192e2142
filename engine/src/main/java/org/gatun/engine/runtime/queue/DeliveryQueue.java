package org.gatun.engine.runtime.queue;

import java.util.function.Consumer;
import org.gatun.engine.runtime.queue.QueueSlot.Kind;
import org.gatun.engine.totem.Packet;
import org.gatun.engine.totem.PacketListener;
import org.gatun.engine.totem.RingId;

/**
 * Carries packets and configuration changes, in order, from the ring agent to the service agent.
 *
 * <p>Both run on one thread. An event that finds the queue full first has the oldest ones delivered, so none is lost,
 * and slow services slow the token. The services can therefore run inside a call of the ring, as they do in an early
 * delivery. They may leave the ring or use the transport, but must not make the ring deliver. A packet is retained
 * while it waits, so it is not copied and nothing is allocated for it.
 */
public final class DeliveryQueue implements PacketListener {
    /** A configuration change, with its number in the order of delivery. */
    @SuppressWarnings("ArrayRecordComponent") // Only handed on, never compared.
    record Change(long number, boolean transitional, RingId ringId, int[] members, int[] left, int[] joined) {}

    private final SpscQueue queue = new SpscQueue();
    private PacketListener listener;
    private Consumer<Change> onConfiguration;

    private long configurations;

    /**
     * Sets the recipient. Call once, before the first event.
     *
     * @param beforeChange receives each configuration change before the recipient sees it
     */
    void deliverTo(final PacketListener services, final Consumer<Change> beforeChange) {
        listener = services;
        onConfiguration = beforeChange;
    }

    @Override
    public void onPacket(final Packet packet) {
        packet.retain();
        claim(Kind.MESSAGE).packet = packet;
        queue.publish();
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
    public void onUnacknowledgedMessages() {
        report(Kind.UNACKNOWLEDGED_MESSAGES, null);
    }

    @Override
    public void onTokenSent() {
        report(Kind.TOKEN_SENT, null);
    }

    private void report(final Kind kind, final Change change) {
        claim(kind).change = change;
        queue.publish();
    }

    private QueueSlot claim(final Kind kind) {
        QueueSlot event;
        while ((event = queue.tryClaim(kind, 0)) == null) {
            poll(1);
        }
        return event;
    }

    /** Returns the number of configuration changes reported so far. */
    public long configurations() {
        return configurations;
    }

    /** Delivers up to {@code limit} events, and returns their number. */
    int poll(final int limit) {
        int count = 0;
        QueueSlot event;
        while (count < limit && (event = queue.peek()) != null) {
            switch (event.kind) {
                case MESSAGE -> {
                    listener.onPacket(event.packet);
                    event.packet.free();
                }
                case CONFIGURATION -> {
                    final Change change = event.change;
                    onConfiguration.accept(change);
                    listener.onConfigurationChange(
                            change.transitional, change.ringId, change.members, change.left, change.joined);
                }
                case SYNCHRONISATION -> listener.onSynchronisation(true);
                case UNACKNOWLEDGED_MESSAGES -> listener.onUnacknowledgedMessages();
                case TOKEN_SENT -> listener.onTokenSent();
                default -> throw new IllegalStateException("unexpected event: kind=" + event.kind);
            }
            queue.take(event);
            count++;
        }
        return count;
    }

    /** Returns whether the queue is empty. */
    public boolean isEmpty() {
        return queue.isEmpty();
    }
}
