package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.transport.DatagramSocket;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.ipc.transport.SocketTransportControlFile;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Sockets;

/**
 * The server side of a connection over datagram sockets. Requests and responses share one socket; events use another.
 * The setup socket only detects a client disconnect.
 *
 * <p>Any process in the network namespace can send to the request socket's abstract name, so the sender credentials of
 * each request are checked against the connection's user.
 */
final class SocketConnection extends IpcConnection {
    private static final int REQUEST_EVENTS = LinuxAbi.EPOLLIN | LinuxAbi.EPOLLET;
    private static final int SETUP_EVENTS = LinuxAbi.EPOLLIN | LinuxAbi.EPOLLRDHUP | LinuxAbi.EPOLLET;
    private static final int HANG_UP_EVENTS = LinuxAbi.EPOLLHUP | LinuxAbi.EPOLLRDHUP | LinuxAbi.EPOLLERR;

    private final int setupSocket;
    private final long setupData;
    private final long requestData;
    private final ConnectionShmDirectory directory;
    private final SocketTransportControlFile control;
    private final DatagramSocket requestSocket;
    private final DatagramSocket eventSocket;
    private boolean mayHaveRequests;

    /** Creates the sockets and the control file, and writes the connection response. */
    SocketConnection(final IpcService service, final PeerCredentials peer, final int size, final int setupSocket)
            throws IpcException {
        super(service, IpcTransportType.SOCKET, peer, size);
        this.setupSocket = setupSocket;
        directory = new ConnectionShmDirectory(peer, setupSocket);
        final String base = directory.path("qb-" + service.name());
        final String controlPath = directory.path("qb-control-" + service.name());
        try {
            control = SocketTransportControlFile.create(controlPath, uid(), gid());
            directory.onRemove(control::closeAndRemove);
            requestSocket =
                    DatagramSocket.open(base + "-request", base + "-response", /* passCredentials= */ true, size);
            directory.onRemove(requestSocket::close);
            // Reject passed descriptors, as on the listening socket.
            Sockets.setsockopt(requestSocket.fd(), LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSRIGHTS, 0);
            eventSocket = DatagramSocket.open(base + "-event-tx", base + "-event", /* passCredentials= */ false, size);
            directory.onRemove(eventSocket::close);
            directory.transferOwnership();
        } catch (final IpcException e) {
            directory.remove();
            throw e;
        }
        setupData = server.polls.allocateSlot(this::setupReady);
        requestData = server.polls.allocateSlot(this::requestsReady);
        HandshakeMessages.putResponse(
                server.handshakeBuffer, IpcTransportType.SOCKET, size, setupData, controlPath, base, "");
    }

    @Override
    int register() {
        final int rc = server.polls.change(setupSocket, SETUP_EVENTS, setupData);
        return rc < 0 ? rc : server.polls.add(requestSocket.fd(), REQUEST_EVENTS, requestData);
    }

    private void setupReady(final int bits, final long nowNs) {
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
    boolean serveRequest() {
        final int length = server.receiver.receive(requestSocket.fd(), server.requestCopy.segment(), maxMessageSize);
        if (length < 0) {
            // ECONNREFUSED refers to an earlier response that could not be delivered; the hang-up follows.
            mayHaveRequests &= length != -LinuxAbi.EAGAIN;
            return length != -LinuxAbi.EAGAIN;
        }
        if (server.receiver.isSentBy(uid())) {
            control.received(SocketTransportControlFile.REQUESTS);
            dispatch(server.requestCopy.segment(), 0, length);
        } else {
            statistics().recvRetries++;
        }
        return true;
    }

    @Override
    boolean hasPendingEvents() {
        return control.pending(SocketTransportControlFile.EVENTS) > 0;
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
        return rc == -LinuxAbi.ECONNREFUSED ? -LinuxAbi.EAGAIN : rc;
    }

    @Override
    void publishFlowControl(final int value) {
        control.setFlowControl(value);
    }

    @Override
    void hangUp() {
        server.polls.freeSlot(setupData);
        server.polls.freeSlot(requestData);
        server.closeSocket(setupSocket);
    }

    @Override
    void release() {
        directory.remove();
    }
}
