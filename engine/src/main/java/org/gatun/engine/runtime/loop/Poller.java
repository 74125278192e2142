package org.gatun.engine.runtime.loop;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.ipc.queue.EventFdSignal;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Clock;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.memory.SegmentView;
import org.slf4j.Logger;

/**
 * The epoll instance of an engine, for the network and the clients. The upper 16 bits of a registered value identify
 * the owner of the descriptor, which defines the rest. The network's descriptors must be level-triggered. Not
 * thread-safe, but any thread may call {@link #wake}, even after {@link #close}.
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

    /** The owner of the clients' descriptors, and of their queues in shared memory. */
    public interface Clients extends Source {
        /** Serves the queues, and returns the amount of work done. */
        int pollRequests();

        /** Asks the clients to signal their next request, and returns false if one is already pending. */
        boolean requestWakeUps();
    }

    /** The bit position of the owner number in a registered value. */
    public static final int OWNER_SHIFT = 48;

    /** The owner number of the transport's descriptors. */
    public static final int NETWORK = 1;

    /** The owner number of the IPC server's descriptors. */
    public static final int CLIENTS = 2;

    private static final int WAKE_UP = 0;
    private static final int MAX_EVENTS = 64;
    private static final long ERROR_LOG_INTERVAL_NS = 60_000_000_000L;
    private static final long PAUSE_AFTER_FAILURE_NS = 1_000_000;

    private static final Logger LOG = Loggers.get("MAIN");

    private final Arena arena = Arena.ofShared();
    private final SegmentView events = Epoll.allocateEvents(arena, MAX_EVENTS);

    private final SegmentView timeout = new SegmentView(arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8));
    private final MemorySegment epollPollFd = arena.allocate(LinuxAbi.SIZEOF_POLLFD, Integer.BYTES);
    private final RateLimiter failures = new RateLimiter(ERROR_LOG_INTERVAL_NS);
    private final EventFdSignal wakeup = new EventFdSignal();
    private final int epollFd;
    private boolean usesPpollFallback;
    private Source network;
    private Clients clients;
    private long waitEndNs;
    /** The registered value of the network descriptor that was last ready, or 0. */
    private long lastNetworkData;

    private volatile boolean woken;

    /** Creates a poller, whose owners must be set before the first poll. */
    public Poller() {
        epollFd = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
        if (epollFd < 0) {
            wakeup.close();
        }
        Errno.check("epoll_create1", epollFd);
        FileSyscalls.setPollFd(epollPollFd, 0, epollFd, LinuxAbi.POLLIN);
        wakeup.disarm();

        final int watched = Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, wakeup.fd(), LinuxAbi.EPOLLIN, WAKE_UP);
        if (watched < 0) {
            close();
        }
        Errno.check("epoll_ctl", watched);
    }

    /** Returns the epoll descriptor, for owners that register their descriptors themselves. */
    public int descriptor() {
        return epollFd;
    }

    public void setNetwork(final Source source) {
        network = source;
    }

    public void setClients(final Clients source) {
        clients = source;
    }

    @Override
    public int poll(final long timeoutNs) {
        final boolean sleeps = timeoutNs > 0 && clients.requestWakeUps();
        final int ready = await(sleeps && wakeup.arm() ? timeoutNs : 0);
        // A spinning loop leaves the signal set, so that producers only read its cache line.
        if (sleeps) {
            wakeup.disarm();
        }
        final long nowNs = System.nanoTime();
        waitEndNs = nowNs;
        // Clients come first, so that their requests leave with a token that has arrived meanwhile.
        for (int i = 0; i < ready; i++) {
            final long data = Epoll.data(events, i);
            if (data >>> OWNER_SHIFT == CLIENTS) {
                clients.onReady(data, Epoll.events(events, i), nowNs);
            } else if (data == WAKE_UP) {
                wakeup.drain();
            }
        }
        final int requests = clients.pollRequests();
        for (int i = 0; i < ready; i++) {
            final long data = Epoll.data(events, i);
            if (data >>> OWNER_SHIFT == NETWORK) {
                lastNetworkData = data;
                network.onReady(data, Epoll.events(events, i), nowNs);
            }
        }
        if (ready == MAX_EVENTS && lastNetworkData != 0) {
            // Clients may have crowded out the network, and a timer must not expire while a token waits there.
            network.onReady(lastNetworkData, LinuxAbi.EPOLLIN, nowNs);
        }
        return ready + requests;
    }

    /** Waits up to {@code timeoutNs} for ready descriptors, and returns their number; 0 does not wait. */
    private int await(final long timeoutNs) {
        final int ready = timeoutNs > 0 ? sleep(timeoutNs) : Epoll.epollWait(epollFd, events, MAX_EVENTS, 0);
        if (ready < 0 && ready != -LinuxAbi.EINTR) {
            if (failures.permits(System.nanoTime())) {
                LOG.error("Polling for network and client events failed: {}", Errno.describe("epoll_wait", ready));
            }
            LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NS);
        }
        return Math.max(0, ready);
    }

    private int sleep(final long timeoutNs) {
        Clock.setTimespec(timeout, timeoutNs);
        if (!usesPpollFallback) {
            final int ready = Epoll.epollPwait2(epollFd, events, MAX_EVENTS, timeout);
            if (ready != -LinuxAbi.ENOSYS && ready != -LinuxAbi.EPERM) {
                return ready;
            }
            LOG.info("epoll_pwait2 is not available (requires Linux 5.11): each poll uses two system calls");
            usesPpollFallback = true;
        }
        // Wait in ppoll, because epoll_wait has only millisecond resolution and timers need more.
        final int ready = FileSyscalls.ppoll(epollPollFd, timeout.segment());
        return ready > 0 ? Epoll.epollWait(epollFd, events, MAX_EVENTS, 0) : ready;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long waitEndNs() {
        return waitEndNs;
    }

    @Override
    public boolean takeWakeUp() {
        final boolean result = woken;
        if (result) {
            woken = false;
        }
        return result;
    }

    @Override
    public void wake() {
        woken = true;
        wakeup.signal();
    }

    @Override
    public void close() {
        wakeup.close();
        FileSyscalls.close(epollFd);
        arena.close();
    }
}
