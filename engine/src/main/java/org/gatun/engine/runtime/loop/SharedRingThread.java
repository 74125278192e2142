package org.gatun.engine.runtime.loop;

import java.util.List;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.runtime.queue.RingQueues;

/**
 * Runs the ring on the service thread ({@code threading: shared}). That thread polls both queues before it sleeps, so
 * neither side wakes the other.
 *
 * @param poller the service thread's poller for the ring's descriptors
 * @param cycles the service thread's duty cycle statistics
 */
public record SharedRingThread(Poller poller, DutyCycleTracker cycles) implements RingThread {
    @Override
    public void execute(final Runnable task) {
        task.run();
    }

    @Override
    public void wakeRing() {}

    @Override
    public void wakeServices() {}

    /** Delivers twice: what the ring has read from the network, and what its own duty cycle produces. */
    @Override
    public List<Agent> serviceThreadAgents(final RingQueues queues, final ServiceAgent services, final RingAgent ring) {
        final Agent deliveries = new DeliveryAgent(queues);
        return List.of(deliveries, services, ring, deliveries);
    }

    @Override
    public void start(final RingAgent ring, final Idle idle, final Runnable onStart, final Runnable onFailure) {
        onStart.run();
    }
}
