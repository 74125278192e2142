package org.gatun.engine.runtime;

import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.YieldingWaitStrategy;
import java.util.function.Consumer;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.state.RingListener;

/**
 * A Disruptor ring buffer that carries the ring's packets and events to the group layer, in order. It lets the ring pass
 * the token before the services run. A packet is retained while it waits, so it is not copied and nothing is allocated
 * for it. Confined to the ring thread.
 *
 * <p>An event that finds the queue full first has the oldest one delivered, so none is lost, and slow services slow the
 * token. The services can therefore run inside a call of the ring, as they do in an early delivery. They may leave the
 * ring or use the transport, but must not make the ring deliver.
 */
final class DeliveryQueue implements RingListener {
    static final int SLOTS = 4096;

    /** Holds a packet, or else another event. */
    private static final class Slot {
        PooledFrame packet;
        Runnable event;
    }

    private final RingBuffer<Slot> slots =
            RingBuffer.createSingleProducer(Slot::new, SLOTS, new YieldingWaitStrategy());
    private final GroupLayer groups;
    private final ClientServer clients;
    private final Consumer<Boolean> beforeChange;
    private final Runnable tokenSent;
    private long published = RingBuffer.INITIAL_CURSOR_VALUE;
    private long consumed = published;

    /**
     * Creates an empty queue.
     *
     * @param beforeChange called before the services see a configuration change, with true for a transitional one
     */
    DeliveryQueue(final GroupLayer groups, final ClientServer clients, final Consumer<Boolean> beforeChange) {
        this.groups = groups;
        this.clients = clients;
        this.beforeChange = beforeChange;
        tokenSent = groups::onTokenSent;
    }

    @Override
    public void onPacket(final PooledFrame packet) {
        packet.retain();
        publish(packet, null);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        publish(null, () -> {
            beforeChange.accept(transitional);
            groups.onConfigurationChange(transitional, ringId, members, left, joined);
        });
    }

    @Override
    public void onSynchronisation() {
        publish(null, groups::onSynchronisation);
    }

    @Override
    public void onUnconfirmedMessages() {
        publish(null, groups::onUnconfirmedMessages);
    }

    @Override
    public void onContestedMessages() {
        publish(null, groups::onContestedMessages);
    }

    @Override
    public void onTokenSent() {
        publish(null, tokenSent);
    }

    @Override
    public void onTokenReceived() {
        groups.onTokenReceived();
    }

    @Override
    public void beforeVisit() {
        drain();
        groups.applyCommands();
    }

    @Override
    public void onEarlyDelivery() {
        drainAndWakeClients();
    }

    void drainAndWakeClients() {
        drain();
        clients.wakeClients();
    }

    boolean isEmpty() {
        return consumed == published;
    }

    /** Delivers all events. */
    void drain() {
        while (!isEmpty()) {
            deliverOldest();
        }
    }

    private void publish(final PooledFrame packet, final Runnable event) {
        if (published - consumed == SLOTS) {
            deliverOldest();
        }
        published = slots.next();
        final Slot slot = slots.get(published);
        slot.packet = packet;
        slot.event = event;
        slots.publish(published);
    }

    private void deliverOldest() {
        final Slot slot = slots.get(++consumed);
        if (slot.packet != null) {
            groups.onPacket(slot.packet);
            slot.packet.free();
        } else {
            slot.event.run();
            slot.event = null;
        }
    }
}
