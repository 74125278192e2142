package org.gatun.engine.runtime.loop;

import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;

/**
 * Polls the ring and the clients on one thread. The clients have an epoll instance of their own, nested in the ring's,
 * so that a lingering token can wait for them alone; see {@link TokenLingerPolicy}.
 */
public final class NestedWaitStrategy implements IoWaitStrategy {
    /** The id under which the clients' epoll instance is registered inside the ring's epoll instance. */
    private static final int NESTED = 3;

    private final Poller ring = new Poller();
    private final Poller clients;
    private SharedMemorySource queues = SharedMemorySource.NONE;
    private long lastDispatchNs;

    public NestedWaitStrategy() {
        Poller second = null;
        try {
            second = new Poller();
        } finally {
            if (second == null) {
                ring.close();
            }
        }
        clients = second;
        ring.owner(NESTED, (data, bits, nowNs) -> {});
        final int watched = Epoll.epollCtl(
                ring.descriptor(),
                LinuxAbi.EPOLL_CTL_ADD,
                clients.descriptor(),
                LinuxAbi.EPOLLIN,
                (long) NESTED << Poller.OWNER_SHIFT);
        if (watched < 0) {
            close();
        }
        Errno.check("epoll_ctl", watched);
    }

    /** Returns the poller for the ring's descriptors. Owner number 3 is reserved. */
    public Poller ring() {
        return ring;
    }

    /** Returns the poller for the clients' descriptors. */
    public Poller clients() {
        return clients;
    }

    /** Sets the clients' queues, which are polled together with their descriptors. */
    public void setClientQueues(final SharedMemorySource clientQueues) {
        queues = clientQueues;
    }

    @Override
    public int poll(final long timeoutNs) {
        final int ready = ring.await(allowedTimeoutNs(timeoutNs));
        // Always poll the clients, so that a request that arrived meanwhile is sent during this token visit. Their
        // epoll instance is nested in the ring's, so it has no events if that has none.
        final int readyClients = ready > 0 ? clients.poll(0) : 0;
        final long nowNs = System.nanoTime();
        final int readyQueues = queues.poll(nowNs);
        ring.dispatch(ready);
        if (ready + readyQueues > 0) {
            lastDispatchNs = readyClients > 0 ? clients.lastDispatchNs() : nowNs;
        }
        return ready + readyClients + readyQueues;
    }

    /** Waits up to {@code timeoutNs} for the clients alone, and serves them. */
    public void pollClients(final long timeoutNs) {
        clients.poll(allowedTimeoutNs(timeoutNs));
        queues.poll(System.nanoTime());
    }

    private long allowedTimeoutNs(final long timeoutNs) {
        return timeoutNs > 0 && queues.requestWakeUps() ? timeoutNs : 0;
    }

    @Override
    public long lastDispatchNs() {
        return lastDispatchNs;
    }

    @Override
    public void wake() {
        ring.wake();
    }

    @Override
    public void close() {
        clients.close();
        ring.close();
    }
}
