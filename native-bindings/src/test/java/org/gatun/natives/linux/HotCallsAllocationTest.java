package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

/**
 * Checks what hot-path system calls allocate under the daemon's compiler, C1: the object that the FFM linker creates for
 * each call that captures errno, and nothing else. Only the escape analysis of C2 removes that object.
 */
class HotCallsAllocationTest {
    private static final int BYTES_PER_CALL = 32;
    private static final long WARM_UP_NS = 10_000_000_000L;
    private static final int ROUNDS = 5_000;

    /** One call or pair of calls that leaves the sockets in their original state. */
    private interface Round {
        boolean run();
    }

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void shouldAllocateOneObjectPerCallWhenSendingReceivingAndPolling() throws IOException, InterruptedException {
        final Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
                .redirectErrorStream(true)
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    /** Runs in a JVM with the daemon's options. */
    void main() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment pair = arena.allocate(8, 4);
            FixtureSyscalls.socketpair(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_DGRAM | LinuxAbi.SOCK_NONBLOCK, 0, pair);
            final int a = pair.get(ValueLayout.JAVA_INT, 0);
            final int b = pair.get(ValueLayout.JAVA_INT, 4);
            final int epoll = Epoll.epollCreate1(0);
            Epoll.epollCtl(epoll, LinuxAbi.EPOLL_CTL_ADD, a, LinuxAbi.EPOLLOUT, 1);
            final MemorySegment buffer = arena.allocate(64, 8);
            final MemorySegment events = Epoll.allocateEvents(arena, 4);
            final MemorySegment vector = arena.allocate(LinuxAbi.SIZEOF_MMSGHDR, 8);
            final MemorySegment iovec = arena.allocate(LinuxAbi.SIZEOF_IOVEC, 8);
            MsghdrLayout.setIovec(iovec, 0, buffer.address(), 64);
            MsghdrLayout.setIovecs(vector, 0, iovec.address(), 1);
            final MemorySegment time = arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8);

            assertAllocation(
                    2,
                    "send, recv",
                    () -> Sockets.send(a, buffer, 8, 16, 0) == 16 && Sockets.recv(b, buffer, 0, 64, 0) == 16);
            assertAllocation(
                    2,
                    "sendmsg, recvmsg",
                    () -> Sockets.sendmsg(a, vector, 0) == 64 && Sockets.recvmsg(b, vector, 0) == 64);
            assertAllocation(
                    2,
                    "sendmmsg, recvmmsg",
                    () -> Sockets.sendmmsg(a, vector, 0, 1, 0) == 1 && Sockets.recvmmsg(b, vector, 1, 0) == 1);
            assertAllocation(
                    2,
                    "write, read",
                    () -> FileSyscalls.write(a, buffer, 0, 8) == 8 && FileSyscalls.read(b, buffer, 0, 64) == 8);
            assertAllocation(1, "epoll_wait", () -> Epoll.epollWait(epoll, events, -1) == 1);
            assertAllocation(1, "epoll_pwait2", () -> Epoll.epollPwait2(epoll, events, time) == 1);
            FileSyscalls.close(a);
            FileSyscalls.close(b);
            FileSyscalls.close(epoll);
        }
    }

    /** Asserts what a round of this many calls allocates after warm-up. */
    private void assertAllocation(final int calls, final String what, final Round round) {
        final long expected = (long) ROUNDS * calls * BYTES_PER_CALL;
        final long deadlineNs = System.nanoTime() + WARM_UP_NS;
        long allocated;
        do {
            final long before = threads.getCurrentThreadAllocatedBytes();
            final boolean ok = run(round, ROUNDS);
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(ok, what);
        } while (allocated > expected && System.nanoTime() - deadlineNs < 0);
        assertEquals(expected, allocated, what);
    }

    private static boolean run(final Round round, final int rounds) {
        boolean ok = true;
        for (int i = 0; i < rounds; i++) {
            ok &= round.run();
        }
        return ok;
    }
}
