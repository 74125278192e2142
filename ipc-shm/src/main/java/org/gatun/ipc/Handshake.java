package org.gatun.ipc;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.MessageHeaders;
import org.gatun.natives.linux.SocketOptions;
import org.gatun.natives.linux.Sockets;

/** The server-side state of an accepted socket, until its 24-byte connection request has been read and responded to. */
final class Handshake implements Pollable {
    private static final long TIMEOUT_NS = 10_000_000_000L;
    /**
     * Upper limit for the negotiated message size, in bytes. No service needs more, and each of a connection's three
     * queues has this size.
     */
    static final int MAX_MESSAGE_SIZE = 1024 * 1024;
    private static final int MIN_MESSAGE_SIZE = SetupMessages.RESPONSE_LENGTH;

    private final IpcServer server;
    private final IpcService service;
    private final int socket;
    private final int uid;
    private final long pollData;
    private final long deadlineNs;
    private final byte[] request = new byte[SetupMessages.REQUEST_LENGTH];
    private int received;
    private Peer peer;

    /** @param uid the user id of the connecting process */
    Handshake(final IpcServer server, final IpcService service, final int socket, final int uid, final long nowNs) {
        this.server = server;
        this.service = service;
        this.socket = socket;
        this.uid = uid;
        deadlineNs = nowNs + TIMEOUT_NS;
        pollData = server.polls().enter(this);
    }

    /**
     * Registers the socket with epoll.
     *
     * @return false if that fails
     */
    boolean watch() {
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
        final SetupBuffers buffers = server.setupBuffers();
        final long count = buffers.receive(socket, SetupMessages.REQUEST_LENGTH - received);
        if (count == -Errno.EAGAIN || count == -Errno.EINTR) {
            return;
        }
        if (count <= 0) {
            close();
            return;
        }
        MemorySegment.copy(buffers.request(), ValueLayout.JAVA_BYTE, 0, request, received, (int)count);
        received += (int)count;
        if (peer == null) {
            peer = buffers.peer();
            if (peer == null) {
                close();
                return;
            }
        }
        if (received == request.length) {
            answer(buffers);
        }
    }

    private void answer(final SetupBuffers buffers) {
        Sockets.setsockopt(socket, SocketOptions.SOL_SOCKET, SocketOptions.SO_PASSCRED, 0);
        final MemorySegment message = MemorySegment.ofArray(request);
        if (RequestHeader.id(message, 0) != SetupMessages.AUTHENTICATE) {
            close();
            return;
        }
        final int accepted = service.handler().accept(peer.pid(), peer.uid(), peer.gid());
        if (accepted < 0) {
            refuse(buffers, accepted);
            return;
        }
        final int wanted = SetupMessages.requestedSize(message);
        final int size = wanted < 0 ? MAX_MESSAGE_SIZE : Math.clamp(wanted, MIN_MESSAGE_SIZE, MAX_MESSAGE_SIZE);
        final String refusal = server.shares().refusal(peer.uid(), server.transport(), size);
        if (refusal == null) {
            connect(buffers, size);
        } else {
            server.reports().failed(service.name(), peer.uid(),
                "user " + Integer.toUnsignedString(peer.uid()) + ": " + refusal);
            refuse(buffers, -Errno.EAGAIN);
        }
    }

    private void connect(final SetupBuffers buffers, final int size) {
        final IpcConnection connection;
        try {
            connection = server.transport() == Transport.SHM
                ? ShmConnection.create(server, service, peer, size, socket, buffers.response())
                : SocketConnection.create(server, service, peer, size, socket, buffers.response());
        } catch (final IpcException e) {
            server.reports().failed(service.name(), peer.uid(), "pid " + peer.pid() + ": " + e.getMessage()
                + HostLimits.remedy(e.errno()));
            refuse(buffers, -e.errno());
            return;
        }
        leave();
        if (buffers.sendResponse(socket)) {
            server.connected(connection);
        } else {
            connection.close();
        }
    }

    private void refuse(final SetupBuffers buffers, final int error) {
        SetupMessages.putRefusal(buffers.response(), error);
        buffers.sendResponse(socket);
        close();
    }

    private void leave() {
        server.polls().leave(pollData);
        server.handshakeEnded(this);
    }

    /** Closes the socket without sending a response. */
    void close() {
        leave();
        server.closeSocket(socket);
    }
}
