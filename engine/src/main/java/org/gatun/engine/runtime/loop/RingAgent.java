package org.gatun.engine.runtime.loop;

import org.gatun.engine.runtime.queue.RingQueues;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.worker.Agent;

/**
 * The agent that runs the ring. It reads the network itself, so there is no queue or thread between the socket and the
 * protocol. It also takes the services' commands from their queue.
 */
public final class RingAgent implements Agent, Poller.Source {
    /** The maximum number of datagram batches per duty cycle, so that timers and clients are not starved. */
    private static final int BATCHES_PER_CYCLE = 8;

    private final RingQueues queues;
    private final RingTransport transport;
    private final SingleRing ring;

    public RingAgent(final RingTransport transport, final SingleRing ring, final RingQueues queues) {
        this.queues = queues;
        this.transport = transport;
        this.ring = ring;
    }

    @Override
    public void onReady(final long data, final int events, final long nowNs) {
        // A partial batch has drained the socket, so another read would waste a system call.
        for (int i = 0; i < BATCHES_PER_CYCLE && transport.receive(data, nowNs) >= RingTransport.BATCH; i++) {
            continue;
        }
    }

    @Override
    public int doWork(final long nowNs) {
        final int work = queues.pollCommands() + transport.doWork(nowNs) + ring.doWork(nowNs);
        transport.flush();
        return work;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        if (queues.hasCommands()) {
            return nowNs;
        }
        final long ringNs = ring.nextDeadlineNs(nowNs);
        final long transportNs = transport.nextDeadlineNs();
        return transportNs == Long.MAX_VALUE ? ringNs : earlier(ringNs, transportNs);
    }

    private static long earlier(final long aNs, final long bNs) {
        return aNs - bNs < 0 ? aNs : bNs;
    }
}
