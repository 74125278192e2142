package org.gatun.ipc.server;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.transport.CredentialsReceiver;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.Sockets;
import org.gatun.natives.memory.SegmentView;

/**
 * The server side of libqb IPC: the services' listening sockets, their connections, and the overflow queues of slow
 * clients. It has no thread or event loop of its own. The owner waits on its epoll descriptor, forwards the events, and
 * calls {@link #pollRequests} and {@link #doWork} in each duty cycle.
 *
 * <p>No method blocks. A duty cycle lasts from one {@link #doWork} to the next, and clients cannot prolong it beyond
 * the {@link CycleBudget}; remaining work is deferred to the next cycle. A misbehaving client never causes an
 * exception: its connection is closed and reported to {@link IpcServerListener}. Not thread-safe.
 */
public final class IpcServer implements AutoCloseable {
    /** Default limit of the events queued for one slow client, in bytes. */
    public static final long DEFAULT_QUEUE_LIMIT = 256L * 1024 * 1024;

    private static final long SLOW_TICK_NS = 1_000_000_000L;
    private static final long PAUSE_NS = 100_000_000L;
    private static final long QUEUE_POLL_NS = 1_000_000L;
    private static final int WAKE_BYTES = 4096;
    /** Total memory limit for queued events, as a multiple of the per-client limit. */
    private static final int QUEUE_LIMITS = 4;

    final PollTable polls;
    final IpcEndpoint endpoint;
    final IpcTransportType transport;
    final IpcServerListener listener;
    final long queueLimit;
    final Executor closer;
    final ConnectionQuotas quotas;
    final PendingHandshakes handshakes;
    final EventChunkPool eventMemory;
    final DeduplicatedEventStore sharedEvents;
    final PolledConnections polled = new PolledConnections();
    final CycleBudget budget = new CycleBudget();

    // The connections that have deferred work to doWork, by kind of work.
    final ArrayDeque<IpcConnection> ready = new ArrayDeque<>();
    final ArrayDeque<IpcConnection> queueing = new ArrayDeque<>();
    final ArrayDeque<ShmConnection> wakes = new ArrayDeque<>();
    final ArrayDeque<IpcConnection> closing = new ArrayDeque<>();

    // Buffers that all connections share.
    final CredentialsReceiver receiver = new CredentialsReceiver();
    final MemorySegment handshakeBuffer = Arena.ofAuto().allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
    final SegmentView requestCopy = new SegmentView(Arena.ofAuto().allocate(Handshake.MAX_MESSAGE_SIZE, 8));
    final MemorySegment zeros = Arena.ofAuto().allocate(WAKE_BYTES);
    final MemorySegment wakeBytes = Arena.ofAuto().allocate(WAKE_BYTES);

    int activeConnections;

    private final List<IpcService> services = new ArrayList<>();
    private final List<IpcService> paused = new ArrayList<>();
    private final ArrayDeque<IpcConnection> toRefresh = new ArrayDeque<>();
    /**
     * The next step of each listening socket and handshake that is ready, longest waiting first. The order of epoll's
     * events cannot replace this queue, because a socket that stays ready keeps its place at the front.
     */
    private final SequencedSet<Runnable> setupSteps = new LinkedHashSet<>();

    private InProcessEndpoint inProcess;
    private long nextSlowTickNs;
    private long resumeNs;
    /** The connections that have asked to be served since the last {@link #doWork}. */
    private int servedInCycle;

    /** If false, nothing but wake-ups can be due before {@link #nextSlowTickNs}. */
    private boolean hasDeferredWork;

    /**
     * @param epollFd the owner's epoll descriptor, which must outlive the server
     * @param group a tag from 1 to 65535, stored in the upper 16 bits of the data of the server's epoll registrations
     * @param queueLimit the maximum bytes of queued events per client; all clients together may use four times as much,
     *     but at most a quarter of the host's memory
     * @param closer deletes the files of closed connections, which is slow if the client has enlarged them
     */
    public IpcServer(
            final int epollFd,
            final int group,
            final IpcEndpoint endpoint,
            final IpcTransportType transport,
            final long queueLimit,
            final IpcServerListener listener,
            final Executor closer) {
        if (group < 1 || group > 0xffff) {
            throw new IllegalArgumentException("group out of range 1..65535: group=" + group);
        }
        polls = new PollTable(epollFd, group);
        this.endpoint = Objects.requireNonNull(endpoint);
        this.transport = Objects.requireNonNull(transport);
        this.queueLimit = queueLimit;
        eventMemory = new EventChunkPool(Math.min(QUEUE_LIMITS * queueLimit, HostResourceLimits.eventMemory()));
        sharedEvents = new DeduplicatedEventStore(eventMemory);
        final File sharedMemory = new File(IpcEndpoint.SHARED_MEMORY);
        final int descriptors = HostResourceLimits.clientDescriptors();
        quotas = new ConnectionQuotas(descriptors, sharedMemory::getTotalSpace, sharedMemory::getUsableSpace);
        handshakes = new PendingHandshakes(descriptors);
        this.listener = Objects.requireNonNull(listener);
        this.closer = Objects.requireNonNull(closer);
    }

    /**
     * Opens a service and, if other processes may connect, its listening socket.
     *
     * @throws IpcException if the name is in use or the socket directory does not exist
     */
    public IpcService open(final String name, final IpcHandler handler) throws IpcException {
        final IpcService service = new IpcService(this, name, handler);
        services.add(service);
        return service;
    }

    /**
     * Returns the endpoint for clients in this process, creating it on first use. It is valid until {@link #close}.
     *
     * @throws IpcException if its descriptor cannot be registered
     */
    public InProcessEndpoint inProcess() throws IpcException {
        if (inProcess == null) {
            inProcess = new InProcessEndpoint(this);
        }
        return inProcess;
    }

    /** Returns the open service with the given name, or {@code null}. */
    IpcService service(final String name) {
        return services.stream()
                .filter(service -> service.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /**
     * Handles an event from the owner's epoll instance.
     *
     * @param data the user data of the event
     * @param events the EPOLL* bits
     */
    public void onReady(final long data, final int events, final long nowNs) {
        final PollTable.Handler handler = polls.find(data);
        if (handler != null) {
            handler.ready(events, nowNs);
        }
    }

    /**
     * Serves the clients that send requests without a wake-up, because the server has not asked for one.
     *
     * @return the amount of work done, or 0 if idle
     */
    public int pollRequests() {
        return polled.poll() + (inProcess != null && inProcess.poll() ? 1 : 0);
    }

    /**
     * Asks those clients to wake the server with their next request. Call it before each wait that may block.
     *
     * @return false if a request is waiting for {@link #pollRequests}, so that the owner must not block
     */
    public boolean requestWakeUps() {
        return polled.requestWakeUps() && (inProcess == null || inProcess.requestWakeUp());
    }

    /**
     * Runs deferred work: remaining requests, queued events, client wake-ups, connection teardown and setup. Each
     * kind makes some progress in every cycle, and more while the budget lasts.
     *
     * @return the amount of work done, or 0 if idle
     */
    public int doWork(final long nowNs) {
        budget.reset();
        int done = wakes.isEmpty() ? 0 : wakePending();
        if (hasDeferredWork || nextSlowTickNs - nowNs <= 0) {
            done += serveReady() + flushOverflowQueues() + wakePending() + finishClosing();
            done += runSetupSteps() + doHousekeeping(nowNs);
            hasDeferredWork = isDue(nowNs) || !queueing.isEmpty() || !paused.isEmpty();
        }
        budget.reset();
        servedInCycle = 0;
        return done;
    }

    /** Adds a connection to {@link #ready}, {@link #queueing} or {@link #closing}. */
    void defer(final ArrayDeque<IpcConnection> work, final IpcConnection connection) {
        work.addLast(connection);
        hasDeferredWork = true;
    }

    /** Schedules one call of {@code step}, unless it is scheduled already. */
    void deferSetup(final Runnable step) {
        setupSteps.add(step);
        hasDeferredWork = true;
    }

    void cancelSetup(final Runnable step) {
        setupSteps.remove(step);
    }

    private boolean isDue(final long nowNs) {
        return !ready.isEmpty()
                || !setupSteps.isEmpty()
                || !closing.isEmpty()
                || !toRefresh.isEmpty()
                || eventMemory.hasSurplus()
                || handshakes.isOverdue(nowNs);
    }

    /** Returns whether a connection may be served now. The first of a duty cycle may, without a look at the clock. */
    boolean mayServe() {
        return mayDoMore(servedInCycle++);
    }

    /**
     * Returns whether this duty cycle may run another deferred task of one kind. The first always may; later ones need
     * remaining time budget.
     */
    private boolean mayDoMore(final int done) {
        return done == 0 || !budget.isSpent();
    }

    /**
     * Returns the latest time at which {@link #doWork} must be called if no descriptor becomes ready first.
     *
     * @return {@code nowNs} if work is pending, or {@link Long#MAX_VALUE} if nothing is scheduled
     */
    public long nextDeadlineNs(final long nowNs) {
        if (!wakes.isEmpty() || (hasDeferredWork && isDue(nowNs))) {
            return nowNs;
        }
        if (hasDeferredWork) {
            // Clients do not signal that they have freed queue space, so poll.
            return queueing.isEmpty() ? resumeNs : nowNs + QUEUE_POLL_NS;
        }
        return activeConnections == 0 && handshakes.size() == 0 ? Long.MAX_VALUE : nextSlowTickNs;
    }

    private int serveReady() {
        int done = 0;
        for (int left = ready.size(); left > 0 && mayDoMore(done); left--) {
            final IpcConnection connection = ready.remove();
            if (connection.serveBatch()) {
                ready.add(connection);
            }
            done++;
        }
        return done;
    }

    private int flushOverflowQueues() {
        int tried = 0;
        int emptied = 0;
        for (int left = queueing.size(); left > 0 && mayDoMore(tried); left--) {
            final IpcConnection connection = queueing.remove();
            if (connection.flushQueue()) {
                queueing.add(connection);
            } else {
                emptied++;
            }
            tried++;
        }
        return emptied;
    }

    /**
     * Wakes the clients that were sent events since the last wake-up. For owners that need the clients' replies before
     * the next {@link #doWork}.
     */
    public void wakeClients() {
        if (!wakes.isEmpty()) {
            budget.pause();
            wakePending();
            budget.pause();
        }
    }

    private int wakePending() {
        int done = 0;
        while (!wakes.isEmpty() && mayDoMore(done)) {
            wakes.pollFirst().wake();
            done++;
        }
        return done;
    }

    private int finishClosing() {
        int done = 0;
        while (!closing.isEmpty() && mayDoMore(done)) {
            closing.remove().finish();
            done++;
        }
        return done;
    }

    private int runSetupSteps() {
        int done = 0;
        // The clock is read before the first step too, because one step can use up the budget.
        while (!setupSteps.isEmpty() && (!budget.isSpent() || done == 0)) {
            setupSteps.removeFirst().run();
            done++;
        }
        return done;
    }

    private int doHousekeeping(final long nowNs) {
        int done = 0;
        while (eventMemory.hasSurplus() && mayDoMore(done)) {
            eventMemory.unmapOne();
            done++;
        }
        while (handshakes.isOverdue(nowNs) && mayDoMore(done)) {
            handshakes.closeOldest();
            done++;
        }
        while (!toRefresh.isEmpty() && mayDoMore(done)) {
            toRefresh.remove().refresh();
            done++;
        }
        if (nextSlowTickNs - nowNs <= 0) {
            nextSlowTickNs = nowNs + SLOW_TICK_NS;
            if (toRefresh.isEmpty()) {
                for (final IpcService service : services) {
                    service.connections.forEach(toRefresh::add);
                }
            }
        }
        if (!paused.isEmpty() && resumeNs - nowNs < 0) {
            resumeNs = nowNs + PAUSE_NS;
            paused.removeIf(service -> !service.isOpen || service.register());
        }
        return done;
    }

    /**
     * Disconnects the client with the largest overflow queue, to free memory for the others.
     *
     * @return false, without disconnecting it, if that client is {@code reader}
     */
    boolean evictLargestBacklog(final IpcConnection reader) {
        IpcConnection largest = reader;
        for (final IpcConnection other : queueing) {
            if (other.overflow.held() > largest.overflow.held()) {
                largest = other;
            }
        }
        if (largest == reader) {
            return false;
        }
        largest.evictSlowConsumer();
        return true;
    }

    /** Closes all services and removes the server's files from /dev/shm. */
    @Override
    public void close() {
        try {
            while (!services.isEmpty()) {
                services.getLast().close();
            }
            while (!closing.isEmpty()) {
                closing.remove().finish();
            }
        } finally {
            if (inProcess != null) {
                inProcess.close();
            }
        }
        eventMemory.close();
    }

    void paused(final IpcService service, final long nowNs) {
        paused.add(service);
        hasDeferredWork = true;
        resumeNs = nowNs + PAUSE_NS;
    }

    void closed(final IpcService service) {
        services.remove(service);
        handshakes.close(service);
    }

    /**
     * Closes a setup socket. Pending wake-up bytes are read first, so that a well-behaved client sees EOF. A client
     * that keeps writing sees a connection reset after the response.
     */
    void closeSocket(final int socket) {
        Sockets.recv(socket, wakeBytes, 0, WAKE_BYTES, LinuxAbi.MSG_DONTWAIT);
        Sockets.shutdown(socket, LinuxAbi.SHUT_RDWR);
        FileSyscalls.close(socket);
    }
}
