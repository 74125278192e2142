package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PollerTest {
    private static final int SYS_EPOLL_WAIT = LinuxAbi.SYS_EPOLL_WAIT;
    private static final int SYS_EPOLL_PWAIT2 = LinuxAbi.SYS_EPOLL_PWAIT2;
    private static final long SHORT_NS = 300_000;
    private static final long LONG_NS = 60_000_000_000L;

    private final MemorySegment counter = Arena.ofAuto().allocate(Long.BYTES, Long.BYTES);
    private final List<String> seen = new ArrayList<>();
    private final Poller poller = new Poller();
    private final int networkFd = register(Poller.NETWORK);
    private final int clientFd = register(Poller.CLIENTS);
    private final TestClients owner = new TestClients((data, bits, nowNs) -> take((int) data, "clients"));

    @BeforeEach
    void setOwners() {
        poller.setNetwork((data, bits, nowNs) -> take(networkFd, "network"));
        poller.setClients(owner);
    }

    @AfterEach
    void close() {
        poller.close();
        FileSyscalls.close(networkFd);
        FileSyscalls.close(clientFd);
    }

    @Test
    void shouldServeClientsImmediately() {
        EventFds.eventfdWrite(clientFd, 1);
        assertEquals(1, promptly(() -> poller.poll(LONG_NS)));
        assertEquals(List.of("clients"), seen);
    }

    @Test
    void shouldServeClientsBeforeTheNetwork() {
        EventFds.eventfdWrite(networkFd, 1);
        EventFds.eventfdWrite(clientFd, 1);
        assertEquals(2, poller.poll(LONG_NS));
        assertEquals(List.of("clients", "network"), seen);
    }

    /** The clients become ready first, so they fill the poller's array of 64 events. */
    @ParameterizedTest
    @ValueSource(ints = {64, 100})
    void shouldReadTheNetworkWhenClientsFillThePoll(final int clients) {
        EventFds.eventfdWrite(networkFd, 1);
        assertEquals(1, poller.poll(0));
        // Only a poll that finds the descriptor idle removes it from the head of epoll's ready list.
        assertEquals(0, poller.poll(0));
        seen.clear();
        poller.setNetwork((data, bits, nowNs) -> take((int) data, (int) data == networkFd ? "network" : "unknown"));
        final int[] clientFds = new int[clients];
        Arrays.setAll(clientFds, i -> register(Poller.CLIENTS));
        try {
            Arrays.stream(clientFds).forEach(fd -> EventFds.eventfdWrite(fd, 1));
            EventFds.eventfdWrite(networkFd, 1);
            poller.poll(LONG_NS);
            assertEquals(64, seen.indexOf("network"));
        } finally {
            Arrays.stream(clientFds).forEach(FileSyscalls::close);
        }
    }

    @Test
    void shouldNotSleepWhileAClientQueueHasRequests() {
        owner.requests = 3;
        assertEquals(3, promptly(() -> poller.poll(LONG_NS)));
    }

    @Test
    void shouldReturnFromPollWhenWokenAndReportItOnce() {
        assertFalse(poller.takeWakeUp());
        poller.wake();
        assertEquals(0, promptly(() -> poller.poll(LONG_NS)));
        assertTrue(poller.takeWakeUp());
        assertFalse(poller.takeWakeUp());
    }

    /** These are the errors from kernels before 5.11 and from container runtimes that block unknown system calls. */
    @ParameterizedTest
    @ValueSource(ints = {LinuxAbi.ENOSYS, LinuxAbi.EPERM})
    void shouldKeepMicrosecondTimeoutsWithoutEpollPwait2(final int errno) throws InterruptedException {
        withFailingSyscall(SYS_EPOLL_PWAIT2, errno, () -> {
            assertEquals(0, poller.poll(SHORT_NS));
            final long shortest = shortestSleepNs();
            // A call with millisecond resolution would sleep for a millisecond or not at all.
            assertTrue(shortest >= SHORT_NS && shortest < 3 * SHORT_NS, "shortest=" + shortest);

            EventFds.eventfdWrite(networkFd, 1);
            assertEquals(1, poller.poll(LONG_NS));
            assertEquals(List.of("network"), seen);
            wakeWhileAsleep();
            assertEquals(List.of("network"), seen);
        });
    }

    /** Wakes the poller from another thread, and repeats until the wake-up has arrived during the sleep. */
    private void wakeWhileAsleep() {
        final long start = System.nanoTime();
        do {
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS).execute(poller::wake);
            assertTrue(System.nanoTime() - start < LONG_NS);
        } while (poller.poll(LONG_NS) == 0);
    }

    @Test
    void shouldSkipOneSleepWhenWokenWhileAwake() {
        poller.wake();
        assertEquals(0, poller.poll(0));
        final long start = System.nanoTime();
        assertEquals(0, poller.poll(LONG_NS));
        assertTrue(System.nanoTime() - start < LONG_NS);
        final long second = System.nanoTime();
        assertEquals(0, poller.poll(SHORT_NS));
        assertTrue(System.nanoTime() - second >= SHORT_NS);
        wakeWhileAsleep();
        assertEquals(0, poller.poll(0));
    }

    @Test
    void shouldBackOffWhenEpollWaitFails() throws InterruptedException {
        withFailingSyscall(SYS_EPOLL_WAIT, LinuxAbi.ENOMEM, () -> {
            final long start = System.nanoTime();
            assertEquals(0, poller.poll(0));
            assertTrue(System.nanoTime() - start >= 1_000_000);
        });
    }

    /** Returns a new eventfd, which is registered with itself as the owner's part of the value. */
    private int register(final int owner) {
        final int fd = Errno.check("eventfd", EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK));
        final long data = (long) owner << Poller.OWNER_SHIFT | fd;
        Errno.check(
                "epoll_ctl", Epoll.epollCtl(poller.descriptor(), LinuxAbi.EPOLL_CTL_ADD, fd, LinuxAbi.EPOLLIN, data));
        return fd;
    }

    /** Clients whose queues hold a number of requests. */
    static final class TestClients implements Poller.Clients {
        private final Poller.Source sockets;
        private int requests;

        TestClients(final Poller.Source sockets) {
            this.sockets = sockets;
        }

        @Override
        public void onReady(final long data, final int events, final long nowNs) {
            sockets.onReady(data, events, nowNs);
        }

        @Override
        public int pollRequests() {
            final int served = requests;
            requests = 0;
            return served;
        }

        @Override
        public boolean requestWakeUps() {
            return requests == 0;
        }
    }

    private void take(final int fd, final String what) {
        EventFds.eventfdRead(fd, counter);
        seen.add(what);
    }

    /** Returns the result of a poll, which must end before {@link #LONG_NS}. */
    private static <T> T promptly(final ThrowingSupplier<T> poll) {
        return assertTimeout(Duration.ofNanos(LONG_NS / 2), poll);
    }

    private long shortestSleepNs() {
        long shortest = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            final long start = System.nanoTime();
            poller.poll(SHORT_NS);
            shortest = Math.min(shortest, System.nanoTime() - start);
        }
        return shortest;
    }

    /** Runs a check on a thread where seccomp makes the given system call fail. */
    private static void withFailingSyscall(final int number, final int errno, final Runnable check)
            throws InterruptedException {
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final Thread thread = new Thread(() -> {
            forbid(number, errno);
            check.run();
        });
        thread.setUncaughtExceptionHandler((t, e) -> failure.set(e));
        thread.start();
        thread.join();
        assertNull(failure.get(), () -> failure.get().toString());
    }

    private static void forbid(final int number, final int errno) {
        try (Arena arena = Arena.ofConfined()) {
            // Four struct sock_filter instructions: load the syscall number, compare it, return the error, allow.
            final long[] instructions = {
                0x20, 0x15 | 1L << 24 | (long) number << 32, 0x06 | (0x50000L | errno) << 32, 0x06 | 0x7fff0000L << 32
            };
            final MemorySegment program = arena.allocate(16, 8);
            program.set(ValueLayout.JAVA_SHORT, 0, (short) instructions.length);
            program.set(ValueLayout.ADDRESS, 8, arena.allocateFrom(ValueLayout.JAVA_LONG, instructions));
            Errno.check("prctl", ProcessSyscalls.prctl(LinuxAbi.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
            Errno.check(
                    "prctl",
                    ProcessSyscalls.prctl(
                            LinuxAbi.PR_SET_SECCOMP, LinuxAbi.SECCOMP_MODE_FILTER, program.address(), 0, 0));
        }
    }
}
