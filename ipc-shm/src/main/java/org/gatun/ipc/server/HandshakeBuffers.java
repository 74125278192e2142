package org.gatun.ipc.server;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.Sockets;

/**
 * The server's reusable buffers for receiving connection requests with their credentials, and for building the
 * responses. Not thread-safe.
 */
final class HandshakeBuffers {
    private final Arena arena = Arena.ofAuto();
    private final MemorySegment request = arena.allocate(HandshakeMessages.REQUEST_LENGTH, 8);
    private final MemorySegment response = arena.allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
    private final MemorySegment message = arena.allocate(MsghdrLayout.MSGHDR_SIZE, 8);
    private final MemorySegment iovec = arena.allocate(MsghdrLayout.IOVEC_SIZE, 8);
    private final MemorySegment credentials = arena.allocate(MsghdrLayout.UCRED_SIZE, 4);
    private final MemorySegment control = arena.allocate(MsghdrLayout.controlSpace(MsghdrLayout.UCRED_SIZE), 8);

    /** Returns the user id of the socket's peer, or 0 (root) if the kernel does not report it. */
    int connectedUser(final int socket) {
        return Sockets.peerCredentials(socket, credentials) < 0
                ? 0
                : credentials.get(ValueLayout.JAVA_INT, LinuxAbi.UCRED_UID);
    }

    /**
     * Receives the next bytes of a connection request into {@link #request}.
     *
     * @return the number of bytes, or a negative errno
     */
    long receive(final int socket, final int maxBytes) {
        MsghdrLayout.setIovec(iovec, 0, request.address(), maxBytes);
        MsghdrLayout.setIovecs(message, 0, iovec.address(), 1);
        MsghdrLayout.setControl(message, 0, control.address(), control.byteSize());
        return Sockets.recvmsg(socket, message, Sockets.MSG_DONTWAIT);
    }

    MemorySegment request() {
        return request;
    }

    /** Returns the credentials attached to the last received data, or {@code null} if there were none. */
    PeerCredentials peer() {
        final long at = MsghdrLayout.findControl(
                control,
                MsghdrLayout.controlLength(message, 0),
                LinuxAbi.SOL_SOCKET,
                MsghdrLayout.SCM_CREDENTIALS,
                MsghdrLayout.UCRED_SIZE);
        return at < 0
                ? null
                : new PeerCredentials(
                        control.get(ValueLayout.JAVA_INT, at + LinuxAbi.UCRED_PID),
                        control.get(ValueLayout.JAVA_INT, at + LinuxAbi.UCRED_UID),
                        control.get(ValueLayout.JAVA_INT, at + LinuxAbi.UCRED_GID));
    }

    /** Returns the buffer in which the connection response is built. */
    MemorySegment response() {
        return response;
    }

    /**
     * Sends the whole response in one call, as clients require.
     *
     * @return false if that was not possible
     */
    boolean sendResponse(final int socket) {
        return Sockets.send(
                        socket,
                        response,
                        0,
                        HandshakeMessages.RESPONSE_LENGTH,
                        Sockets.MSG_DONTWAIT | Sockets.MSG_NOSIGNAL)
                == HandshakeMessages.RESPONSE_LENGTH;
    }
}
