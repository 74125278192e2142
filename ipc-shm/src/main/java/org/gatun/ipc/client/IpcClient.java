package org.gatun.ipc.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.queue.RefCount;
import org.gatun.natives.abi.LinuxAbi;

/**
 * A client connection to one service of a Gatun or C corosync engine, either in-process or over the IPC transport that
 * the engine selected.
 *
 * <p>Results are non-negative on success, or a negative errno that {@code CsErrorMapper.ofResult} maps to a library
 * error. After -ENOTCONN the connection can only be closed. After closing, every call returns -EBADF.
 *
 * <p>One thread at a time may send requests and receive responses, and one thread at a time, possibly another, may
 * receive events. Any thread may {@link #close}. Allocation-free after {@link #connect}.
 */
public final class IpcClient implements AutoCloseable {
    /** The maximum message size that all of corosync's libraries request, in bytes. */
    public static final int DEFAULT_MESSAGE_SIZE = 1_048_576;

    private static final int LIVENESS_MS = 2000;

    private final int maxMessageSize;
    private final ClientChannels channels;
    private final RefCount requests = new RefCount();
    private final RefCount events = new RefCount();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    /** References to the channels: one for the request side and one for the event side, until each is closed and idle. */
    private final RefCount sides = new RefCount(2);

    /** Owns {@link #claimSegment}; {@code null} until the first {@link #claim}. */
    private Arena claimArena;

    private MemorySegment claimSegment;
    /** The length of the claimed request, or 0. */
    private int claimedLength;
    /** Whether the application may wait on {@link #fd}, so that an empty event queue needs a wake-up request. */
    private volatile boolean isFdInUse;

    private final AdaptiveSpin spin = new AdaptiveSpin();
    /** Whether a request without a response was sent since the last event. Only a hint, so a race is harmless. */
    private boolean expectsEvent;

    private int flowControlMax = 1;
    private volatile boolean isBroken;
    /** The value from {@link #setShutdownTimeout}, or negative before that call. */
    private volatile int shutdownTimeoutMs = -1;

    /** Creates a client on connected channels, with the negotiated maximum message size in bytes. */
    public IpcClient(final ClientChannels channels, final int maxMessageSize) {
        this.channels = channels;
        this.maxMessageSize = maxMessageSize;
    }

    /**
     * Connects to a service with {@link #DEFAULT_MESSAGE_SIZE}, blocking until the engine responds.
     *
     * @throws IpcException with ECONNREFUSED or ENOENT if no engine is listening, EAGAIN if it is not ready, EACCES if
     *     access is denied, ENOSYS if the service is not loaded, ENOTCONN if the engine closed the connection without
     *     responding, or ETIMEDOUT after the endpoint's connect timeout
     */
    public static IpcClient connect(final ClientEndpoint endpoint, final String service) throws IpcException {
        if (endpoint instanceof final IpcEndpoint sockets) {
            return HandshakeSocket.connect(sockets, service);
        }
        if (endpoint instanceof final Connector connector) {
            return connector.connect(service);
        }
        throw new IllegalArgumentException("unsupported endpoint: type=" + endpoint.getClass());
    }

    /** Returns whether {@link #close} has been called. Thread-safe. */
    public boolean isClosed() {
        return isClosed.get();
    }

    /**
     * Returns a file descriptor for the application's poll loop, or -1 after {@link #close}. It is readable when events
     * are pending or the engine has disconnected. It may stay readable until {@link #peekEvent} has found no event.
     */
    public int fd() {
        isFdInUse = true;
        return isClosed.get() ? -1 : channels.fd();
    }

    /** See {@link ClientChannels#hangUpFd}. Returns -1 after {@link #close}. */
    public int hangUpFd() {
        return isClosed.get() ? -1 : channels.hangUpFd();
    }

    /**
     * Returns whether the engine is running and has not closed the connection. Events may still be pending if it has.
     * Thread-safe.
     */
    public boolean isConnected() {
        if (isClosed.get() || isBroken || !events.tryRetain()) {
            return false;
        }
        try {
            return !channels.isPeerClosed();
        } finally {
            releaseRef(events);
        }
    }

    /**
     * Sets the highest engine flow control value at which {@link #send} and {@link #claim} fail with -EAGAIN: 1 (the
     * default, and always the value for {@link #call}) or 2. With 2, they also fail during synchronization and while
     * the engine's send queue is full. With 1, requests wait for the engine in those cases.
     */
    public void setFlowControlMax(final int max) {
        flowControlMax = max;
    }

    /**
     * Sets a response timeout for the last requests before {@link #close}. From now on, an engine that takes no
     * request for that long counts as disconnected. A nonzero timeout is extended to 30 seconds while the engine's flow
     * control is on. Thread-safe.
     *
     * @param timeoutMs at most 2000
     */
    public void setShutdownTimeout(final int timeoutMs) {
        shutdownTimeoutMs = timeoutMs;
    }

    /**
     * Sends a request made of a head and a range of a body, without waiting for a response.
     *
     * @return 0; -EAGAIN if nothing was sent because of flow control or a full queue; -EMSGSIZE; or -ENOTCONN
     */
    public int send(
            final MemorySegment head,
            final int headLength,
            final MemorySegment body,
            final long offset,
            final int length) {
        if (!requests.tryRetain()) {
            return -LinuxAbi.EBADF;
        }
        try {
            expectsEvent = true;
            final int rc = admit((long) headLength + length, flowControlMax);
            return checkBroken(rc < 0 ? rc : write(head, headLength, body, offset, length));
        } finally {
            releaseRef(requests);
        }
    }

    /**
     * Sends a request and blocks until the response arrives or the engine disconnects.
     *
     * @return the response length, at least 24; -ENOBUFS if it exceeds the buffer, in which case it stays queued with
     *     the shared-memory transport; -EBADMSG; or an error from {@link #send}
     */
    public int call(
            final MemorySegment head,
            final int headLength,
            final MemorySegment body,
            final long offset,
            final int length,
            final MemorySegment response) {
        if (!requests.tryRetain()) {
            return -LinuxAbi.EBADF;
        }
        try {
            final int admitted = admit((long) headLength + length, 1);
            final int rc = admitted < 0 ? admitted : write(head, headLength, body, offset, length);
            return rc < 0 ? checkBroken(rc) : awaitResponse(response);
        } finally {
            releaseRef(requests);
        }
    }

    private int write(
            final MemorySegment head,
            final int headLength,
            final MemorySegment body,
            final long offset,
            final int length) {
        final long at = channels.claim(headLength + length);
        if (at < 0) {
            return (int) at;
        }
        MemorySegment.copy(head, 0, channels.requestSegment(), at, headLength);
        if (length > 0) {
            MemorySegment.copy(body, offset, channels.requestSegment(), at + headLength, length);
        }
        return channels.commit(headLength + length);
    }

    /** Returns 0 if a request of this length may be written now, or else a negative errno. */
    private int admit(final long length, final int max) {
        if (claimedLength > 0) {
            throw new IllegalStateException("the claimed request has been neither committed nor aborted");
        }
        if (length > maxMessageSize || length < RequestHeader.LENGTH) {
            return -LinuxAbi.EMSGSIZE;
        }
        final int flowControl = isBroken ? -LinuxAbi.ENOTCONN : channels.flowControl();
        return flowControl > 0 && flowControl <= max ? -LinuxAbi.EAGAIN : Math.min(0, flowControl);
    }

    /**
     * Reserves space for a request that the caller writes in place. No other request may be made until {@link #commit}
     * or {@link #abort}.
     *
     * @return the offset of the request in {@link #claimSegment}, or an error from {@link #send}
     * @throws IllegalStateException if a claim is open
     */
    @SuppressWarnings("restricted")
    public long claim(final int length) {
        if (!requests.tryRetain()) {
            return -LinuxAbi.EBADF;
        }
        try {
            final int rc = admit(length, flowControlMax);
            final long offset = rc < 0 ? rc : channels.claim(length);
            if (offset < 0) {
                return checkBroken((int) offset);
            }
            if (!channels.requestSegment().isNative()) {
                // The test kit has a new array for each request.
                claimSegment = channels.requestSegment();
            } else if (claimArena == null) {
                claimArena = Arena.ofShared();
                claimSegment = channels.requestSegment().reinterpret(claimArena, null);
            }
            claimedLength = length;
            return offset;
        } finally {
            releaseRef(requests);
        }
    }

    /** Returns the segment of the last {@link #claim}. After {@link #close}, an access throws {@link IllegalStateException}. */
    public MemorySegment claimSegment() {
        return claimSegment;
    }

    /**
     * Sends the claimed request, and ends the claim whatever the result.
     *
     * @return 0; -EAGAIN if nothing was sent, with the socket transport only; or -ENOTCONN
     * @throws IllegalStateException if no claim is open
     */
    public int commit() {
        final int length = claimedLength;
        if (length == 0) {
            throw new IllegalStateException("no request has been claimed");
        }
        claimedLength = 0;
        if (!requests.tryRetain()) {
            return -LinuxAbi.EBADF;
        }
        try {
            expectsEvent = true;
            return checkBroken(channels.flowControl() < 0 ? -LinuxAbi.ENOTCONN : channels.commit(length));
        } finally {
            releaseRef(requests);
        }
    }

    /** Discards the claimed request, if any. */
    public void abort() {
        claimedLength = 0;
    }

    private int awaitResponse(final MemorySegment response) {
        ShutdownDeadline deadline = null;
        while (true) {
            if (deadline == null && shutdownTimeoutMs >= 0) {
                deadline = new ShutdownDeadline(channels, shutdownTimeoutMs);
            }
            final int waitMs = deadline == null ? LIVENESS_MS : ShutdownDeadline.RECHECK_MS;
            final int length = channels.receiveResponse(response, waitMs);
            if (length >= 0) {
                return length >= ResponseHeader.LENGTH ? length : checkBroken(-LinuxAbi.EBADMSG);
            }
            if (length != -LinuxAbi.ETIMEDOUT && length != -LinuxAbi.EAGAIN) {
                return checkBroken(length);
            }
            if ((deadline != null && deadline.isExpired()) || channels.isPeerClosed()) {
                return checkBroken(-LinuxAbi.ENOTCONN);
            }
        }
    }

    /**
     * Waits for the oldest event without copying it. It is at {@link #eventOffset} in {@link #eventSegment} until
     * {@link #releaseEvent}.
     *
     * @param timeoutMs 0 to return immediately, or -1 to wait until the engine disconnects
     * @return the event length; -EAGAIN on timeout; -ENOTCONN if disconnected and no events remain; or -EBADMSG
     */
    public int peekEvent(final int timeoutMs) {
        return peekEvent(timeoutMs, timeoutMs != 0 || isFdInUse);
    }

    /**
     * Like {@link #peekEvent} without waiting, but never asks the engine for a wake-up. With a Gatun engine neither side
     * then makes a system call, except that an idle connection checks for a crash every 10 ms.
     */
    public int pollEvent() {
        return peekEvent(0, /* mayBlock= */ false);
    }

    private int peekEvent(final int timeoutMs, final boolean mayBlock) {
        if (!events.tryRetain()) {
            return -LinuxAbi.EBADF;
        }
        int length = -LinuxAbi.EBADF;
        try {
            length = checkBroken(mayBlock ? awaitEvent(timeoutMs) : channels.pollEvent());
        } finally {
            if (length < 0) {
                releaseRef(events);
            }
        }
        return length;
    }

    /** Polls briefly for the event that a request is likely to cause, and then asks the engine for a wake-up. */
    private int awaitEvent(final int timeoutMs) {
        int length = -LinuxAbi.EAGAIN;
        if (expectsEvent && channels.hasOnDemandWakeUps() && spin.shouldSpin()) {
            final long startNs = System.nanoTime();
            while ((length = channels.pollEvent()) == -LinuxAbi.EAGAIN
                    && System.nanoTime() - startNs < AdaptiveSpin.SPIN_NS) {
                Thread.onSpinWait();
            }
            spin.onOutcome(length >= 0);
        }
        expectsEvent = false;
        return length == -LinuxAbi.EAGAIN ? channels.peekEvent(timeoutMs) : length;
    }

    /**
     * Returns the segment that holds the event from {@link #peekEvent}. After {@link #close}, accessing it either
     * throws {@link IllegalStateException} or reads the unchanged event.
     */
    public MemorySegment eventSegment() {
        return channels.eventSegment();
    }

    /** Returns the offset of the event from {@link #peekEvent}, a multiple of 4. */
    public long eventOffset() {
        return channels.eventOffset();
    }

    /** Releases the peeked event. Must be called exactly once per event. */
    public void releaseEvent() {
        try {
            channels.releaseEvent();
        } finally {
            releaseRef(events);
        }
    }

    private int checkBroken(final int result) {
        if (result < 0) {
            switch (-result) {
                case LinuxAbi.EAGAIN,
                        LinuxAbi.ETIMEDOUT,
                        LinuxAbi.EINTR,
                        LinuxAbi.EMSGSIZE,
                        LinuxAbi.ENOMSG,
                        LinuxAbi.EINVAL,
                        LinuxAbi.ENOBUFS -> {
                    return result;
                }
                default -> {
                    if (isClosed.get()) {
                        return -LinuxAbi.EBADF;
                    }
                    isBroken = true;
                }
            }
        }
        return result;
    }

    private void releaseRef(final RefCount refCount) {
        if (refCount.release()) {
            releaseSide();
        }
    }

    private void releaseSide() {
        if (sides.release()) {
            closeChannels();
        }
    }

    /** Closes the connection without a final request; see {@link #close(int)}. */
    @Override
    public void close() {
        close(-1);
    }

    /**
     * Closes the connection and wakes threads blocked in other calls. If the engine crashed, its files are removed.
     * Idempotent and thread-safe; may be called while handling an event.
     *
     * <p>The engine takes the last request after all earlier ones, so none of those is lost. The wait ends once the
     * engine has taken no request for 2 seconds, or for 30 seconds while its flow control is on.
     *
     * @param lastRequest the id of an empty request to complete before closing, unless another thread is sending;
     *     negative for none
     */
    public void close(final int lastRequest) {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        isBroken |= channels.isPeerClosed();
        final boolean requestsIdle = requests.close();
        if (requestsIdle && !isBroken && lastRequest >= 0 && revokeClaims()) {
            sendLastRequest(lastRequest);
        }
        final boolean eventsIdle = events.close();
        if (!requestsIdle || !eventsIdle) {
            channels.shutdown();
        }
        if (requestsIdle) {
            releaseSide();
        }
        if (eventsIdle) {
            releaseSide();
        }
        if (sides.close()) {
            closeChannels();
        }
    }

    private void sendLastRequest(final int id) {
        final MemorySegment request = Arena.ofAuto().allocate(RequestHeader.LENGTH, 8);
        final MemorySegment response = Arena.ofAuto().allocate(ResponseHeader.LENGTH, 8);
        RequestHeader.put(request, 0, id, RequestHeader.LENGTH);
        boolean isSent = false;
        final ShutdownDeadline deadline = new ShutdownDeadline(channels, LIVENESS_MS);
        int rc;
        do {
            rc = isSent ? 0 : write(request, RequestHeader.LENGTH, MemorySegment.NULL, 0, 0);
            isSent = rc == 0;
            if (isSent || rc == -LinuxAbi.EAGAIN) {
                rc = channels.receiveResponse(response, ShutdownDeadline.RECHECK_MS);
            }
        } while ((rc == -LinuxAbi.ETIMEDOUT || rc == -LinuxAbi.EAGAIN)
                && !channels.isPeerClosed()
                && !deadline.isExpired());
    }

    /** Makes {@link #claimSegment} inaccessible. Returns {@code false} if a native call is still using it. */
    private boolean revokeClaims() {
        try {
            if (claimArena != null && claimArena.scope().isAlive()) {
                claimArena.close();
            }
            return true;
        } catch (final IllegalStateException e) {
            return false;
        }
    }

    private void closeChannels() {
        if (revokeClaims()) {
            channels.close(isBroken);
        } else {
            // Leave the memory mapped.
            channels.shutdown();
        }
    }
}
