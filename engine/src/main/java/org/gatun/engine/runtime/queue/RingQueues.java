package org.gatun.engine.runtime.queue;

import java.lang.foreign.Arena;
import java.util.function.Consumer;
import org.gatun.engine.totem.PacketListener;
import org.gatun.engine.totem.SendQueue;
import org.gatun.engine.worker.Agent;

/**
 * The path of messages between the ring and the services: a {@link DeliveryQueue} in one direction, and a
 * {@link CommandQueue} in the other. Each side polls the queue that it consumes; as an agent, this class does so for
 * the services. Does not allocate per message. Confined to the engine's thread.
 */
public final class RingQueues implements Agent {
    /** The maximum number of entries that one poll takes from a queue. */
    private static final int BATCH = 256;

    private final DeliveryQueue deliveries;
    private final CommandQueue commands;
    private PacketListener services;

    /** The value of {@link CommandQueue#published} for which another poll would be useless, or -1. */
    private long lastPolled = -1;

    /**
     * Creates the command queue and connects both queues.
     *
     * @param arena owns the buffers
     * @param deliveries the listener of {@code ring}
     */
    public RingQueues(final Arena arena, final DeliveryQueue deliveries, final SendQueue ring) {
        this.deliveries = deliveries;
        commands = new CommandQueue(arena, ring, () -> services.onSynchronisation(false));
    }

    /**
     * Sets the recipient of the ring's packets and events. Call once, before the ring starts.
     *
     * @param beforeChange is called before each configuration change, with true for a transitional one
     */
    public void deliverTo(final PacketListener listener, final Consumer<Boolean> beforeChange) {
        services = listener;
        deliveries.deliverTo(listener, change -> {
            commands.configurationReported(change.number());
            beforeChange.accept(change.transitional());
        });
    }

    /** Returns the services' view of the ring. */
    public CommandQueue commands() {
        return commands;
    }

    /** Passes a batch of commands to the ring, and returns their number. */
    public int pollCommands() {
        final long published = commands.published();
        final int count = commands.poll(deliveries.configurations(), BATCH);
        // Messages blocked by a full send queue wait for the token, so do not poll for them again.
        lastPolled = count < BATCH ? published : -1;
        return count;
    }

    /** Returns whether {@link #pollCommands} is due. */
    public boolean hasCommands() {
        return commands.published() != lastPolled;
    }

    /** Delivers a batch of events to the services, and returns their number. */
    @Override
    public int doWork(final long nowNs) {
        return deliveries.poll(BATCH);
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return deliveries.isEmpty() ? nowNs + MAX_SLEEP_NS : nowNs;
    }

    /** Delivers all pending events to the services. */
    public void drainDeliveries() {
        deliveries.poll(Integer.MAX_VALUE);
    }
}
