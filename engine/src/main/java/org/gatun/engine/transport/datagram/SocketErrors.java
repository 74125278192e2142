package org.gatun.engine.transport.datagram;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.Sockets;

/**
 * Drains the error queue of a socket with {@link UdpSockets#enableErrorQueue}. While the queue is not empty, epoll
 * reports the socket as ready, and each entry makes one call fail. The entries are not inspected, because anyone can
 * forge ICMP errors. Allocates nothing after construction. Confined to the ring thread.
 */
public final class SocketErrors {
    /**
     * Maximum number of consecutive errors to tolerate. Each earlier packet can queue one, but an unreadable socket
     * fails forever.
     */
    static final int ERRORS_MAX = 16;

    private static final int READS_MAX = 64;

    /** A {@code msghdr} without any buffers. */
    private final MemorySegment header;

    public SocketErrors(final SegmentAllocator allocator) {
        header = allocator.allocate(MsghdrLayout.MSGHDR_SIZE, 8).fill((byte) 0);
    }

    /**
     * Discards a bounded number of entries from the socket's error queue; epoll reports the socket again if more
     * remain.
     *
     * @return true if there were any
     */
    public boolean read(final int fd) {
        boolean any = false;
        int failures = 0;
        for (int reads = 0; reads < READS_MAX && failures < ERRORS_MAX; reads++) {
            final long length = Sockets.recvmsg(fd, header, Sockets.MSG_DONTWAIT | Sockets.MSG_ERRQUEUE);
            if (length == -Errno.EAGAIN) {
                break;
            }
            if (length < 0) {
                failures++;
            } else {
                failures = 0;
                any = true;
            }
        }
        return any;
    }
}
