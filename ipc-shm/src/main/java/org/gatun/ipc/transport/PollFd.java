package org.gatun.ipc.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;

/** Calls {@code poll} on a single file descriptor. Not thread-safe. */
public final class PollFd {
    private static final int HANG_UP_EVENTS = LinuxAbi.POLLHUP | LinuxAbi.POLLERR | LinuxAbi.POLLNVAL;

    private final int fd;
    private final MemorySegment descriptor = Arena.ofAuto().allocate(LinuxAbi.SIZEOF_POLLFD, 4);

    public PollFd(final int fd) {
        this.fd = fd;
    }

    /** Waits for events and returns those that are ready, or 0 on timeout. */
    public int poll(final int events, final int timeoutMs) {
        FileSyscalls.setPollFd(descriptor, 0, fd, events);
        int rc = FileSyscalls.poll(descriptor, timeoutMs);
        while (rc == -LinuxAbi.EINTR) {
            rc = FileSyscalls.poll(descriptor, timeoutMs);
        }
        return rc > 0 ? FileSyscalls.pollEvents(descriptor, 0) : 0;
    }

    /** Returns whether the peer has closed the stream. */
    public boolean isHungUp() {
        return (poll(LinuxAbi.POLLIN, 0) & HANG_UP_EVENTS) != 0;
    }

    public static boolean isHungUp(final int events) {
        return (events & HANG_UP_EVENTS) != 0;
    }
}
