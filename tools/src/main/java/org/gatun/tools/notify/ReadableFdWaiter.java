package org.gatun.tools.notify;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;

/** Waits with epoll until one of several file descriptors is readable. Not thread-safe. */
final class ReadableFdWaiter implements AutoCloseable {
    private static final int FOREVER = -1;

    private final int epoll;
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment events;

    ReadableFdWaiter(final int... descriptors) {
        epoll = Errno.check("epoll_create1", Epoll.epollCreate1(Epoll.EPOLL_CLOEXEC));
        events = Epoll.allocateEvents(arena, descriptors.length);
        for (final int fd : descriptors) {
            Errno.check("epoll_ctl", Epoll.epollCtl(epoll, Epoll.EPOLL_CTL_ADD, fd, Epoll.EPOLLIN, fd));
        }
    }

    /** Blocks until a descriptor is readable or closed by its peer, or a signal arrives. */
    void await() {
        final int rc = Epoll.epollWait(epoll, events, FOREVER);
        if (rc != -Errno.EINTR) {
            Errno.check("epoll_wait", rc);
        }
    }

    @Override
    public void close() {
        FileSyscalls.close(epoll);
        arena.close();
    }
}
