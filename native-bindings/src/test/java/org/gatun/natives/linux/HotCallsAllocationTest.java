package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Checks that hot-path system calls do not allocate once C2 has compiled them. */
class HotCallsAllocationTest {
    private static final int WARM_UP = 20_000;
    private static final long COMPILE_TIMEOUT_NS = 30_000_000_000L;
    private static final int ROUNDS = 5_000;

    /** One call or pair of calls that leaves the sockets in their original state. */
    private interface Round {
        boolean run();
    }

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void shouldAllocateNothingWhenSendingReceivingAndPolling() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment pair = arena.allocate(8, 4);
            FixtureSyscalls.socketpair(Sockets.AF_UNIX, Sockets.SOCK_DGRAM | Sockets.SOCK_NONBLOCK, 0, pair);
            final int a = pair.get(ValueLayout.JAVA_INT, 0);
            final int b = pair.get(ValueLayout.JAVA_INT, 4);
            final int epoll = Epoll.epollCreate1(0);
            Epoll.epollCtl(epoll, Epoll.EPOLL_CTL_ADD, a, Epoll.EPOLLOUT, 1);
            final MemorySegment buffer = arena.allocate(64, 8);
            final MemorySegment events = Epoll.allocateEvents(arena, 4);
            final MemorySegment vector = arena.allocate(MsghdrLayout.MMSGHDR_SIZE, 8);
            final MemorySegment iovec = arena.allocate(MsghdrLayout.IOVEC_SIZE, 8);
            MsghdrLayout.setIovec(iovec, 0, buffer.address(), 64);
            MsghdrLayout.setIovecs(vector, 0, iovec.address(), 1);
            final MemorySegment time = arena.allocate(Clock.TIMESPEC_SIZE, 8);

            assertAllocationFree(
                    "send, recv",
                    () -> Sockets.send(a, buffer, 8, 16, 0) == 16 && Sockets.recv(b, buffer, 0, 64, 0) == 16);
            assertAllocationFree(
                    "sendmsg, recvmsg",
                    () -> Sockets.sendmsg(a, vector, 0) == 64 && Sockets.recvmsg(b, vector, 0) == 64);
            assertAllocationFree(
                    "sendmmsg, recvmmsg",
                    () -> Sockets.sendmmsg(a, vector, 0, 1, 0) == 1 && Sockets.recvmmsg(b, vector, 1, 0) == 1);
            assertAllocationFree(
                    "write, read",
                    () -> FileSyscalls.write(a, buffer, 0, 8) == 8 && FileSyscalls.read(b, buffer, 0, 64) == 8);
            assertAllocationFree("epoll_wait", () -> Epoll.epollWait(epoll, events, -1) == 1);
            assertAllocationFree("epoll_pwait2", () -> Epoll.epollPwait2(epoll, events, time) == 1);
            FileSyscalls.close(a);
            FileSyscalls.close(b);
            FileSyscalls.close(epoll);
        }
    }

    /**
     * Asserts that a round eventually stops allocating. The linker allocates a short-lived object per call that only
     * compiled code eliminates, and compilation can take long on a busy machine.
     */
    private void assertAllocationFree(final String what, final Round round) {
        assertTrue(run(round, WARM_UP), what);
        long allocated = -1;
        final long deadlineNs = System.nanoTime() + COMPILE_TIMEOUT_NS;
        while (allocated != 0 && System.nanoTime() - deadlineNs < 0) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            final boolean ok = run(round, ROUNDS);
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(ok, what);
        }
        assertEquals(0, allocated, what);
    }

    private static boolean run(final Round round, final int rounds) {
        boolean ok = true;
        for (int i = 0; i < rounds; i++) {
            ok &= round.run();
        }
        return ok;
    }
}
