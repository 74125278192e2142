package org.gatun.engine.runtime.loop;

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
                Epoll.EPOLL_CTL_ADD,
                clients.descriptor(),
                Epoll.EPOLLIN,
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

    @Override
    public int poll(final long timeoutNs) {
        final int ready = ring.await(timeoutNs);
        // Always poll the clients, so that a request that arrived meanwhile is sent during this token visit.
        final int readyClients = clients.poll(0);
        ring.dispatch(ready);
        lastDispatchNs = readyClients > 0 ? clients.lastDispatchNs() : ring.lastDispatchNs();
        return ready + readyClients;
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
