package org.gatun.testkit;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.gatun.engine.runtime.ClientServer;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.impl.EventPoller;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.client.ClientChannels;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.server.ConnectedClient;
import org.gatun.ipc.server.RequestRateLimit;
import org.gatun.natives.abi.LinuxAbi;
import org.jspecify.annotations.Nullable;

/**
 * The IPC between the engines of a simulated host and the threads of its application: queues on the heap, whose content
 * it does not interpret. Thread-safe: this object's monitor guards the server, its connections and its pollers.
 */
final class MemoryServer implements ClientServer {
    private static final int CONNECT_TIMEOUT_MS = 2000;
    /** The result of a connection attempt that the engine has not seen yet. */
    private static final int PENDING = 1;

    private final Runnable wakeEngine;
    private final BooleanSupplier isSuspended;
    /** The ids of the running engine's services, by socket name. */
    private final Map<String, Integer> services = new HashMap<>();
    /** The connections that the engine has not closed, by their stand-in for a file descriptor. */
    private final Map<Integer, Connection> connections = new LinkedHashMap<>();

    /** The processes that have been killed. Read without the monitor. */
    private final Set<Integer> killed = ConcurrentHashMap.newKeySet();
    /** Those of {@link #killed} that have stopped running. */
    private final Set<Integer> exited = ConcurrentHashMap.newKeySet();

    private @Nullable ClientRequestDispatcher dispatcher;
    private int lastFd;
    private volatile boolean hasCrashed;

    /**
     * Creates a server.
     *
     * @param wakeEngine called on a client's thread when the engine has work
     * @param isSuspended called on the engine's thread; while it holds, no client is served
     */
    MemoryServer(final Runnable wakeEngine, final BooleanSupplier isSuspended) {
        this.isSuspended = isSuspended;
        this.wakeEngine = wakeEngine;
    }

    // ---- the engine's side

    @Override
    public synchronized void setDispatcher(final ClientRequestDispatcher target) {
        dispatcher = target;
    }

    @Override
    public synchronized void open(final int serviceId, final String socketName) {
        services.put(socketName, serviceId);
    }

    @Override
    public synchronized void close(final int serviceId) {
        services.values().remove(serviceId);
        connections.values().stream()
                .filter(open -> open.serviceId == serviceId)
                .forEach(Connection::close);
    }

    @Override
    public synchronized void setRate(final int serviceId, final RequestRateLimit rate) {
        connections.values().stream()
                .filter(open -> open.serviceId == serviceId && open.accepted != PENDING)
                .forEach(open -> open.flowControl = rate.flowControl);
    }

    /** Serves the connections in turn, until each has no more requests or is under flow control. */
    @Override
    public synchronized int doWork(final long nowNs) {
        int work = 0;
        for (List<Connection> ready = ready(); !ready.isEmpty(); ready = ready()) {
            ready.forEach(connection -> connection.serve(Objects.requireNonNull(dispatcher)));
            work += ready.size();
        }
        return work;
    }

    private List<Connection> ready() {
        return isSuspended.getAsBoolean()
                ? List.of()
                : connections.values().stream().filter(Connection::hasWork).toList();
    }

    @Override
    public synchronized long nextDeadlineNs(final long nowNs) {
        return ready().isEmpty() ? nowNs + MAX_SLEEP_NS : nowNs;
    }

    @Override
    public void wakeClients() {
        // Each event wakes them.
    }

    synchronized void onEngineStopped() {
        services.clear();
        connections.values().forEach(Connection::close);
        connections.clear();
    }

    /** Ends the application's access for good, and discards the events that it has not read. */
    synchronized void crash() {
        hasCrashed = true;
        onEngineStopped();
        notifyAll();
    }

    /** Ends the access of one process for good. The engine notices nothing until {@link #onExit}. */
    synchronized void kill(final int pid) {
        killed.add(pid);
        connections.values().stream().filter(open -> open.pid == pid).forEach(Connection::close);
    }

    void onExit(final int pid) {
        exited.add(pid);
        wakeEngine.run();
    }

    boolean isDead(final int pid) {
        return hasCrashed || killed.contains(pid);
    }

    boolean hasCrashed() {
        return hasCrashed;
    }

    @Override
    public synchronized String toString() {
        return connections.size() + " connections, "
                + connections.values().stream()
                        .mapToInt(open -> open.events.size())
                        .sum() + " unread events";
    }

    // ---- the application's side

    /** Connects to a service; see {@link IpcClient#connect}. */
    synchronized ClientChannels connect(final String service, final int pid) throws IpcException {
        final String operation = "connect to service " + service + " of a simulated engine";
        final Integer serviceId = services.get(service);
        if (serviceId == null || isDead(pid)) {
            throw new IpcException(operation, -LinuxAbi.ECONNREFUSED);
        }
        final Connection connection = new Connection(serviceId, ++lastFd, pid);
        connections.put(connection.fd, connection);
        wakeEngine.run();
        await(() -> connection.accepted != PENDING || connection.isClosed, CONNECT_TIMEOUT_MS);
        if (connection.accepted == PENDING) {
            final int error = connection.isClosed ? LinuxAbi.ENOTCONN : LinuxAbi.ETIMEDOUT;
            connection.shutdown();
            throw new IpcException(operation, -error);
        }
        IpcException.check(operation, connection.accepted);
        return connection;
    }

    EventPoller newPoller() {
        return new Poller();
    }

    /** Waits on the monitor, without a limit if the timeout is negative. Like a system call, it ignores interrupts. */
    private synchronized void await(final BooleanSupplier condition, final int timeoutMs) {
        final long timeoutNs = timeoutMs < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        final long startNs = System.nanoTime();
        boolean isInterrupted = false;
        while (!condition.getAsBoolean() && System.nanoTime() - startNs < timeoutNs) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, timeoutNs - (System.nanoTime() - startNs));
            } catch (final InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** A level-triggered poller, like epoll. */
    private final class Poller implements EventPoller {
        private final Set<Connection> watched = new HashSet<>();
        private boolean isWoken;

        @Override
        public void watch(final int fd) {
            synchronized (MemoryServer.this) {
                final Connection connection = connections.get(fd);
                if (connection != null) {
                    watched.add(connection);
                }
                wakeup();
            }
        }

        @Override
        public void await(final int timeoutMs) {
            synchronized (MemoryServer.this) {
                MemoryServer.this.await(this::isReady, timeoutMs);
                isWoken = false;
            }
        }

        private boolean isReady() {
            watched.removeIf(connection -> connection.hasClientLeft);
            return isWoken || hasCrashed || watched.stream().anyMatch(Connection::isReadable);
        }

        @Override
        public void wakeup() {
            synchronized (MemoryServer.this) {
                isWoken = true;
                MemoryServer.this.notifyAll();
            }
        }

        @Override
        public void close() {
            // It holds only heap memory.
        }
    }

    /** Both ends of a connection, whose client runs as root. */
    private final class Connection implements ClientChannels, ConnectedClient {
        /** The number of unread events that stands for a full event queue in shared memory. */
        private static final int BACKLOG_EVENTS = 4096;

        private final int serviceId;
        private final int fd;
        private final int pid;
        private final Queue<MemorySegment> requests = new ArrayDeque<>();
        private final Queue<MemorySegment> responses = new ArrayDeque<>();
        private final Queue<MemorySegment> events = new ArrayDeque<>();
        /** {@link #PENDING}, or the result of {@link ClientRequestDispatcher#accept}. */
        private int accepted = PENDING;

        private int flowControl;
        /** The total length of {@link #requests}. */
        private final AtomicInteger queuedBytes = new AtomicInteger();
        /** Whether either side has closed the connection. */
        private volatile boolean isClosed;

        private boolean hasClientLeft;
        /** Confined to the thread that sends requests. */
        private MemorySegment claimed = MemorySegment.NULL;
        /** Confined to the engine's thread. */
        private @Nullable Object attachment;

        Connection(final int serviceId, final int fd, final int pid) {
            this.serviceId = serviceId;
            this.fd = fd;
            this.pid = pid;
        }

        private boolean hasWork() {
            if (killed.contains(pid)) {
                return exited.contains(pid);
            }
            return isClosed || accepted == PENDING || (flowControl == 0 && !requests.isEmpty());
        }

        private boolean isReadable() {
            return isClosed || !events.isEmpty();
        }

        /** Handles the connection attempt, the disconnect or one request. */
        private void serve(final ClientRequestDispatcher engine) {
            if (isClosed) {
                connections.remove(fd);
                engine.disconnected(serviceId, this);
            } else if (accepted == PENDING) {
                accepted = engine.accept(serviceId, uid(), gid());
                if (accepted == ClientRequestDispatcher.ACCEPTED) {
                    engine.connected(serviceId, this);
                } else {
                    isClosed = true;
                }
                MemoryServer.this.notifyAll();
            } else if (hasWork()) {
                final MemorySegment request = requests.remove();
                queuedBytes.addAndGet((int) -request.byteSize());
                engine.request(serviceId, this, request, 0, (int) request.byteSize());
            }
        }

        @Override
        public int pid() {
            return pid;
        }

        @Override
        public BooleanSupplier exitCheck() {
            return () -> exited.contains(pid);
        }

        @Override
        public int uid() {
            return 0;
        }

        @Override
        public int gid() {
            return 0;
        }

        @Override
        public @Nullable Object attachment() {
            return attachment;
        }

        @Override
        public void attach(final Object state) {
            attachment = state;
        }

        @Override
        public void respond(final MemorySegment message, final long offset, final int length) {
            add(responses, MemorySegment.ofArray(new byte[length]).copyFrom(message.asSlice(offset, length)));
        }

        @Override
        public void event(
                final MemorySegment head,
                final long headOffset,
                final int headLength,
                final MemorySegment body,
                final long bodyOffset,
                final int bodyLength) {
            final MemorySegment event = MemorySegment.ofArray(new byte[headLength + bodyLength]);
            MemorySegment.copy(head, headOffset, event, 0, headLength);
            if (bodyLength > 0) {
                MemorySegment.copy(body, bodyOffset, event, headLength, bodyLength);
            }
            add(events, event);
        }

        @Override
        public boolean hasUnreadEvents() {
            synchronized (MemoryServer.this) {
                return !events.isEmpty();
            }
        }

        @Override
        public boolean isQueueing() {
            synchronized (MemoryServer.this) {
                return events.size() >= BACKLOG_EVENTS;
            }
        }

        private void add(final Queue<MemorySegment> queue, final MemorySegment message) {
            synchronized (MemoryServer.this) {
                if (!isClosed) {
                    queue.add(message);
                    MemoryServer.this.notifyAll();
                }
            }
        }

        @Override
        public void close() {
            synchronized (MemoryServer.this) {
                isClosed = true;
                MemoryServer.this.notifyAll();
            }
        }

        @Override
        public long claim(final int length) {
            if (isClosed || queuedBytes.get() + length > IpcClient.DEFAULT_MESSAGE_SIZE) {
                return isClosed ? -LinuxAbi.ENOTCONN : -LinuxAbi.EAGAIN;
            }
            claimed = MemorySegment.ofArray(new byte[length]);
            return 0;
        }

        @Override
        public MemorySegment requestSegment() {
            return claimed;
        }

        @Override
        public int commit(final int length) {
            synchronized (MemoryServer.this) {
                if (isClosed) {
                    return -LinuxAbi.ENOTCONN;
                }
                if (requests.isEmpty()) {
                    wakeEngine.run();
                }
                requests.add(claimed);
                queuedBytes.addAndGet(length);
                return 0;
            }
        }

        @Override
        public int flowControl() {
            synchronized (MemoryServer.this) {
                return isClosed ? -LinuxAbi.ENOTCONN : flowControl;
            }
        }

        @Override
        public int requestProgress() {
            return queuedBytes.get();
        }

        @Override
        public int receiveResponse(final MemorySegment buffer, final int timeoutMs) {
            synchronized (MemoryServer.this) {
                await(() -> isClosed || !responses.isEmpty(), timeoutMs);
                final MemorySegment response = responses.poll();
                if (response == null) {
                    return isClosed ? -LinuxAbi.ENOTCONN : -LinuxAbi.ETIMEDOUT;
                }
                if (response.byteSize() > buffer.byteSize()) {
                    return -LinuxAbi.ENOBUFS;
                }
                buffer.copyFrom(response);
                return (int) response.byteSize();
            }
        }

        @Override
        public int peekEvent(final int timeoutMs) {
            synchronized (MemoryServer.this) {
                await(this::isReadable, timeoutMs);
                if (events.isEmpty() || isDead(pid)) {
                    return isClosed ? -LinuxAbi.ENOTCONN : -LinuxAbi.EAGAIN;
                }
                return (int) events.element().byteSize();
            }
        }

        @Override
        public MemorySegment eventSegment() {
            synchronized (MemoryServer.this) {
                return events.element();
            }
        }

        @Override
        public long eventOffset() {
            return 0;
        }

        @Override
        public void releaseEvent() {
            synchronized (MemoryServer.this) {
                events.remove();
            }
        }

        @Override
        public int fd() {
            return fd;
        }

        @Override
        public boolean isPeerClosed() {
            return isClosed;
        }

        @Override
        public void shutdown() {
            synchronized (MemoryServer.this) {
                hasClientLeft = true;
                close();
            }
            wakeEngine.run();
        }

        @Override
        public void close(final boolean isBroken) {
            shutdown();
        }
    }
}
