package org.gatun.impl;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.gatun.client.CsException;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.memory.SegmentView;

/** An epoll set, from which the kernel removes connections when they are closed, and an eventfd for wake-ups. */
final class EpollPoller implements EventPoller {
    private static final int EVENTS_MAX = 16;

    private final SegmentView ready = Epoll.allocateEvents(Arena.ofAuto(), EVENTS_MAX);
    private final MemorySegment wakeups = Arena.ofAuto().allocate(8, 8);
    private final int epollFd;
    private final int wakeFd;

    private boolean isClosed;

    EpollPoller() {
        try {
            epollFd = check("epoll_create1", Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC));
            wakeFd = EventFds.eventfd(0, LinuxAbi.EFD_CLOEXEC | LinuxAbi.EFD_NONBLOCK);
            if (wakeFd < 0) {
                FileSyscalls.close(epollFd);
            }
            watch(check("eventfd", wakeFd));
        } catch (final CsException e) {
            throw EngineAccess.failure("connect", e);
        }
    }

    private static int check(final String what, final int result) throws CsException {
        if (result < 0) {
            final IpcException cause = new IpcException(what, result);
            throw new CsException(cause.error(), cause);
        }
        return result;
    }

    @Override
    public synchronized void watch(final int fd) throws CsException {
        // After the close, the epoll descriptor's number may have been reused.
        if (isClosed) {
            throw new CsException("engine", CsError.BAD_HANDLE);
        }
        check("epoll_ctl", Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, fd, LinuxAbi.EPOLLIN, fd));
    }

    @Override
    public void await(final int timeoutMs) {
        if (Thread.currentThread().isVirtual()) {
            // A native call would keep the carrier thread from running other virtual threads.
            CompletableFuture.runAsync(() -> awaitOnThisThread(timeoutMs), VirtualThreadWaiters.POOL)
                    .join();
        } else {
            awaitOnThisThread(timeoutMs);
        }
    }

    /** The platform threads that wait on behalf of virtual threads. They exit after a second without work. */
    private static final class VirtualThreadWaiters {
        static final Executor POOL = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name("gatun-poll").daemon().factory());
    }

    private void awaitOnThisThread(final int timeoutMs) {
        final int count = Epoll.epollWait(epollFd, ready, EVENTS_MAX, timeoutMs);
        for (int i = 0; i < count; i++) {
            if (Epoll.data(ready, i) == wakeFd) {
                EventFds.eventfdRead(wakeFd, wakeups);
            }
        }
    }

    @Override
    public synchronized void wakeup() {
        if (!isClosed) {
            EventFds.eventfdWrite(wakeFd, 1);
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            FileSyscalls.close(epollFd);
            FileSyscalls.close(wakeFd);
        }
    }
}
