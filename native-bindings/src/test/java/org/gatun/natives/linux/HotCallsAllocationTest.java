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
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;

/**
 * Checks what system calls allocate under C1, which the daemon uses on small hosts. The calls of the message path allocate nothing.
 * The others allocate the object that the FFM linker creates for each call that captures errno, and nothing else.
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
    void shouldAllocateOnlyInCallsThatCaptureErrno() throws IOException, InterruptedException {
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
            final SegmentView events = Epoll.allocateEvents(arena, 4);
            final SegmentView vector = new SegmentView(arena.allocate(LinuxAbi.SIZEOF_MMSGHDR, 8));
            final SegmentView iovec = new SegmentView(arena.allocate(LinuxAbi.SIZEOF_IOVEC, 8));
            MsghdrLayout.setIovec(iovec, 0, buffer.address(), 64);
            MsghdrLayout.setIovecs(vector, 0, iovec.segment().address(), 1);
            final SegmentView time = new SegmentView(arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8));
            final int eventFd = EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK);
            final int flags = LinuxAbi.MSG_DONTWAIT;

            assertNoAllocation(
                    "send, recv",
                    () -> Sockets.send(a, buffer, 8, 16, flags) == 16 && Sockets.recv(b, buffer, 0, 64, flags) == 16);
            assertNoAllocation(
                    "sendmmsg, recvmmsg",
                    () -> Sockets.sendmmsg(a, vector, 0, 1, flags) == 1 && Sockets.recvmmsg(b, vector, 1) == 1);
            assertNoAllocation("recvmmsg without input", () -> Sockets.recvmmsg(b, vector, 1) == 0);
            assertNoAllocation("epoll_wait", () -> Epoll.epollWait(epoll, events, 4, -1) == 1);
            assertNoAllocation("epoll_pwait2", () -> Epoll.epollPwait2(epoll, events, 4, time) == 1);
            assertNoAllocation(
                    "eventfd_write, eventfd_read",
                    () -> EventFds.eventfdWrite(eventFd, 1) == 0 && EventFds.eventfdRead(eventFd, buffer) == 0);
            assertNoAllocation("futex wake", () -> Futex.wake(buffer.address(), 1) == 0);

            assertAllocation(
                    2,
                    "send, recv without MSG_DONTWAIT",
                    () -> Sockets.send(a, buffer, 8, 16, 0) == 16 && Sockets.recv(b, buffer, 0, 64, 0) == 16);
            assertAllocation(
                    2,
                    "sendmsg, recvmsg",
                    () -> Sockets.sendmsg(a, vector.segment(), 0) == 64
                            && Sockets.recvmsg(b, vector.segment(), 0) == 64);
            assertAllocation(
                    2,
                    "write, read",
                    () -> FileSyscalls.write(a, buffer, 0, 8) == 8 && FileSyscalls.read(b, buffer, 0, 64) == 8);
            FileSyscalls.close(eventFd);
            FileSyscalls.close(a);
            FileSyscalls.close(b);
            FileSyscalls.close(epoll);
        }
    }

    private void assertNoAllocation(final String what, final Round round) {
        assertAllocation(0, what, round);
    }

    /** Asserts what a round allocates after warm-up, if this many of its calls capture errno. */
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
