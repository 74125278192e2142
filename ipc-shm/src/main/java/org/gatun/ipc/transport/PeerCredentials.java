package org.gatun.ipc.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Sockets;

/** The credentials of a socket's peer; see unix(7). The pid is 0 in another PID namespace. */
public record PeerCredentials(int pid, int uid, int gid) {
    /** Returns the credentials with which a stream socket's peer connected, or zeros if the kernel withholds them. */
    public static PeerCredentials of(final int socket) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment ucred = arena.allocate(LinuxAbi.SIZEOF_UCRED, 4);
            Sockets.getsockopt(socket, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PEERCRED, ucred);
            return get(ucred, 0);
        }
    }

    static PeerCredentials get(final MemorySegment segment, final long offset) {
        return new PeerCredentials(
                segment.get(ValueLayout.JAVA_INT, offset + LinuxAbi.UCRED_PID),
                segment.get(ValueLayout.JAVA_INT, offset + LinuxAbi.UCRED_UID),
                segment.get(ValueLayout.JAVA_INT, offset + LinuxAbi.UCRED_GID));
    }
}
