package org.gatun.engine.runtime.loop;

import org.gatun.engine.runtime.queue.RingQueues;

/** The agent that delivers the ring's events to the services. Confined to the service thread. */
public record DeliveryAgent(RingQueues queues) implements Agent {
    @Override
    public int doWork(final long nowNs) {
        return queues.pollDeliveries();
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return queues.hasDeliveries() ? nowNs : nowNs + AgentLoop.MAX_SLEEP_NS;
    }
}
