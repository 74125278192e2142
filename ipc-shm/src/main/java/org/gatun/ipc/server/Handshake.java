package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Sockets;

/** The server-side state of an accepted socket, until its 24-byte connection request has been read and responded to. */
final class Handshake {
    private static final long TIMEOUT_NS = 10_000_000_000L;
    /**
     * Upper limit for the negotiated message size, in bytes. No service needs more, and each of a connection's three
     * queues has this size.
     */
    static final int MAX_MESSAGE_SIZE = 1024 * 1024;

    private static final int MIN_MESSAGE_SIZE = HandshakeMessages.RESPONSE_LENGTH;

    final IpcService service;
    /** The user id of the connecting process. */
    final int uid;

    final long deadlineNs;
    private final IpcServer server;
    private final int socket;
    private final long pollData;
    private final MemorySegment request = MemorySegment.ofArray(new byte[HandshakeMessages.REQUEST_LENGTH]);
    private final Runnable readStep = this::read;
    private int received;
    private PeerCredentials peer;

    Handshake(final IpcService service, final int socket, final long nowNs) {
        this.service = service;
        this.socket = socket;
        server = service.server;
        uid = PeerCredentials.of(socket).uid();
        deadlineNs = nowNs + TIMEOUT_NS;
        pollData = server.polls.allocateSlot((events, readyNs) -> service.server.deferSetup(readStep));
    }

    /** Registers the socket with epoll. Reads immediately, because the request has usually arrived already. */
    void start() {
        server.handshakes.add(this);
        if (server.polls.add(socket, LinuxAbi.EPOLLIN, pollData) == 0) {
            read();
        } else {
            close();
        }
    }

    private void read() {
        final int count =
                server.receiver.receive(socket, server.handshakeBuffer, HandshakeMessages.REQUEST_LENGTH - received);
        if (count == -LinuxAbi.EAGAIN || count == -LinuxAbi.EINTR) {
            return;
        }
        if (count > 0 && peer == null) {
            peer = server.receiver.sender();
        }
        if (count <= 0 || peer == null) {
            close();
            return;
        }
        MemorySegment.copy(server.handshakeBuffer, 0, request, received, count);
        received += count;
        if (received == HandshakeMessages.REQUEST_LENGTH) {
            respond();
        }
    }

    private void respond() {
        Sockets.setsockopt(socket, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSCRED, 0);
        if (RequestHeader.id(request, 0) != HandshakeMessages.AUTHENTICATE) {
            close();
            return;
        }
        final int accepted = service.handler.accept(peer.pid(), peer.uid(), peer.gid());
        if (accepted < 0) {
            reject(accepted);
            return;
        }
        final int requested = HandshakeMessages.requestedSize(request);
        final int size = requested < 0 ? MAX_MESSAGE_SIZE : Math.clamp(requested, MIN_MESSAGE_SIZE, MAX_MESSAGE_SIZE);
        final String rejection = server.quotas.rejectionReason(peer.uid(), server.transport, size);
        if (rejection != null) {
            fail(-LinuxAbi.EAGAIN, "user " + Integer.toUnsignedString(peer.uid()) + ": " + rejection);
            return;
        }
        try {
            connect(size);
        } catch (final IpcException e) {
            fail(-e.errno(), "pid " + peer.pid() + ": " + e.getMessage() + HostResourceLimits.remedy(e.errno()));
        }
    }

    private void connect(final int size) throws IpcException {
        final IpcConnection connection = server.transport == IpcTransportType.SHM
                ? new ShmConnection(service, peer, size, socket, HandshakeMessages.hasOnDemandWakeUps(request))
                : new SocketConnection(service, peer, size, socket);
        connection.acquireQuota();
        unregister();
        if (sendResponse()) {
            connection.start();
        } else {
            connection.close();
        }
    }

    private void fail(final int error, final String reason) {
        server.listener.failed(service.name(), peer.uid(), reason);
        reject(error);
    }

    private void reject(final int error) {
        HandshakeMessages.putRejection(server.handshakeBuffer, error);
        sendResponse();
        close();
    }

    /** Sends the whole response in one call, as clients require, and returns whether that was possible. */
    private boolean sendResponse() {
        final int length = HandshakeMessages.RESPONSE_LENGTH;
        final int flags = LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL;
        return Sockets.send(socket, server.handshakeBuffer, 0, length, flags) == length;
    }

    private void unregister() {
        server.cancelSetup(readStep);
        server.polls.freeSlot(pollData);
        server.handshakes.remove(this);
    }

    /** Closes the socket without sending a response. */
    void close() {
        unregister();
        server.closeSocket(socket);
    }
}
