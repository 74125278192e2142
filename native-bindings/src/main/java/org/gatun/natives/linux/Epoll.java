package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Bindings for {@code epoll(7)}. Calls return a value ≥ 0 or the negated errno. Thread-safe.
 */
public final class Epoll {

    private static final CFunction EPOLL_CREATE1 = Libc.function("epoll_create1");
    private static final CFunction EPOLL_CTL = Libc.function("epoll_ctl");
    private static final CFunction EPOLL_WAIT = Libc.function("epoll_wait");
    /** glibc wraps {@code epoll_pwait2} only since 2.35. */
    private static final CFunction EPOLL_PWAIT2 = Libc.function("syscall");

    private Epoll() {}

    /** Allocates an array of {@code count} events for {@link #epollWait} and {@link #epollPwait2}. */
    public static MemorySegment allocateEvents(final SegmentAllocator allocator, final int count) {
        return allocator.allocate((long) LinuxAbi.SIZEOF_EPOLL_EVENT * count, 8);
    }

    /** Returns the EPOLL* bits of the ready event at {@code index}. */
    public static int events(final MemorySegment events, final int index) {
        final long event = (long) LinuxAbi.SIZEOF_EPOLL_EVENT * index;
        return events.get(ValueLayout.JAVA_INT_UNALIGNED, event + LinuxAbi.EPOLL_EVENT_EVENTS);
    }

    /** Returns the user data that was registered for the ready event at {@code index}. */
    public static long data(final MemorySegment events, final int index) {
        final long event = (long) LinuxAbi.SIZEOF_EPOLL_EVENT * index;
        return events.get(ValueLayout.JAVA_LONG_UNALIGNED, event + LinuxAbi.EPOLL_EVENT_DATA);
    }

    /**
     * Calls {@code epoll_create1(2)}. Never blocks.
     *
     * @return a file descriptor, or -errno (EMFILE, ENFILE, ENOMEM)
     */
    public static int epollCreate1(final int flags) {
        return Libc.result((int) EPOLL_CREATE1.call(flags));
    }

    /**
     * Calls {@code epoll_ctl(2)}. Never blocks. Allocates temporary memory, so it is not for hot paths.
     *
     * @return 0, or -errno (EEXIST, ENOENT, EBADF; EPERM if the file cannot be polled)
     */
    public static int epollCtl(final int epfd, final int operation, final int fd, final int events, final long data) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment event = allocateEvents(arena, 1);
            event.set(ValueLayout.JAVA_INT_UNALIGNED, LinuxAbi.EPOLL_EVENT_EVENTS, events);
            event.set(ValueLayout.JAVA_LONG_UNALIGNED, LinuxAbi.EPOLL_EVENT_DATA, data);
            return Libc.result((int) EPOLL_CTL.call(epfd, operation, fd, Libc.address(event)));
        }
    }

    /**
     * Calls {@code epoll_wait(2)}. The size of the segment determines {@code maxevents}. Blocks for up to
     * {@code timeoutMs}, or indefinitely if that is -1.
     *
     * @return the number of ready events, 0 on timeout, or -EINTR
     */
    public static int epollWait(final int epfd, final MemorySegment events, final int timeoutMs) {
        return Libc.result((int) EPOLL_WAIT.call(epfd, Libc.address(events), capacity(events), timeoutMs), events);
    }

    /**
     * Calls {@code epoll_pwait2(2)}, which is {@link #epollWait} with a nanosecond timeout. Leaves the thread's signal
     * mask unchanged. Fails with ENOSYS before Linux 5.11, and with EPERM under container runtimes that do not know the
     * call.
     *
     * @param timeout 16 bytes filled by {@link Clock#setTimespec}, or {@link MemorySegment#NULL} to wait indefinitely
     */
    public static int epollPwait2(final int epfd, final MemorySegment events, final MemorySegment timeout) {
        final long rc = EPOLL_PWAIT2.call(
                LinuxAbi.SYS_EPOLL_PWAIT2, epfd, Libc.address(events), capacity(events), Libc.address(timeout));
        return Libc.result((int) rc, events, timeout);
    }

    private static int capacity(final MemorySegment events) {
        return (int) Math.min(events.byteSize() / LinuxAbi.SIZEOF_EPOLL_EVENT, Integer.MAX_VALUE);
    }
}
