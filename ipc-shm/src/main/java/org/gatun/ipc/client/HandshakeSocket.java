package org.gatun.ipc.client;

import static org.gatun.ipc.IpcException.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.ipc.transport.PollFd;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * The client side of the stream socket on which a connection is set up. It stays open for the life of the connection,
 * so that each side can detect a disconnect.
 */
final class HandshakeSocket {
    private static final int SERVER_DEATH_CHECKS = 4;
    private static final int SERVER_DEATH_INTERVAL_MS = 10;

    final int fd;
    private final int serverPid;

    private HandshakeSocket(final int fd) {
        this.fd = fd;
        serverPid = PeerCredentials.of(fd).pid();
    }

    /** Connects to a service; see {@link IpcClient#connect}. */
    static IpcClient connect(final IpcEndpoint endpoint, final String service) throws IpcException {
        final int socket = Sockets.socket(
                LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM | LinuxAbi.SOCK_NONBLOCK | LinuxAbi.SOCK_CLOEXEC, 0);
        check("socket", socket);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            check(
                    "connect to service " + service,
                    Sockets.connect(socket, address, endpoint.address(address, service)));
            final MemorySegment request = arena.allocate(HandshakeMessages.REQUEST_LENGTH, 8);
            HandshakeMessages.putRequest(request, IpcClient.DEFAULT_MESSAGE_SIZE);
            HandshakeMessages.putOnDemandWakeUps(request);
            check(
                    "send to service " + service,
                    Sockets.send(socket, request, 0, HandshakeMessages.REQUEST_LENGTH, LinuxAbi.MSG_NOSIGNAL));
            final MemorySegment response = arena.allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
            receiveResponse(socket, service, response, endpoint.connectTimeoutMs());
            check("connection to service " + service, ResponseHeader.error(response, 0));
            return new IpcClient(
                    new HandshakeSocket(socket).openChannels(response), HandshakeMessages.agreedSize(response));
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
            if (poll.poll(LinuxAbi.POLLIN, timeoutMs) == 0) {
                throw new IpcException("response from service " + service, -LinuxAbi.ETIMEDOUT);
            }
            final long count = Sockets.recv(
                    socket, response, received, HandshakeMessages.RESPONSE_LENGTH - received, LinuxAbi.MSG_DONTWAIT);
            if (count != -LinuxAbi.EAGAIN && count != -LinuxAbi.EINTR) {
                final boolean isClosed = count == 0 || count == -LinuxAbi.ECONNRESET;
                received += (int) check("response from service " + service, isClosed ? -LinuxAbi.ENOTCONN : count);
            }
        }
    }

    private ClientChannels openChannels(final MemorySegment response) throws IpcException {
        final int type = HandshakeMessages.connectionType(response);
        if (type == IpcTransportType.SOCKET.number()) {
            return new SocketChannels(this, response);
        }
        if (type != IpcTransportType.SHM.number()) {
            throw new IpcException("transport of the connection: type=" + type, -LinuxAbi.EOPNOTSUPP);
        }

        try {
            return new ShmChannels(this, response);
        } catch (final IpcException e) {
            // An engine closes the socket before it removes the files.
            if (e.errno() != LinuxAbi.ENOENT || isPeerClosed()) {
                throw e;
            }
            throw new IpcException(
                    "the engine is running, but this process does not share its " + IpcEndpoint.SHARED_MEMORY
                            + " (in a container, mount the engine's): cannot open "
                            + HandshakeMessages.requestName(response) + "-header",
                    -LinuxAbi.EOPNOTSUPP);
        }
    }

    boolean isPeerClosed() {
        return new PollFd(fd).isHungUp();
    }

    /** Returns whether the engine process has exited and thus cannot remove its files. May block for about 40 ms. */
    boolean isServerDead() {
        for (int i = 0; i < SERVER_DEATH_CHECKS; i++) {
            if (serverPid <= 0 || ProcessSyscalls.kill(serverPid, 0) == -LinuxAbi.ESRCH) {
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

    void shutdown() {
        Sockets.shutdown(fd, LinuxAbi.SHUT_RDWR);
    }

    void close() {
        shutdown();
        FileSyscalls.close(fd);
    }
}
