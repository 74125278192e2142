package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SystemdNotifyTest {
    /** Binds the name as systemd does, without a terminating NUL. */
    @Test
    void shouldNotifyAbstractSocket() {
        final String name = "@gatun-notify-" + ProcessSyscalls.getpid();
        final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_DGRAM | LinuxAbi.SOCK_NONBLOCK, 0);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int end = SocketAddresses.setUnixPath(address, 0, name) - 1;
            address.set(ValueLayout.JAVA_BYTE, 2, (byte) 0);
            assertEquals(0, Sockets.bind(fd, address, end));
            final SystemdNotify systemd = new SystemdNotify(name, 0);
            assertNull(systemd.invalidSocketName());
            assertEquals(0, systemd.ready());
            final MemorySegment buffer = arena.allocate(100);
            final int length = (int) Sockets.recv(fd, buffer, 0, 100, 0);
            assertEquals(
                    "READY=1",
                    new String(buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.US_ASCII));

            // Fill the receive queue with unread messages.
            int result = 0;
            while (result == 0) {
                result = systemd.ready();
            }
            assertEquals(-LinuxAbi.EAGAIN, result);
        } finally {
            FileSyscalls.close(fd);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "@", "vsock:2:1", "relative"})
    void shouldSendNothingWhenSocketNameIsInvalid(final String start) {
        final String name = start + "x".repeat(107);
        final SystemdNotify systemd = new SystemdNotify(name, 0);
        assertEquals(0, systemd.ready());
        assertEquals(name, systemd.invalidSocketName());
    }

    @Test
    void shouldSendNothingWhenSocketNameIsUnset() {
        final SystemdNotify systemd = new SystemdNotify("", 0);
        systemd.stopping();
        assertNull(systemd.invalidSocketName());
    }

    @Test
    void shouldUseWatchdogTimeoutOnlyForOwnProcess() {
        assertEquals(3_000_000_000L, SystemdNotify.watchdogNs("3000000", "17", 17));
        assertEquals(3_000_000_000L, SystemdNotify.watchdogNs("3000000", null, 17));
        assertEquals(0, SystemdNotify.watchdogNs("3000000", "16", 17));
        assertEquals(0, SystemdNotify.watchdogNs(null, null, 17));
        assertEquals(0, SystemdNotify.watchdogNs("soon", "17", 17));
    }
}
