package org.gatun.ipc.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.Sockets;

/** Receives data with the credentials of its sender, from sockets with {@code SO_PASSCRED}. Not thread-safe. */
public final class CredentialsReceiver {
    private final Arena arena = Arena.ofAuto();
    private final MemorySegment message = arena.allocate(LinuxAbi.SIZEOF_MSGHDR, 8);
    private final MemorySegment iovec = arena.allocate(LinuxAbi.SIZEOF_IOVEC, 8);
    private final MemorySegment control = arena.allocate(MsghdrLayout.controlSpace(LinuxAbi.SIZEOF_UCRED), 8);

    /** Receives up to {@code capacity} bytes without waiting, and returns their number or a negative errno. */
    public int receive(final int socket, final MemorySegment buffer, final int capacity) {
        MsghdrLayout.setIovec(iovec, 0, buffer.address(), capacity);
        MsghdrLayout.setIovecs(message, 0, iovec.address(), 1);
        MsghdrLayout.setControl(message, 0, control.address(), control.byteSize());
        return (int) Sockets.recvmsg(socket, message, LinuxAbi.MSG_DONTWAIT);
    }

    /** Returns the credentials attached to the last received data, or {@code null} if there were none. */
    public PeerCredentials sender() {
        final long at = findCredentials();
        return at < 0 ? null : PeerCredentials.get(control, at);
    }

    /** Returns whether the last received data came from this user. Does not allocate. */
    public boolean isSentBy(final int uid) {
        final long at = findCredentials();
        return at >= 0 && control.get(ValueLayout.JAVA_INT, at + LinuxAbi.UCRED_UID) == uid;
    }

    private long findCredentials() {
        final long length = MsghdrLayout.controlLength(message, 0);
        return MsghdrLayout.findControl(
                control, length, LinuxAbi.SOL_SOCKET, LinuxAbi.SCM_CREDENTIALS, LinuxAbi.SIZEOF_UCRED);
    }
}
