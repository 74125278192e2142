package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.transport.DatagramSocket;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.SocketTransportControlFile;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Sockets;

/**
 * The server side of a connection over datagram sockets. Requests and responses share one socket; events use another.
 * The setup socket only detects a client disconnect.
 *
 * <p>Any process in the network namespace can send to the request socket's abstract name, so the sender credentials of
 * each request are checked against the connection's user.
 */
final class SocketConnection extends IpcConnection implements Pollable {
    private static final int REQUEST_EVENTS = Epoll.EPOLLIN | Epoll.EPOLLET;
    private static final int SETUP_EVENTS = Epoll.EPOLLIN | Epoll.EPOLLRDHUP | Epoll.EPOLLET;
    private static final int HANG_UP_EVENTS = Epoll.EPOLLHUP | Epoll.EPOLLRDHUP | Epoll.EPOLLERR;

    private final int setupSocket;
    private final long setupData;
    private final long requestData;
    private final ConnectionShmDirectory directory;
    private final SocketTransportControlFile control;
    private final DatagramSocket requestSocket;
    private final DatagramSocket eventSocket;
    private boolean mayHaveRequests;

    private SocketConnection(
            final IpcServer server,
            final IpcService service,
            final PeerCredentials peer,
            final int maxMessageSize,
            final int setupSocket,
            final ConnectionShmDirectory directory,
            final SocketTransportControlFile control,
            final DatagramSocket requestSocket,
            final DatagramSocket eventSocket) {
        super(server, service, IpcTransportType.SOCKET, peer, maxMessageSize);
        this.setupSocket = setupSocket;
        this.directory = directory;
        this.control = control;
        this.requestSocket = requestSocket;
        this.eventSocket = eventSocket;
        setupData = server.polls().allocateSlot(this);
        requestData = server.polls().allocateSlot(this::requestsReady);
    }

    /** Creates the sockets and the control file, and writes the connection response. */
    static SocketConnection create(
            final IpcServer server,
            final IpcService service,
            final PeerCredentials peer,
            final int maxMessageSize,
            final int socket,
            final MemorySegment response)
            throws IpcException {
        final ConnectionShmDirectory directory = ConnectionShmDirectory.create(peer, socket);
        final String base = directory.path("qb-" + service.name());
        SocketTransportControlFile control = null;
        DatagramSocket requestSocket = null;
        try {
            control = SocketTransportControlFile.create(
                    directory.path("qb-control-" + service.name()), peer.uid(), peer.gid());
            requestSocket = DatagramSocket.open(base + "-request", base + "-response", true, maxMessageSize);
            // Reject passed descriptors, as on the listening socket.
            Sockets.setsockopt(requestSocket.fd(), LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSRIGHTS, 0);
            final DatagramSocket eventSocket =
                    DatagramSocket.open(base + "-event-tx", base + "-event", false, maxMessageSize);
            directory.transferOwnership();
            final SocketConnection connection = new SocketConnection(
                    server, service, peer, maxMessageSize, socket, directory, control, requestSocket, eventSocket);
            HandshakeMessages.putResponse(
                    response, IpcTransportType.SOCKET, maxMessageSize, connection.setupData, control.path(), base, "");
            return connection;
        } catch (final IpcException e) {
            if (requestSocket != null) {
                requestSocket.close();
            }
            if (control != null) {
                control.closeAndRemove();
            }
            directory.remove();
            throw e;
        }
    }

    @Override
    int register() {
        final int rc = server.polls().change(setupSocket, SETUP_EVENTS, setupData);
        return rc < 0 ? rc : server.polls().add(requestSocket.fd(), REQUEST_EVENTS, requestData);
    }

    @Override
    public void ready(final int bits, final long nowNs) {
        if ((bits & HANG_UP_EVENTS) != 0) {
            mayHaveRequests = true;
            onHangUp();
        }
    }

    private void requestsReady(final int bits, final long nowNs) {
        mayHaveRequests = true;
        serveNow();
    }

    @Override
    void serveRequests(final int maxRequests) {
        final MemorySegment message = server.scratch();
        for (int i = 0; i < maxRequests && isOpen() && flowControl() == 0 && !isCycleBudgetSpent(i); i++) {
            final int length = requestSocket.receiveWithSender(message, maxMessageSize);
            if (length == -Errno.EAGAIN) {
                mayHaveRequests = false;
                return;
            }
            if (length < 0) {
                // ECONNREFUSED refers to an earlier response that could not be delivered; the hang-up follows.
                continue;
            }
            if (requestSocket.senderUid() == Integer.toUnsignedLong(uid())) {
                control.received(SocketTransportControlFile.REQUESTS);
                dispatch(message, 0, length);
            } else {
                statistics().recvRetries++;
            }
        }
    }

    @Override
    void clearWakeUps() {
        // This transport has no wake-up bytes.
    }

    @Override
    boolean hasPendingRequests() {
        return mayHaveRequests;
    }

    @Override
    int sendResponse(final MemorySegment message, final long offset, final int length) {
        final int rc = requestSocket.send(message, offset, length, null, 0, 0);
        if (rc == 0) {
            control.sent(SocketTransportControlFile.RESPONSES);
        }
        return rc;
    }

    @Override
    int sendEvent(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        final int rc = eventSocket.send(head, headOffset, headLength, body, bodyOffset, bodyLength);
        if (rc == 0) {
            control.sent(SocketTransportControlFile.EVENTS);
        }
        // The client may not have bound its event socket yet.
        return rc == -Errno.ECONNREFUSED ? -Errno.EAGAIN : rc;
    }

    @Override
    void publishFlowControl(final int value) {
        control.setFlowControl(value);
    }

    @Override
    void hangUp() {
        server.polls().freeSlot(setupData);
        server.polls().freeSlot(requestData);
        server.closeSocket(setupSocket);
        requestSocket.close();
        eventSocket.close();
    }

    @Override
    void release() {
        control.closeAndRemove();
        directory.remove();
    }
}
