package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.queue.MappedMemoryFaults;
import org.gatun.ipc.queue.QueueLayout;
import org.gatun.ipc.queue.SharedMemoryQueue;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Sockets;

/**
 * The server side of a connection over three shared-memory queues. The setup socket carries one wake-up byte for each
 * request and each event.
 *
 * <p>The socket is edge-triggered. The queue holds the request count, so wake-up bytes are drained in batches, only
 * often enough to keep the socket from filling up. The wake-up bytes for a batch of events are sent together; see
 * {@link IpcServer#wakeClients}.
 *
 * <p>With on-demand wake-ups, each side sends a byte only if the other has requested one in the queue's header. A byte
 * from the client makes the server poll the request queue, until it requests the next.
 */
final class ShmConnection extends IpcConnection {

    private static final int EPOLL_EVENTS = LinuxAbi.EPOLLIN | LinuxAbi.EPOLLRDHUP | LinuxAbi.EPOLLET;
    private static final int HANG_UP_EVENTS = LinuxAbi.EPOLLHUP | LinuxAbi.EPOLLRDHUP | LinuxAbi.EPOLLERR;
    /**
     * The number of requests after which the wake-up bytes are drained from the socket. The client's socket buffer
     * holds only about 270 one-byte messages.
     */
    private static final int DRAIN_AT = 32;

    private final int socket;
    private final boolean onDemandWakeUps;
    private final long pollData;
    private final ConnectionShmDirectory directory;
    private final SharedMemoryQueue requests;
    private final SharedMemoryQueue responses;
    private final SharedMemoryQueue events;
    private int servedBytes;
    private int pendingWakeUps;
    private boolean inWake;
    private boolean backPressured;

    /** Creates the queues and writes the connection response. */
    ShmConnection(
            final IpcService service,
            final PeerCredentials peer,
            final int maxMessageSize,
            final int socket,
            final boolean onDemandWakeUps)
            throws IpcException {
        super(service, IpcTransportType.SHM, peer, maxMessageSize);
        this.socket = socket;
        this.onDemandWakeUps = onDemandWakeUps;
        directory = new ConnectionShmDirectory(peer, socket);
        final String request = directory.path("qb-request-" + service.name());
        final String response = directory.path("qb-response-" + service.name());
        final String event = directory.path("qb-event-" + service.name());
        try {
            requests = createQueue(request);
            responses = createQueue(response);
            events = createQueue(event);
            directory.transferOwnership();
        } catch (final IpcException e) {
            directory.remove();
            throw e;
        }
        pollData = server.polls.allocateSlot(this::ready);
        HandshakeMessages.putResponse(
                server.handshakeBuffer, IpcTransportType.SHM, maxMessageSize, pollData, request, response, event);
        if (onDemandWakeUps) {
            HandshakeMessages.putOnDemandWakeUps(server.handshakeBuffer);
        }
    }

    private SharedMemoryQueue createQueue(final String base) throws IpcException {
        final SharedMemoryQueue queue =
                SharedMemoryQueue.create(base, maxMessageSize, QueueLayout.userBytes(onDemandWakeUps), uid(), gid());
        directory.onRemove(queue::closeAndRemove);
        return queue;
    }

    @Override
    int register() {
        return server.polls.change(socket, EPOLL_EVENTS, pollData);
    }

    private void ready(final int bits, final long nowNs) {
        if ((bits & LinuxAbi.EPOLLOUT) != 0 && pendingWakeUps > 0) {
            sendWakeUps();
        }
        if ((bits & HANG_UP_EVENTS) != 0) {
            onHangUp();
        } else if ((bits & LinuxAbi.EPOLLIN) != 0) {
            if (onDemandWakeUps) {
                servedBytes++;
                server.polled.add(this);
            }
            if (!hasRequests()) {
                clearWakeUps();
            }
            serveNow();
        }
    }

    /** Asks the client for a wake-up with its next request. The caller must check {@link #isReadable} afterwards. */
    void requestWakeUp() {
        try {
            requests.requestWakeUp();
            MappedMemoryFaults.throwIfPending();
        } catch (final InternalError e) {
            fault(e);
        }
    }

    @Override
    boolean serveRequest() {
        final int length = requests.peek(0, null);
        if (length == -LinuxAbi.EAGAIN) {
            return false;
        }
        if (length < 0) {
            drop(Errno.describe("request", length));
        } else if (length == 0) {
            close();
        } else if (length > maxMessageSize) {
            drop("request too long: length=" + length);
        } else {
            // Copy the request, because the client could modify it in shared memory while it is validated and handled.
            requests.copyPayload(server.requestCopy, length);
            requests.reclaim(length);
            dispatch(server.requestCopy.segment(), 0, length);
            servedBytes += onDemandWakeUps ? 0 : 1;
        }
        return true;
    }

    @Override
    void serveRequests() {
        super.serveRequests();
        if (servedBytes >= DRAIN_AT) {
            clearWakeUps();
        }
    }

    @Override
    boolean hasPendingEvents() {
        return events.available() != 0;
    }

    @Override
    boolean hasPendingRequests() {
        return requests.available() != 0;
    }

    /**
     * Drains wake-up bytes with a single read, which empties the socket of a well-behaved client. Reading in a loop
     * would let a flooding client stall the engine.
     */
    @Override
    void clearWakeUps() {
        final long count =
                Sockets.recv(socket, server.wakeBytes, 0, server.wakeBytes.byteSize(), LinuxAbi.MSG_DONTWAIT);
        if (count > 0) {
            servedBytes = (int) Math.max(0, servedBytes - count);
            if (onDemandWakeUps && isOpen()) {
                // The poller may not have reported these bytes, and the client sends no more until it is asked again.
                server.polled.add(this);
            }
        } else if (count != -LinuxAbi.EAGAIN && count != -LinuxAbi.EINTR) {
            onHangUp();
        }
    }

    @Override
    int sendResponse(final MemorySegment message, final long offset, final int length) {
        if (pendingWakeUps > 0 && !backPressured) {
            // Send pending wake-ups first, so that a client that has the response also sees all earlier events.
            sendWakeUps();
        }
        return responses.write(message, offset, length, null, 0, 0);
    }

    @Override
    int sendEvent(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (headLength + bodyLength > events.capacity()) {
            return -LinuxAbi.EMSGSIZE;
        }
        final int rc = events.write(head, headOffset, headLength, body, bodyOffset, bodyLength);
        if (rc == 0 && (!onDemandWakeUps || events.takeWakeUpRequest())) {
            pendingWakeUps++;
            if (!inWake && !backPressured) {
                inWake = true;
                server.wakes.addLast(this);
            }
        }
        return rc;
    }

    /** Sends the pending wake-up bytes. */
    void wake() {
        inWake = false;
        if (isOpen() && pendingWakeUps > 0 && !backPressured) {
            sendWakeUps();
        }
    }

    private void sendWakeUps() {
        long sent = 1;
        while (pendingWakeUps > 0 && sent > 0) {
            final long length = Math.min(pendingWakeUps, server.zeros.byteSize());
            sent = Sockets.send(socket, server.zeros, 0, length, LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL);
            pendingWakeUps -= (int) Math.max(0, sent);
        }
        if (sent < 0 && sent != -LinuxAbi.EAGAIN && sent != -LinuxAbi.EINTR) {
            // The client has disconnected. The socket's hang-up event closes the connection after its last requests.
            pendingWakeUps = 0;
        }
        final boolean blocked = pendingWakeUps > 0;
        if (blocked != backPressured) {
            backPressured = blocked;
            server.polls.change(socket, blocked ? EPOLL_EVENTS | LinuxAbi.EPOLLOUT : EPOLL_EVENTS, pollData);
        }
    }

    @Override
    void publishFlowControl(final int value) {
        requests.setFlowControl(value);
    }

    @Override
    void hangUp() {
        server.polled.remove(this);
        server.polls.freeSlot(pollData);
        server.closeSocket(socket);
    }

    @Override
    void release() {
        server.closer.execute(directory::remove);
    }
}
