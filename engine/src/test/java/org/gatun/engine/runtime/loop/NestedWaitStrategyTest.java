package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NestedWaitStrategyTest {
    private static final int RING = 1;
    private static final int CLIENTS = 2;
    private static final long LONG_NS = 2_000_000_000L;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment counter = arena.allocate(Long.BYTES, Long.BYTES);
    private final List<String> seen = new ArrayList<>();
    private final int ringFd = Errno.check("eventfd", EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK));
    private final int clientFd = Errno.check("eventfd", EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK));
    private final NestedWaitStrategy waiter = new NestedWaitStrategy();

    @BeforeEach
    void register() {
        waiter.ring().owner(RING, (data, bits, nowNs) -> take(ringFd, "ring"));
        waiter.clients().owner(CLIENTS, (data, bits, nowNs) -> take(clientFd, "clients"));
        watch(waiter.ring().descriptor(), ringFd, RING);
        watch(waiter.clients().descriptor(), clientFd, CLIENTS);
    }

    @AfterEach
    void close() {
        waiter.close();
        FileSyscalls.close(ringFd);
        FileSyscalls.close(clientFd);
        arena.close();
    }

    private static void watch(final int epollFd, final int fd, final int owner) {
        Errno.check(
                "epoll_ctl",
                Epoll.epollCtl(
                        epollFd, LinuxAbi.EPOLL_CTL_ADD, fd, LinuxAbi.EPOLLIN, (long) owner << Poller.OWNER_SHIFT));
    }

    private void take(final int fd, final String what) {
        EventFds.eventfdRead(fd, counter);
        seen.add(what);
    }

    private long timeOfPoll() {
        final long start = System.nanoTime();
        waiter.poll(LONG_NS);
        return System.nanoTime() - start;
    }

    @Test
    void shouldServeClientsImmediately() {
        EventFds.eventfdWrite(clientFd, 1);
        waiter.poll(LONG_NS);
        assertEquals(List.of("clients"), seen);
    }

    @Test
    void shouldServeClientsBeforeTheRing() {
        EventFds.eventfdWrite(ringFd, 1);
        EventFds.eventfdWrite(clientFd, 1);
        waiter.poll(LONG_NS);
        assertEquals(List.of("clients", "ring"), seen);
    }

    @Test
    void shouldReturnFromPollWhenWoken() {
        waiter.wake();
        assertTrue(timeOfPoll() < LONG_NS);
    }
}
