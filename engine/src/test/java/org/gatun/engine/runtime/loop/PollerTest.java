package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PollerTest {
    private static final int OWNER = 1;
    private static final int SYS_EPOLL_WAIT = LinuxAbi.SYS_EPOLL_WAIT;
    private static final int SYS_EPOLL_PWAIT2 = LinuxAbi.SYS_EPOLL_PWAIT2;
    private static final long SHORT_NS = 300_000;
    private static final long LONG_NS = 60_000_000_000L;

    /** These are the errors from kernels before 5.11 and from container runtimes that block unknown system calls. */
    @ParameterizedTest
    @ValueSource(ints = {LinuxAbi.ENOSYS, LinuxAbi.EPERM})
    void shouldKeepMicrosecondTimeoutsWithoutEpollPwait2(final int errno) throws InterruptedException {
        withFailingSyscall(SYS_EPOLL_PWAIT2, errno, () -> {
            try (Poller poller = new Poller();
                    Arena arena = Arena.ofConfined()) {
                final MemorySegment counter = arena.allocate(Long.BYTES, Long.BYTES);
                final int fd = Errno.check("eventfd", EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK));
                final long[] seen = new long[1];
                poller.owner(OWNER, (data, bits, nowNs) -> {
                    EventFds.eventfdRead(fd, counter);
                    seen[0]++;
                });
                Epoll.epollCtl(
                        poller.descriptor(),
                        LinuxAbi.EPOLL_CTL_ADD,
                        fd,
                        LinuxAbi.EPOLLIN,
                        (long) OWNER << Poller.OWNER_SHIFT);

                assertEquals(0, poller.poll(SHORT_NS));
                final long shortest = shortestSleepNs(poller);
                // A call with millisecond resolution would sleep for a millisecond or not at all.
                assertTrue(shortest >= SHORT_NS && shortest < 3 * SHORT_NS, "shortest=" + shortest);

                EventFds.eventfdWrite(fd, 1);
                assertEquals(1, poller.poll(LONG_NS));
                assertEquals(1, seen[0]);
                wakeWhileAsleep(poller);
                assertEquals(1, seen[0]);
                FileSyscalls.close(fd);
            }
        });
    }

    /** Wakes the poller from another thread, and repeats until the wake-up has arrived during the sleep. */
    private static void wakeWhileAsleep(final Poller poller) {
        final long start = System.nanoTime();
        do {
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS).execute(poller::wake);
            assertTrue(System.nanoTime() - start < LONG_NS);
        } while (poller.poll(LONG_NS) == 0);
    }

    @Test
    void shouldSkipOneSleepWhenWokenWhileAwake() {
        try (Poller poller = new Poller()) {
            poller.wake();
            assertEquals(0, poller.poll(0));
            final long start = System.nanoTime();
            assertEquals(0, poller.poll(LONG_NS));
            assertTrue(System.nanoTime() - start < LONG_NS);
            final long second = System.nanoTime();
            assertEquals(0, poller.poll(SHORT_NS));
            assertTrue(System.nanoTime() - second >= SHORT_NS);
            wakeWhileAsleep(poller);
            assertEquals(0, poller.poll(0));
        }
    }

    @Test
    void shouldBackOffWhenEpollWaitFails() throws InterruptedException {
        withFailingSyscall(SYS_EPOLL_WAIT, LinuxAbi.ENOMEM, () -> {
            try (Poller poller = new Poller()) {
                final long start = System.nanoTime();
                assertEquals(0, poller.poll(0));
                assertTrue(System.nanoTime() - start >= 1_000_000);
            }
        });
    }

    private static long shortestSleepNs(final Poller poller) {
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
