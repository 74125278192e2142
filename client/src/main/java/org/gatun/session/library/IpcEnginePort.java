package org.gatun.session.library;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.gatun.client.CfgListener;
import org.gatun.client.CmapListener;
import org.gatun.client.CpgListener;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumListener;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.session.CfgPort;
import org.gatun.session.CmapPort;
import org.gatun.session.EnginePort;
import org.gatun.session.EventSourcePort;
import org.gatun.session.GroupPort;

/**
 * An {@link EnginePort} for an engine in another process or embedded in this one. All connections whose events are
 * dispatched share one epoll set, from which the kernel removes them when they are closed.
 */
public final class IpcEnginePort implements EnginePort {
    private static final int EVENTS_MAX = 16;
    /**
     * Response timeout in milliseconds, after which a caller connecting to a hung engine can decide whether to retry.
     */
    private static final int RESPONSE_TIMEOUT_MS = 2000;

    private final ClientEndpoint endpoint;
    private final MemorySegment ready = Epoll.allocateEvents(Arena.ofAuto(), EVENTS_MAX);
    private final MemorySegment wakeups = Arena.ofAuto().allocate(8, 8);
    private final int epollFd;
    private final int wakeFd;
    /** Whether the last leave request timed out and the engine has not responded since. */
    private volatile boolean isUnresponsive;

    private boolean isClosed;

    private IpcEnginePort(final ClientEndpoint endpoint, final int epollFd, final int wakeFd) {
        this.endpoint = endpoint.withConnectTimeout(RESPONSE_TIMEOUT_MS);
        this.epollFd = epollFd;
        this.wakeFd = wakeFd;
    }

    /** Creates the epoll set and the wake-up eventfd. Does not connect yet. */
    public static IpcEnginePort open(final ClientEndpoint endpoint) throws CsException {
        final int epollFd = check("epoll_create1", Epoll.epollCreate1(Epoll.EPOLL_CLOEXEC));
        final int wakeFd = EventFds.eventfd(0, EventFds.EFD_CLOEXEC | EventFds.EFD_NONBLOCK);
        if (wakeFd < 0) {
            FileSyscalls.close(epollFd);
        }
        final IpcEnginePort port = new IpcEnginePort(endpoint, epollFd, check("eventfd", wakeFd));
        port.watch(wakeFd);
        return port;
    }

    private static int check(final String what, final int result) throws CsException {
        if (result < 0) {
            final IpcException cause = new IpcException(what, result);
            throw new CsException(cause.error(), cause);
        }
        return result;
    }

    /** Registers a connection so that its events make {@link #await} return. */
    synchronized void watch(final int fd) throws CsException {
        // After the close, the epoll descriptor's number may have been reused.
        if (isClosed) {
            throw new CsException("engine", CsError.BAD_HANDLE);
        }
        check("epoll_ctl", Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_ADD, fd, Epoll.EPOLLIN, fd));
    }

    /** Opens a connection to a service. */
    interface Connector<T> {
        T open() throws CsException;
    }

    /** Opens a connection, and treats a missing socket file like a socket without a listener. */
    private static <T> T open(final Connector<T> connector) throws CsException {
        try {
            return connector.open();
        } catch (final CsException e) {
            throw e.error() == CsError.NOT_EXIST ? new CsException(e.getMessage(), CsError.LIBRARY) : e;
        }
    }

    private <T extends EventSourcePort> T watched(final T port, final int fd) throws CsException {
        try {
            watch(fd);
            return port;
        } catch (final CsException e) {
            port.close();
            throw e;
        }
    }

    @Override
    public GroupPort openGroup(final CpgListener listener) throws CsException {
        final IpcGroupPort group = open(() -> new IpcGroupPort(this, endpoint, listener));
        setResponsive(true);
        return watched(group, group.fd());
    }

    /**
     * Returns the timeout in milliseconds for a leave request. It is 0 while the engine is unresponsive, so that
     * closing many groups does not wait once for each.
     */
    int leaveTimeoutMs() {
        return isUnresponsive ? 0 : RESPONSE_TIMEOUT_MS;
    }

    /** Records whether the engine has responded. */
    void setResponsive(final boolean hasResponded) {
        isUnresponsive = !hasResponded;
    }

    @Override
    public EventSourcePort openQuorum(final QuorumListener listener) throws CsException {
        final IpcQuorumPort quorum = open(() -> new IpcQuorumPort(endpoint, listener));
        return watched(quorum, quorum.fd());
    }

    @Override
    public CmapPort openKeys(final CmapListener listener) throws CsException {
        return open(() -> new IpcCmapPort(this, endpoint, listener));
    }

    @Override
    public CfgPort openControl(final CfgListener listener) throws CsException {
        return open(() -> new IpcCfgPort(this, endpoint, listener));
    }

    @Override
    public VoteQuorumInfo votes() throws CsException {
        // Without a quorum provider, the votequorum service is missing, which would look like a missing engine.
        try (Quorum quorum = open(() -> Quorum.open(endpoint, QuorumModel.V1, new QuorumListener() {}))) {
            if (!quorum.hasProvider()) {
                throw new CsException("votes", CsError.NOT_EXIST);
            }
        }
        try (VoteQuorum votes = open(() -> VoteQuorum.open(endpoint, new VoteQuorumListener() {}))) {
            return votes.info(0);
        }
    }

    @Override
    public boolean isTerminated() {
        return endpoint.isClosed();
    }

    @Override
    public void await(final int timeoutMs) {
        if (Thread.currentThread().isVirtual()) {
            // A native call would keep the carrier thread from running other virtual threads.
            CompletableFuture.runAsync(() -> awaitOnThisThread(timeoutMs), VirtualThreadWaiters.POOL)
                    .join();
        } else {
            awaitOnThisThread(timeoutMs);
        }
    }

    /** The platform threads that wait on behalf of virtual threads. They exit after a second without work. */
    private static final class VirtualThreadWaiters {
        static final Executor POOL = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name("gatun-poll").daemon().factory());
    }

    private void awaitOnThisThread(final int timeoutMs) {
        final int count = Epoll.epollWait(epollFd, ready, timeoutMs);
        for (int i = 0; i < count; i++) {
            if (Epoll.data(ready, i) == wakeFd) {
                EventFds.eventfdRead(wakeFd, wakeups);
            }
        }
    }

    @Override
    public synchronized void wakeup() {
        if (!isClosed) {
            EventFds.eventfdWrite(wakeFd, 1);
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            FileSyscalls.close(epollFd);
            FileSyscalls.close(wakeFd);
        }
    }
}
