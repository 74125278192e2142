package org.gatun.ipc.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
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

    /**
     * Returns true only if all threads of the peer's process have exited. If its pid has been reused, the result is that of
     * the new process, and so never wrongly true. Where {@code pidfd_open} is missing or denied, a process counts only once
     * its parent has waited for it.
     */
    public boolean hasExited() {
        if (pid <= 0) {
            return false;
        }
        final int process = ProcessSyscalls.pidfdOpen(pid);
        if (process < 0) {
            return ProcessSyscalls.kill(pid, 0) == -LinuxAbi.ESRCH;
        }
        try {
            return (new PollFd(process).poll(LinuxAbi.POLLIN, 0) & LinuxAbi.POLLIN) != 0;
        } finally {
            FileSyscalls.close(process);
        }
    }

    static PeerCredentials get(final MemorySegment segment, final long offset) {
        return new PeerCredentials(
                segment.get(ValueLayout.JAVA_INT, offset + LinuxAbi.UCRED_PID),
                segment.get(ValueLayout.JAVA_INT, offset + LinuxAbi.UCRED_UID),
                segment.get(ValueLayout.JAVA_INT, offset + LinuxAbi.UCRED_GID));
    }
}
