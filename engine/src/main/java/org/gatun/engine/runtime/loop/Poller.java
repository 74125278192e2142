package org.gatun.engine.runtime.loop;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.log.RateLimiter;
import org.gatun.ipc.queue.EventFdSignal;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Clock;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A level-triggered epoll wrapper that dispatches events to the owners of file descriptors. The upper 16 bits of a
 * registered value identify the owner, which defines the rest. Not thread-safe, but any thread may call {@link #wake},
 * even after {@link #close}.
 *
 * <p>A failed wait is logged at most once a minute and followed by a short sleep, so timers keep running and the thread
 * does not spin.
 */
public final class Poller implements IoWaitStrategy {
    /** An owner of polled file descriptors. */
    public interface Source {
        /**
         * Called when a descriptor is ready.
         *
         * @param data the value that it was registered with
         * @param events the {@link Epoll} event bits
         */
        void onReady(long data, int events, long nowNs);
    }

    /** The bit position of the owner number in a registered value. */
    public static final int OWNER_SHIFT = 48;

    private static final int OWNERS = 4;
    private static final int MAX_EVENTS = 64;
    private static final long ERROR_LOG_INTERVAL_NS = 60_000_000_000L;
    private static final long PAUSE_AFTER_FAILURE_NS = 1_000_000;
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final Arena arena = Arena.ofShared();
    private final MemorySegment events = Epoll.allocateEvents(arena, MAX_EVENTS);
    private final MemorySegment timeout = arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8);
    private final MemorySegment epollPollFd = arena.allocate(LinuxAbi.SIZEOF_POLLFD, Integer.BYTES);
    private final Source[] owners = new Source[OWNERS];
    private final RateLimiter failures = new RateLimiter(ERROR_LOG_INTERVAL_NS);
    private final EventFdSignal wakeup = new EventFdSignal();
    private final int epollFd;
    private boolean usesPpollFallback;
    private long lastDispatchNs;

    Poller() {
        epollFd = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
        if (epollFd < 0) {
            wakeup.close();
        }
        Errno.check("epoll_create1", epollFd);
        FileSyscalls.setPollFd(epollPollFd, 0, epollFd, LinuxAbi.POLLIN);
        wakeup.disarm();
        owners[0] = (data, bits, nowNs) -> wakeup.drain();
        final int watched = Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, wakeup.fd(), LinuxAbi.EPOLLIN, 0);
        if (watched < 0) {
            close();
        }
        Errno.check("epoll_ctl", watched);
    }

    /** Returns the epoll descriptor, for owners that register their descriptors themselves. */
    public int descriptor() {
        return epollFd;
    }

    /** Sets the handler for the events of all descriptors that are registered under an owner number, 1 to 3. */
    public void owner(final int number, final Source source) {
        owners[number] = source;
    }

    @Override
    public int poll(final long timeoutNs) {
        final int ready = await(timeoutNs);
        dispatch(ready);
        return ready;
    }

    /**
     * Waits up to {@code timeoutNs} for ready descriptors; 0 does not wait.
     *
     * @return the number of ready descriptors, to pass to {@link #dispatch}
     */
    int await(final long timeoutNs) {
        final int ready = timeoutNs > 0 && wakeup.arm() ? sleep(timeoutNs) : Epoll.epollWait(epollFd, events, 0);
        // A spinning loop leaves the signal set, so that producers only read its cache line.
        if (timeoutNs > 0) {
            wakeup.disarm();
        }
        if (ready < 0 && ready != -LinuxAbi.EINTR) {
            if (failures.permits(System.nanoTime())) {
                LOG.error("Polling for network and client events failed: {}", Errno.describe("epoll_wait", ready));
            }
            LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NS);
        }
        return Math.max(0, ready);
    }

    private int sleep(final long timeoutNs) {
        Clock.setTimespec(timeout, 0, timeoutNs);
        if (!usesPpollFallback) {
            final int ready = Epoll.epollPwait2(epollFd, events, timeout);
            if (ready != -LinuxAbi.ENOSYS && ready != -LinuxAbi.EPERM) {
                return ready;
            }
            LOG.info("epoll_pwait2 is not available (requires Linux 5.11): each poll uses two system calls");
            usesPpollFallback = true;
        }
        // Wait in ppoll, because epoll_wait has only millisecond resolution and timers need more.
        final int ready = FileSyscalls.ppoll(epollPollFd, timeout);
        return ready > 0 ? Epoll.epollWait(epollFd, events, 0) : ready;
    }

    /** Notifies the owners of the descriptors found by the last {@link #await}. */
    void dispatch(final int ready) {
        if (ready == 0) {
            return;
        }
        final long nowNs = System.nanoTime();
        lastDispatchNs = nowNs;
        for (int i = 0; i < ready; i++) {
            final long data = Epoll.data(events, i);
            owners[(int) (data >>> OWNER_SHIFT)].onReady(data, Epoll.events(events, i), nowNs);
        }
    }

    @Override
    public long lastDispatchNs() {
        return lastDispatchNs;
    }

    @Override
    public void wake() {
        wakeup.signal();
    }

    @Override
    public void close() {
        wakeup.close();
        FileSyscalls.close(epollFd);
        arena.close();
    }
}
