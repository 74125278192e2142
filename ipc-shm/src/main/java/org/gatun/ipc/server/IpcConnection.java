package org.gatun.ipc.server;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.queue.MappedMemoryFaults;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.memory.SegmentView;

/**
 * The server side of a client connection, as seen by its service. A closed connection ignores all calls. Confined to
 * the thread that drives the {@link IpcServer}.
 *
 * <p>Events are delivered in order. While the client does not read them, they are queued in memory up to the server's
 * limit. A client that exceeds the limit is disconnected and reported to {@link IpcServerListener}. Responses use a
 * separate channel.
 */
public abstract class IpcConnection implements ConnectedClient {
    /**
     * How long the remaining requests of a disconnected client are still served. Other clients learn of the disconnect
     * only afterwards.
     */
    private static final long DRAIN_TIMEOUT_NS = 100_000_000L;
    /** Number of requests served between two checks of the clock. */
    private static final int REQUESTS_PER_CLOCK_CHECK = 4;

    final IpcServer server;
    final IpcService service;
    final int maxMessageSize;
    final OverflowQueue overflow;
    private final PeerCredentials peer;
    private final IpcTransportType transport;
    private final String procName;
    private final SegmentView request = new SegmentView();
    private IpcStatistics statistics = new IpcStatistics();

    private int queuedSinceEmpty;
    private Object attachment;
    private int flowControl;
    private boolean isSuspended;
    private boolean connected;
    private boolean closed;
    private boolean clientGone;
    private long clientGoneNs;
    private boolean inReady;
    private boolean inQueueing;

    IpcConnection(
            final IpcService service, final IpcTransportType transport, final PeerCredentials peer, final int size) {
        this.service = service;
        this.transport = transport;
        this.peer = peer;
        server = service.server;
        maxMessageSize = size;
        procName = procName(peer.pid());
        overflow = new OverflowQueue(server.eventMemory, server.sharedEvents, server.queueLimit);
    }

    private static String procName(final int pid) {
        try {
            final byte[] line = Files.readAllBytes(Path.of("/proc/" + pid + "/comm"));
            return new String(line, 0, Math.max(0, line.length - 1), StandardCharsets.UTF_8);
        } catch (final IOException e) {
            // The process has exited or is in another PID namespace.
            return "";
        }
    }

    @Override
    public final int pid() {
        return peer.pid();
    }

    @Override
    public final boolean isInEngineProcess() {
        return peer.pid() == ProcessSyscalls.getpid();
    }

    @Override
    public final BooleanSupplier exitCheck() {
        return peer::hasExited;
    }

    @Override
    public final int uid() {
        return peer.uid();
    }

    @Override
    public final int gid() {
        return peer.gid();
    }

    /** Returns the client's command name at connection time, which Linux limits to 15 characters. */
    public final String procName() {
        return procName;
    }

    public final IpcService service() {
        return service;
    }

    @Override
    public final Object attachment() {
        return attachment;
    }

    @Override
    public final void attach(final Object state) {
        attachment = state;
    }

    public final IpcStatistics statistics() {
        return statistics;
    }

    /** Resets all counters to 0 ({@code stats.clear.ipc}). */
    public final void clearStatistics() {
        statistics = new IpcStatistics();
    }

    /** Returns whether events are waiting in the overflow queue. */
    @Override
    public final boolean isQueueing() {
        return !overflow.isEmpty();
    }

    @Override
    public final boolean hasUnreadEvents() {
        try {
            final boolean hasUnread = !closed && (isQueueing() || hasPendingEvents());
            MappedMemoryFaults.throwIfPending();
            return hasUnread;
        } catch (final InternalError e) {
            fault(e);
            return false;
        }
    }

    @Override
    public final long dispatchedEvents() {
        return statistics.dispatched;
    }

    @Override
    public final void suspendRequests() {
        isSuspended = true;
    }

    @Override
    public final void resumeRequests() {
        isSuspended = false;
        markReady();
    }

    @Override
    public final double backlogShare() {
        return (double) overflow.held() / Math.min(server.queueLimit, server.eventMemory.limit);
    }

    @Override
    public final int queued() {
        return overflow.count();
    }

    public final boolean isOpen() {
        return !closed;
    }

    /** Returns the flow control value published to the client; 0 means that it may send. */
    public final int flowControl() {
        return flowControl;
    }

    /** Publishes a flow control value to the client. Its requests are not read while the value is nonzero. */
    public final void setFlowControl(final int value) {
        if (closed || value == flowControl) {
            return;
        }
        flowControl = value;
        statistics.flowControlCount++;
        try {
            publishFlowControl(value);
            MappedMemoryFaults.throwIfPending();
        } catch (final InternalError e) {
            fault(e);
            return;
        }
        if (value == 0) {
            markReady();
        }
    }

    @Override
    public final void respond(final MemorySegment message, final long offset, final int length) {
        if (closed || clientGone) {
            return;
        }
        final int rc;
        try {
            rc = sendResponse(message, offset, length);
            MappedMemoryFaults.throwIfPending();
        } catch (final InternalError e) {
            fault(e);
            return;
        }
        if (rc == 0) {
            statistics.responses++;
        } else {
            statistics.sendRetries++;
            drop(Errno.describe("response", rc));
        }
    }

    /** Sends an event made of a head and a body. The body may be {@code null} with length 0. The bytes are copied. */
    @Override
    public final void event(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (closed || clientGone) {
            return;
        }
        if (overflow.isEmpty()) {
            final int rc = trySendEvent(head, headOffset, headLength, body, bodyOffset, bodyLength);
            if (rc != -LinuxAbi.EAGAIN) {
                return;
            }
            statistics.sent = 0;
            queuedSinceEmpty = 0;
        }
        int queued = overflow.append(head, headOffset, headLength, body, bodyOffset, bodyLength);
        while (queued == -LinuxAbi.ENOMEM && server.evictLargestBacklog(this)) {
            queued = overflow.append(head, headOffset, headLength, body, bodyOffset, bodyLength);
        }
        if (queued < 0) {
            evictSlowConsumer();
            return;
        }
        queuedSinceEmpty++;
        if (!inQueueing) {
            inQueueing = true;
            server.defer(server.queueing, this);
        }
    }

    final void evictSlowConsumer() {
        server.listener.evicting(this);
        drop("client is not reading its events: queued=" + overflow.count() + ", bytes=" + overflow.held());
    }

    /**
     * Tries to send an event without queueing it.
     *
     * @return 0, -EAGAIN if the channel is full, or another error after closing the connection
     */
    private int trySendEvent(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        final int rc;
        try {
            rc = sendEvent(head, headOffset, headLength, body, bodyOffset, bodyLength);
            MappedMemoryFaults.throwIfPending();
        } catch (final InternalError e) {
            fault(e);
            return -LinuxAbi.EFAULT;
        }
        if (rc == 0) {
            statistics.sent++;
            statistics.dispatched++;
        } else if (rc == -LinuxAbi.EAGAIN) {
            statistics.sendRetries++;
        } else {
            drop(Errno.describe("event", rc));
        }
        return rc;
    }

    /**
     * Moves events from the overflow queue to the client's channel. Attempts that find it full are not counted as
     * retries.
     *
     * @return true if events remain queued
     */
    final boolean flushQueue() {
        // Send at most one channel's capacity, because a fast reader could keep this loop running indefinitely.
        for (long left = maxMessageSize; left > 0 && !closed && !overflow.isEmpty(); ) {
            left -= overflow.length();
            final long retries = statistics.sendRetries;
            final int rc = trySendEvent(overflow.segment(), overflow.offset(), overflow.length(), null, 0, 0);
            if (rc < 0) {
                statistics.sendRetries = retries;
                break;
            }
            overflow.remove();
        }
        if (!closed && !overflow.isEmpty()) {
            return true;
        }
        inQueueing = false;
        if (!closed) {
            server.listener.queueEmpty(this, queuedSinceEmpty, (int) statistics.sent);
        }
        return false;
    }

    /** Closes the connection. {@link IpcHandler#disconnected} is called after the current callback returns. */
    @Override
    public final void close() {
        if (!closed) {
            closed = true;
            overflow.clear();
            server.defer(server.closing, this);
        }
    }

    /** Closes the connection and reports the reason to {@link IpcServerListener}. */
    final void drop(final String reason) {
        if (!closed) {
            close();
            server.listener.dropped(this, reason);
        }
    }

    final void fault(final InternalError error) {
        drop("shared memory file was truncated: " + error.getMessage());
    }

    /** Charges a new connection to its user, until it has been torn down. */
    final void acquireQuota() {
        server.quotas.acquire(uid(), transport, maxMessageSize);
    }

    /** Passes the connection to its service, after the handshake response has been sent. */
    final void start() {
        final int rc = register();
        if (rc < 0) {
            drop(Errno.describe("epoll_ctl", rc) + HostResourceLimits.remedy(-rc));
            return;
        }
        connected = true;
        service.connections.add(this);
        server.activeConnections++;
        try {
            service.handler.connected(this);
        } catch (final RuntimeException e) {
            drop("the service failed to accept the connection: error=" + e);
        }
    }

    /** Tears down a closed connection: disconnects the client, notifies the service, then removes the files. */
    final void finish() {
        hangUp();
        if (connected) {
            service.connections.remove(this);
            server.activeConnections--;
            try {
                service.handler.disconnected(this);
            } catch (final RuntimeException e) {
                server.listener.dropped(this, "the service failed to clean up the connection: error=" + e);
            }
        }
        release();
        server.quotas.release(uid(), transport, maxMessageSize);
    }

    /** Schedules the connection to be served in the server's next duty cycle. */
    final void markReady() {
        if (!inReady && !closed) {
            inReady = true;
            server.defer(server.ready, this);
        }
    }

    /**
     * Serves one batch of requests of a connection that was marked ready.
     *
     * @return true if it should be served again
     */
    final boolean serveBatch() {
        if (mayRead()) {
            serve();
            if (isReadable() && !isOverdue()) {
                return true;
            }
        }
        inReady = false;
        if (clientGone) {
            close();
        }
        return false;
    }

    private boolean isOverdue() {
        return clientGone && System.nanoTime() - clientGoneNs > DRAIN_TIMEOUT_NS;
    }

    /** Serves a batch of requests now if the duty cycle has time left, and schedules the rest for later cycles. */
    final void serveNow() {
        if (mayRead() && !inReady) {
            if (!server.mayServe()) {
                markReady();
                return;
            }
            serve();
            if (!closed && hasRequests()) {
                markReady();
            }
        }
    }

    /** Returns whether the cycle budget is spent, so that the rest of the batch must wait for the next duty cycle. */
    private boolean isCycleBudgetSpent(final int served) {
        return served % REQUESTS_PER_CLOCK_CHECK == REQUESTS_PER_CLOCK_CHECK - 1 && server.budget.isSpent();
    }

    /** Periodic maintenance: calls {@link #clearWakeUps} and schedules requests whose wake-up was lost. */
    final void refresh() {
        if (!closed) {
            clearWakeUps();
            if (isReadable()) {
                markReady();
            }
        }
    }

    /** Drains stale wake-up bytes from the client's socket. They would otherwise fill it and block new wake-ups. */
    void clearWakeUps() {}

    /**
     * Handles a client that closed the connection or crashed. Programs often send and exit, so pending requests are
     * still served for a short time, subject to flow control. Responses are discarded.
     */
    final void onHangUp() {
        if (!clientGone) {
            clientGone = true;
            clientGoneNs = System.nanoTime();
            overflow.clear();
            markReady();
        }
    }

    private void serve() {
        try {
            serveRequests();
            MappedMemoryFaults.throwIfPending();
        } catch (final InternalError e) {
            fault(e);
        }
    }

    /** Serves up to one batch of requests, and stops early if none is left or reading must pause. */
    void serveRequests() {
        // At least 1, so that a connection made while the service's rate is off does not stall.
        final int batch = Math.max(1, service.rate.batch);
        int served = 0;
        while (served < batch && mayRead() && !isCycleBudgetSpent(served) && serveRequest()) {
            served++;
        }
    }

    private boolean mayRead() {
        return !closed && !isSuspended && flowControl == 0;
    }

    /** Returns whether requests are waiting that flow control allows the server to read. */
    final boolean isReadable() {
        return mayRead() && hasRequests();
    }

    final boolean hasRequests() {
        try {
            final boolean waiting = hasPendingRequests();
            MappedMemoryFaults.throwIfPending();
            return waiting;
        } catch (final InternalError e) {
            fault(e);
            return false;
        }
    }

    /**
     * Validates a request and passes it to the service. The client must no longer be able to modify the bytes.
     *
     * @param length the length reported by the transport
     */
    final void dispatch(final MemorySegment message, final long offset, final int length) {
        if (length < RequestHeader.LENGTH) {
            drop("request without a header: length=" + length);
            return;
        }
        final int id = request.wrap(message).getInt(offset + RequestHeader.ID);
        final int size = request.getInt(offset + RequestHeader.SIZE);
        if (id == HandshakeMessages.DISCONNECT) {
            close();
            return;
        }
        if (size < RequestHeader.LENGTH || size > length) {
            drop("invalid size in request header: size=" + size + ", length=" + length);
            return;
        }
        statistics.requests++;
        try {
            service.handler.request(this, message, offset, size);
        } catch (final RuntimeException | StackOverflowError | OutOfMemoryError e) {
            drop("request failed: id=" + id + ", error=" + e);
        }
    }

    /**
     * Writes a response to the client's channel.
     *
     * @return 0, -EAGAIN if the channel is full, or an error that closes the connection
     */
    abstract int sendResponse(MemorySegment message, long offset, int length);

    /**
     * Writes an event to the client's channel.
     *
     * @return 0, -EAGAIN if the channel is full, or an error that closes the connection
     */
    abstract int sendEvent(
            MemorySegment head, long headOffset, int headLength, MemorySegment body, long bodyOffset, int bodyLength);

    abstract void publishFlowControl(int value);

    /**
     * Reads one request and {@linkplain #dispatch dispatches} it.
     *
     * @return false if there was none
     */
    abstract boolean serveRequest();

    abstract boolean hasPendingRequests();

    abstract boolean hasPendingEvents();

    /**
     * Registers the connection's descriptors with epoll, after the handshake response has been sent.
     *
     * @return 0, or a negative errno
     */
    int register() {
        return 0;
    }

    /** Closes the channel through which the client detects the disconnect. */
    abstract void hangUp();

    /** Removes the connection's files and mappings. */
    abstract void release();
}
