package org.gatun.ipc.server;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * A named IPC service: its client connections and, for other processes, its listening socket. Confined to the server's
 * thread.
 */
public final class IpcService implements AutoCloseable {
    private static final int BACKLOG = 128;
    private static final int SOCKET_FILE_MODE = 0777;

    final IpcServer server;
    final IpcHandler handler;
    final List<IpcConnection> connections = new ArrayList<>();
    RequestRateLimit rate = RequestRateLimit.NORMAL;
    boolean isOpen = true;

    private final String name;
    private final Path socketFile;
    /** The listening socket, or -1 if only in-process clients may connect. */
    private final int socket;

    private final long pollData;
    private final Runnable acceptStep = this::acceptOne;

    IpcService(final IpcServer server, final String name, final IpcHandler handler) throws IpcException {
        this.server = server;
        this.name = name;
        this.handler = handler;
        if (server.transport == IpcTransportType.IN_PROCESS) {
            socketFile = null;
            socket = -1;
            pollData = 0;
            return;
        }
        socketFile = server.endpoint.socketFile(name);
        socket = listen();
        pollData = server.polls.allocateSlot((events, nowNs) -> server.deferSetup(acceptStep));
        final int watched = server.polls.add(socket, LinuxAbi.EPOLLIN, pollData);
        if (watched < 0) {
            server.polls.freeSlot(pollData);
            FileSyscalls.close(socket);
        }
        check("epoll_ctl", watched);
    }

    private int listen() throws IpcException {
        final int fd = check(
                "socket",
                Sockets.socket(
                        LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM | LinuxAbi.SOCK_NONBLOCK | LinuxAbi.SOCK_CLOEXEC, 0));
        try (Arena arena = Arena.ofConfined()) {
            // Must be set before a client can send: the kernel attaches credentials only to later messages.
            check("SO_PASSCRED", Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSCRED, 1));
            // Reject passed descriptors, because closing a large file can block. Kernels before 6.16 lack this option.
            Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSRIGHTS, 0);
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = server.endpoint.address(address, name);
            if (socketFile != null) {
                // Remove a stale socket file left by a crash, but not one on which another engine is listening.
                check("bind", isInUse(address, length) ? -LinuxAbi.EADDRINUSE : 0);
                FileSyscalls.unlink(socketFile.toString());
            }
            check("bind", Sockets.bind(fd, address, length));
            if (socketFile != null) {
                check("chmod", FileSyscalls.chmod(socketFile.toString(), SOCKET_FILE_MODE));
            }
            check("listen", Sockets.listen(fd, BACKLOG));
            return fd;
        } catch (final IpcException e) {
            FileSyscalls.close(fd);
            throw e;
        }
    }

    private static boolean isInUse(final MemorySegment address, final int length) {
        final int fd = Sockets.socket(
                LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM | LinuxAbi.SOCK_NONBLOCK | LinuxAbi.SOCK_CLOEXEC, 0);
        if (fd < 0) {
            return false;
        }
        final int rc = Sockets.connect(fd, address, length);
        FileSyscalls.close(fd);
        return rc == 0 || rc == -LinuxAbi.EAGAIN;
    }

    private int check(final String call, final int result) throws IpcException {
        return (int) IpcException.check(call + " of service " + name, result);
    }

    /** Registers the listening socket with epoll, and returns whether that succeeded. */
    boolean register() {
        return server.polls.add(socket, LinuxAbi.EPOLLIN, pollData) == 0;
    }

    public String name() {
        return name;
    }

    /**
     * Sets the rate at which requests are read, and publishes its flow control value to all current connections. Later
     * connections start without flow control.
     */
    public void setRate(final RequestRateLimit newRate) {
        rate = newRate;
        for (int i = 0; i < connections.size(); i++) {
            connections.get(i).setFlowControl(newRate.flowControl);
        }
    }

    /** Accepts one client, and queues behind the other services for the next. */
    private void acceptOne() {
        final long nowNs = System.nanoTime();
        if (!server.quotas.hasFreeDescriptor(server.handshakes.size())) {
            pause("all file descriptors for clients are in use" + HostResourceLimits.remedy(LinuxAbi.EMFILE), nowNs);
            return;
        }
        final int fd = Sockets.accept4(socket, LinuxAbi.SOCK_NONBLOCK | LinuxAbi.SOCK_CLOEXEC);
        final boolean isTransient = fd == -LinuxAbi.EAGAIN || fd == -LinuxAbi.EINTR || fd == -LinuxAbi.ECONNABORTED;
        if (fd >= 0) {
            server.deferSetup(acceptStep);
            Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PASSCRED, 1);
            new Handshake(this, fd, nowNs).start();
        } else if (!isTransient) {
            pause(Errno.describe("accept", fd) + HostResourceLimits.remedy(-fd), nowNs);
        }
    }

    /** Stops accepting for a short time to avoid a busy loop. New clients wait in the listen backlog. */
    private void pause(final String reason, final long nowNs) {
        server.listener.failed(name, IpcServerListener.NO_USER, reason);
        server.polls.remove(socket);
        server.paused(this, nowNs);
    }

    /** Stops listening and closes all connections. Their clients see a hang-up. */
    @Override
    public void close() {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        if (socket >= 0) {
            server.cancelSetup(acceptStep);
            server.polls.freeSlot(pollData);
            Sockets.shutdown(socket, LinuxAbi.SHUT_RDWR);
            FileSyscalls.close(socket);
        }
        if (socketFile != null) {
            FileSyscalls.unlink(socketFile.toString());
        }
        connections.forEach(IpcConnection::close);
        server.closed(this);
    }
}
