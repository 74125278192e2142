package org.gatun.ipc.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.SamMessages;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * One end of the Unix stream socket that carries {@link SamMessages} between a supervised program and its supervisor.
 *
 * <p>Any thread may send. Only one thread may receive, and only that thread may {@link #close}. NIO channels are not
 * used because an interrupt would close them.
 */
public final class SamChannel implements AutoCloseable {
    private static final int MESSAGE_MAX = ResponseHeader.LENGTH + SamMessages.DATA_MAX;
    private static final int BUFFER_SIZE = 65_536;
    private static final int BACKLOG = 8;

    private final int socket;
    private final int peerPid;
    private final MemorySegment input = Arena.ofAuto().allocate(BUFFER_SIZE, 8);
    private final MemorySegment output = Arena.ofAuto().allocate(BUFFER_SIZE, 8);
    /**
     * Guards the socket against being closed while in use. Senders do not hold it, because they may block on the peer.
     */
    private final Object closeLock = new Object();

    private volatile boolean isClosed;

    private SamChannel(final int socket) {
        this.socket = socket;
        peerPid = PeerCredentials.of(socket).pid();
    }

    /** Creates a socket that listens on an abstract name, and returns its descriptor for {@link #accept}. */
    public static int listen(final String name) throws IpcException {
        return createSocket(name, /* isListener= */ true);
    }

    /** Waits for the next connection on a listening socket and returns its channel, or {@code null} on failure. */
    public static SamChannel accept(final int listener) {
        final int socket = Sockets.accept4(listener, LinuxAbi.SOCK_CLOEXEC);
        return socket < 0 ? null : new SamChannel(socket);
    }

    /** Connects to the supervisor at an abstract name. */
    public static SamChannel connect(final String name) throws IpcException {
        return new SamChannel(createSocket(name, /* isListener= */ false));
    }

    private static int createSocket(final String name, final boolean isListener) throws IpcException {
        final String what = "socket of the supervisor @" + name;
        final int socket = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM | LinuxAbi.SOCK_CLOEXEC, 0);
        IpcException.check(what, socket);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = SocketAddresses.setUnixAbstract(address, 0, name);
            if (isListener) {
                IpcException.check(what, Sockets.bind(socket, address, length));
                IpcException.check(what, Sockets.listen(socket, BACKLOG));
            } else {
                IpcException.check(what, Sockets.connect(socket, address, length));
            }
            return socket;
        } catch (final IpcException e) {
            FileSyscalls.close(socket);
            throw e;
        }
    }

    /** Returns the peer's process id, or 0 if it is in a PID namespace that is not visible from here. */
    public int peerPid() {
        return peerPid;
    }

    /**
     * Sends a heap or native message, blocking while the socket is full.
     *
     * @return false if the connection is closed
     */
    public synchronized boolean send(final MemorySegment message) {
        for (long sent = 0; sent < message.byteSize(); ) {
            final long length = Math.min(message.byteSize() - sent, BUFFER_SIZE);
            MemorySegment.copy(message, sent, output, 0, length);
            final long rc = isClosed ? -LinuxAbi.EPIPE : Sockets.send(socket, output, 0, length, LinuxAbi.MSG_NOSIGNAL);
            if (rc < 0 && rc != -LinuxAbi.EINTR) {
                return false;
            }
            sent += Math.max(0, rc);
        }
        return true;
    }

    /**
     * Waits for the next message and returns it in a new segment, or returns {@code null} if the peer has closed or
     * sent an invalid message.
     */
    public MemorySegment receive() {
        final MemorySegment header = MemorySegment.ofArray(new byte[RequestHeader.LENGTH]);
        if (!readFully(header, 0)) {
            return null;
        }
        final int size = RequestHeader.size(header, 0);
        if (size < RequestHeader.LENGTH || size > MESSAGE_MAX) {
            return null;
        }
        final MemorySegment message = MemorySegment.ofArray(new byte[size]);
        MemorySegment.copy(header, 0, message, 0, RequestHeader.LENGTH);
        return readFully(message, RequestHeader.LENGTH) ? message : null;
    }

    private boolean readFully(final MemorySegment message, final int start) {
        for (long at = start; at < message.byteSize(); ) {
            final long length = Math.min(message.byteSize() - at, BUFFER_SIZE);
            final long rc = isClosed ? 0 : Sockets.recv(socket, input, 0, length, 0);
            if (rc == 0 || (rc < 0 && rc != -LinuxAbi.EINTR)) {
                return false;
            }
            if (rc > 0) {
                MemorySegment.copy(input, 0, message, at, rc);
                at += rc;
            }
        }
        return true;
    }

    /**
     * Shuts down both directions. {@link #receive} returns the messages already received, then {@code null}.
     * Thread-safe and non-blocking.
     */
    public void shutdown() {
        synchronized (closeLock) {
            if (!isClosed) {
                Sockets.shutdown(socket, LinuxAbi.SHUT_RDWR);
            }
        }
    }

    /** Closes the socket. Idempotent. */
    @Override
    public synchronized void close() {
        synchronized (closeLock) {
            if (!isClosed) {
                isClosed = true;
                FileSyscalls.close(socket);
            }
        }
    }
}
