package org.gatun.engine.transport.datagram;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UdpSocketsTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final int CLOSED_PORT = 1;

    /** Would take minutes if each call retried up to the flood limit. */
    @Test
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldReturnQuicklyWhenSocketIsUnreadable() {
        for (int i = 0; i < 10_000; i++) {
            assertEquals(0, UdpSockets.discard(-1));
            assertFalse(UdpSockets.drainErrors(-1));
        }
    }

    @Test
    void shouldDiscardPendingDatagramsAfterSocketError() {
        final int fd = UdpSockets.open(/* ipv6= */ false, 1 << 16);
        try (Arena arena = Arena.ofConfined()) {
            UdpSockets.tuneForUnicast(fd, /* ipv6= */ false, 0);
            final MemorySegment own = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            UdpSockets.bind(fd, LOOPBACK, 0, 0);
            Errno.check(
                    "getsockname",
                    Sockets.getsockname(
                            fd, own, arena.allocateFrom(ValueLayout.JAVA_INT, SocketAddresses.SOCKADDR_MAX)));
            final MemorySegment closed = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            SocketAddresses.setInet(closed, 0, LOOPBACK, CLOSED_PORT, 0);

            send(fd, own);
            send(fd, own);
            send(fd, closed);

            assertEquals(2, UdpSockets.discard(fd));
        } finally {
            FileSyscalls.close(fd);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void shouldDrainAnIcmpError(final String address) {
        final InetAddress loopback = InetAddress.ofLiteral(address);
        final boolean ipv6 = loopback instanceof Inet6Address;
        final int fd = UdpSockets.open(ipv6, 1 << 16);
        try (Arena arena = Arena.ofConfined()) {
            UdpSockets.tuneForUnicast(fd, ipv6, 0);
            final MemorySegment closed = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = SocketAddresses.setInet(closed, 0, loopback, CLOSED_PORT, 0);
            final MemorySegment text = arena.allocateFrom("anybody there?");
            Errno.check("sendto", (int)
                    Sockets.sendto(fd, text, 0, text.byteSize(), LinuxAbi.MSG_DONTWAIT, closed, length));

            assertTrue(UdpSockets.drainErrors(fd));
            assertFalse(UdpSockets.drainErrors(fd));
        } finally {
            FileSyscalls.close(fd);
        }
    }

    private static void send(final int fd, final MemorySegment address) {
        Errno.check("sendto", (int)
                Sockets.sendto(fd, address, 0, 1, LinuxAbi.MSG_DONTWAIT, address, LinuxAbi.SIZEOF_SOCKADDR_IN));
    }
}
