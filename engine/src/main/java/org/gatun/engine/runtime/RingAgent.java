package org.gatun.engine.runtime;

import org.gatun.engine.runtime.loop.Poller;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.worker.Agent;

/**
 * The agent of the message path, which runs the transport, the ring, the services and their clients. It reads the network
 * itself, so there is no queue or thread between the socket and the protocol. Confined to the ring thread.
 */
final class RingAgent implements Agent, Poller.Source {
    /** The maximum number of datagram batches per duty cycle, so that timers and clients are not starved. */
    private static final int BATCHES_PER_CYCLE = 8;

    private final RingTransport transport;
    private final SingleRing ring;
    private final DeliveryQueue deliveries;
    private final GroupLayer groups;
    private final ServiceTimers timers;
    private final ClientServer clients;
    private long transportDeadlineNs = Long.MAX_VALUE;

    RingAgent(
            final RingTransport transport,
            final SingleRing ring,
            final DeliveryQueue deliveries,
            final GroupLayer groups,
            final ServiceTimers timers,
            final ClientServer clients) {
        this.transport = transport;
        this.ring = ring;
        this.deliveries = deliveries;
        this.groups = groups;
        this.timers = timers;
        this.clients = clients;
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
        transport.advanceTo(nowNs);
        deliveries.drainAndWakeClients();
        if (groups.hasCommands()) {
            groups.applyCommands();
        }
        int work = ring.doWork(nowNs);
        transport.flush();
        if (!deliveries.isEmpty()) {
            deliveries.drainAndWakeClients();
        }
        // Bookkeeping follows the sends and wake-ups. The next cycle sends the messages that it queues.
        work += timers.advance(nowNs) + clients.doWork(nowNs);
        transportDeadlineNs = transport.nextDeadlineNs();
        return transportDeadlineNs <= nowNs ? work + maintainTransport(nowNs) : work;
    }

    /** Runs the transport's pings, handshakes and retries. It must also be the last of the housekeeping agents. */
    int maintainTransport(final long nowNs) {
        final int work = transport.doWork(nowNs);
        transport.flush();
        transportDeadlineNs = transport.nextDeadlineNs();
        return work;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        if (groups.hasCommands() || !deliveries.isEmpty()) {
            return nowNs;
        }
        final long networkNs = earlier(ring.nextDeadlineNs(nowNs), transportDeadlineNs);
        return earlier(earlier(networkNs, timers.nextDeadlineNs()), clients.nextDeadlineNs(nowNs));
    }

    /** Returns the earlier of two deadlines. The second is {@link Long#MAX_VALUE} if there is none. */
    private static long earlier(final long aNs, final long bNs) {
        return bNs == Long.MAX_VALUE || aNs - bNs < 0 ? aNs : bNs;
    }
}
