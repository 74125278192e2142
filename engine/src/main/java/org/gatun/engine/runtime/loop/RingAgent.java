package org.gatun.engine.runtime.loop;

import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.transport.RingTransport;

/**
 * The agent that runs the ring. It reads the network itself, so there is no queue or thread between the socket and the
 * protocol.
 */
public final class RingAgent implements Agent, Poller.Source {
    /** The maximum number of datagram batches per duty cycle, so that timers and clients are not starved. */
    private static final int BATCHES_PER_CYCLE = 8;

    private final RingTransport transport;
    private final SingleRing ring;

    public RingAgent(final RingTransport transport, final SingleRing ring) {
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
        final int work = transport.doWork(nowNs) + ring.doWork(nowNs);
        transport.flush();
        return work;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        final long ringNs = ring.nextDeadlineNs(nowNs);
        final long transportNs = transport.nextDeadlineNs();
        return transportNs != Long.MAX_VALUE && transportNs - ringNs < 0 ? transportNs : ringNs;
    }
}
