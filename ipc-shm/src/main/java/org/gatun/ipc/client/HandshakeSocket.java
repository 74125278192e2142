package org.gatun.ipc.client;

import static org.gatun.ipc.IpcException.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.transport.ControlChannel;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.ipc.transport.PollFd;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * The client side of the stream socket on which a connection is set up. It stays open for the life of the connection,
 * so that each side can detect a disconnect.
 */
final class HandshakeSocket implements ControlChannel {
    private static final int SERVER_DEATH_CHECKS = 4;
    private static final int SERVER_DEATH_INTERVAL_MS = 10;

    private final int socket;
    private final int serverPid;

    private HandshakeSocket(final int socket, final int serverPid) {
        this.socket = socket;
        this.serverPid = serverPid;
    }

    /** Connects to a service; see {@link IpcClient#connect}. */
    static IpcClient connect(final IpcEndpoint endpoint, final String service, final int maxMessageSize)
            throws IpcException {
        final int socket =
                Sockets.socket(Sockets.AF_UNIX, Sockets.SOCK_STREAM | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC, 0);
        check("socket", socket);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            check(
                    "connect to service " + service,
                    Sockets.connect(socket, address, endpoint.address(address, service)));
            final MemorySegment request = arena.allocate(HandshakeMessages.REQUEST_LENGTH, 8);
            HandshakeMessages.putRequest(request, Math.max(maxMessageSize, HandshakeMessages.RESPONSE_LENGTH));
            HandshakeMessages.putOnDemandWakeUps(request);
            check(
                    "send to service " + service,
                    Sockets.send(socket, request, 0, HandshakeMessages.REQUEST_LENGTH, Sockets.MSG_NOSIGNAL));
            final MemorySegment response = arena.allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
            receiveResponse(socket, service, response, endpoint.connectTimeoutMs());
            check("connection to service " + service, ResponseHeader.error(response, 0));
            return new IpcClient(
                    new HandshakeSocket(socket, PeerCredentials.of(socket).pid()),
                    HandshakeMessages.agreedSize(response),
                    openChannels(socket, response));
        } catch (final IpcException e) {
            FileSyscalls.close(socket);
            throw e;
        }
    }

    private static void receiveResponse(
            final int socket, final String service, final MemorySegment response, final int timeoutMs)
            throws IpcException {
        final PollFd poll = new PollFd(socket);
        int received = 0;
        while (received < HandshakeMessages.RESPONSE_LENGTH) {
            if (poll.poll(FileSyscalls.POLLIN, timeoutMs) == 0) {
                throw new IpcException("response from service " + service, -Errno.ETIMEDOUT);
            }
            final long count = Sockets.recv(
                    socket, response, received, HandshakeMessages.RESPONSE_LENGTH - received, Sockets.MSG_DONTWAIT);
            if (count == 0 || count == -Errno.ECONNRESET) {
                throw new IpcException("response from service " + service, -Errno.ENOTCONN);
            }
            if (count < 0 && count != -Errno.EAGAIN && count != -Errno.EINTR) {
                throw new IpcException("response from service " + service, (int) count);
            }
            received += (int) Math.max(0, count);
        }
    }

    private static ClientChannels openChannels(final int socket, final MemorySegment response) throws IpcException {
        final int type = HandshakeMessages.connectionType(response);
        if (type == IpcTransportType.SHM.number()) {
            return openQueues(socket, response);
        }
        if (type == IpcTransportType.SOCKET.number()) {
            return SocketChannels.open(socket, response);
        }
        throw new IpcException("transport of the connection: type=" + type, -Errno.EOPNOTSUPP);
    }

    private static ShmChannels openQueues(final int socket, final MemorySegment response) throws IpcException {
        try {
            return ShmChannels.open(socket, response);
        } catch (final IpcException e) {
            // An engine closes the socket before it removes the files.
            if (e.errno() != Errno.ENOENT || new PollFd(socket).isHungUp()) {
                throw e;
            }
            throw new IpcException(
                    "the engine is running, but this process does not share its " + IpcEndpoint.SHARED_MEMORY
                            + " (in a container, mount the engine's): cannot open "
                            + HandshakeMessages.requestName(response) + "-header",
                    -Errno.EOPNOTSUPP);
        }
    }

    @Override
    public int serverPid() {
        return serverPid;
    }

    @Override
    public boolean isPeerClosed() {
        return new PollFd(socket).isHungUp();
    }

    @Override
    public boolean isServerDead() {
        for (int i = 0; i < SERVER_DEATH_CHECKS; i++) {
            if (serverPid <= 0 || ProcessSyscalls.kill(serverPid, 0) == -Errno.ESRCH) {
                return true;
            }
            try {
                Thread.sleep(SERVER_DEATH_INTERVAL_MS);
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    @Override
    public void shutdown() {
        Sockets.shutdown(socket, Sockets.SHUT_RDWR);
    }

    @Override
    public void close() {
        shutdown();
        FileSyscalls.close(socket);
    }
}
