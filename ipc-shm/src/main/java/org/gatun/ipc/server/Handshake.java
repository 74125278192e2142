package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Sockets;

/** The server-side state of an accepted socket, until its 24-byte connection request has been read and responded to. */
final class Handshake implements Pollable {
    private static final long TIMEOUT_NS = 10_000_000_000L;
    /**
     * Upper limit for the negotiated message size, in bytes. No service needs more, and each of a connection's three
     * queues has this size.
     */
    static final int MAX_MESSAGE_SIZE = 1024 * 1024;

    private static final int MIN_MESSAGE_SIZE = HandshakeMessages.RESPONSE_LENGTH;

    private final IpcServer server;
    private final IpcService service;
    private final int socket;
    private final int uid;
    private final long pollData;
    private final long deadlineNs;
    private final byte[] request = new byte[HandshakeMessages.REQUEST_LENGTH];
    private int received;
    private PeerCredentials peer;

    /**
     * Starts the handshake of an accepted socket.
     *
     * @param uid the user id of the connecting process
     */
    Handshake(final IpcServer server, final IpcService service, final int socket, final int uid, final long nowNs) {
        this.server = server;
        this.service = service;
        this.socket = socket;
        this.uid = uid;
        deadlineNs = nowNs + TIMEOUT_NS;
        pollData = server.polls().allocateSlot(this);
    }

    /**
     * Registers the socket with epoll.
     *
     * @return false if that fails
     */
    boolean register() {
        return server.polls().add(socket, Epoll.EPOLLIN, pollData) == 0;
    }

    int uid() {
        return uid;
    }

    boolean belongsTo(final IpcService other) {
        return service == other;
    }

    boolean isOverdue(final long nowNs) {
        return deadlineNs - nowNs < 0;
    }

    @Override
    public void ready(final int events, final long nowNs) {
        if (server.budget().isSpent()) {
            // The socket is level-triggered, so it is reported again in the next duty cycle.
            return;
        }
        final HandshakeBuffers buffers = server.setupBuffers();
        final long count = buffers.receive(socket, HandshakeMessages.REQUEST_LENGTH - received);
        if (count == -Errno.EAGAIN || count == -Errno.EINTR) {
            return;
        }
        if (count <= 0) {
            close();
            return;
        }
        MemorySegment.copy(buffers.request(), ValueLayout.JAVA_BYTE, 0, request, received, (int) count);
        received += (int) count;
        if (peer == null) {
            peer = buffers.peer();
            if (peer == null) {
                close();
                return;
            }
        }
        if (received == request.length) {
            respond(buffers);
        }
    }

    private void respond(final HandshakeBuffers buffers) {
        Sockets.setsockopt(socket, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSCRED, 0);
        final MemorySegment message = MemorySegment.ofArray(request);
        if (RequestHeader.id(message, 0) != HandshakeMessages.AUTHENTICATE) {
            close();
            return;
        }
        final int accepted = service.handler().accept(peer.pid(), peer.uid(), peer.gid());
        if (accepted < 0) {
            reject(buffers, accepted);
            return;
        }
        final int requested = HandshakeMessages.requestedSize(message);
        final int size = requested < 0 ? MAX_MESSAGE_SIZE : Math.clamp(requested, MIN_MESSAGE_SIZE, MAX_MESSAGE_SIZE);
        final String rejection = server.quotas().rejectionReason(peer.uid(), server.transport(), size);
        if (rejection == null) {
            connect(buffers, size, HandshakeMessages.hasOnDemandWakeUps(message));
        } else {
            server.listener()
                    .failed(
                            service.name(),
                            peer.uid(),
                            "user " + Integer.toUnsignedString(peer.uid()) + ": " + rejection);
            reject(buffers, -Errno.EAGAIN);
        }
    }

    private void connect(final HandshakeBuffers buffers, final int size, final boolean onDemandWakeUps) {
        final IpcConnection connection;
        try {
            connection = server.transport() == IpcTransportType.SHM
                    ? ShmConnection.create(server, service, peer, size, onDemandWakeUps, socket, buffers.response())
                    : SocketConnection.create(server, service, peer, size, socket, buffers.response());
        } catch (final IpcException e) {
            server.listener()
                    .failed(
                            service.name(),
                            peer.uid(),
                            "pid " + peer.pid() + ": " + e.getMessage() + HostResourceLimits.remedy(e.errno()));
            reject(buffers, -e.errno());
            return;
        }
        unregister();
        if (buffers.sendResponse(socket)) {
            server.connected(connection);
        } else {
            connection.close();
        }
    }

    private void reject(final HandshakeBuffers buffers, final int error) {
        HandshakeMessages.putRejection(buffers.response(), error);
        buffers.sendResponse(socket);
        close();
    }

    private void unregister() {
        server.polls().freeSlot(pollData);
        server.removeHandshake(this);
    }

    /** Closes the socket without sending a response. */
    void close() {
        unregister();
        server.closeSocket(socket);
    }
}
