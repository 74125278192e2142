package org.gatun.engine.runtime.loop;

import java.util.function.LongUnaryOperator;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;

/**
 * Polls the ring and the clients on one thread. While the token is circulating, client requests need not wake the
 * thread ({@link TokenLingerPolicy} decides when). They are then read in one batch when the token arrives, before it is
 * processed.
 */
public final class TokenPacedWaitStrategy implements IoWaitStrategy {
    /** The id under which the clients' epoll instance is registered inside the ring's epoll instance. */
    private static final int NESTED = 3;

    private final Poller ring = new Poller();
    private final Poller clients;
    private LongUnaryOperator requestDeferralNs = nowNs -> 0;
    private boolean clientsWake = true;
    private long lastDispatchNs;

    public TokenPacedWaitStrategy() {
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
        final int watched = watchClients(Epoll.EPOLL_CTL_ADD, true);
        if (watched < 0) {
            close();
        }
        Errno.check("epoll_ctl", watched);
    }

    /**
     * Sets the function that returns, for the current time, how many nanoseconds client requests may be deferred; 0
     * means that they wake the thread. Call before the first {@link #poll}.
     */
    public void pace(final LongUnaryOperator pace) {
        requestDeferralNs = pace;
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
        final long deferralNs = timeoutNs > 0 ? requestDeferralNs.applyAsLong(System.nanoTime()) : 0;
        if (clientsWake == deferralNs > 0) {
            letClientsWake(deferralNs == 0);
        }
        final int ready = ring.await(deferralNs > 0 ? Math.min(timeoutNs, deferralNs) : timeoutNs);
        // Always poll the clients, so that a request that arrived meanwhile is sent during this token visit.
        final int readyClients = clients.poll(0);
        ring.dispatch(ready);
        lastDispatchNs = readyClients > 0 ? clients.lastDispatchNs() : ring.lastDispatchNs();
        return ready + readyClients;
    }

    private void letClientsWake(final boolean wake) {
        // Modify rather than remove the registration, since adding it back could fail. A failure is retried on the next
        // poll.
        if (watchClients(Epoll.EPOLL_CTL_MOD, wake) >= 0) {
            clientsWake = wake;
        }
    }

    private int watchClients(final int operation, final boolean wake) {
        return Epoll.epollCtl(
                ring.descriptor(),
                operation,
                clients.descriptor(),
                wake ? Epoll.EPOLLIN : 0,
                (long) NESTED << Poller.OWNER_SHIFT);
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
