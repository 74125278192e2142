package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.natives.abi.LinuxAbi;

/**
 * Reports the service's state to systemd, like {@code sd_notify(3)}. Thread-safe.
 *
 * @param socketName the value of {@code NOTIFY_SOCKET}, or empty
 * @param watchdogNs how long systemd waits for {@link #keepAlive} before it kills the service, or 0 without a watchdog
 */
public record SystemdNotify(String socketName, long watchdogNs) {
    /** Maximum length in bytes of a socket name that {@code sd_notify} accepts. */
    private static final int NAME_MAX = LinuxAbi.SIZEOF_SUN_PATH - 1;

    /**
     * Creates a notifier from {@code NOTIFY_SOCKET} and the variables that {@code sd_watchdog_enabled(3)} reads.
     * Without {@code NOTIFY_SOCKET}, it sends nothing.
     */
    public static SystemdNotify fromEnvironment() {
        return new SystemdNotify(
                System.getenv().getOrDefault("NOTIFY_SOCKET", ""),
                watchdogNs(System.getenv("WATCHDOG_USEC"), System.getenv("WATCHDOG_PID"), ProcessSyscalls.getpid()));
    }

    /**
     * Parses the watchdog timeout. Returns 0 if it is unset or invalid, or if {@code WATCHDOG_PID} names another
     * process, from which the variables were inherited.
     */
    static long watchdogNs(final String microseconds, final String watchdogPid, final int pid) {
        final boolean isForThisProcess = watchdogPid == null || watchdogPid.equals(Integer.toString(pid));
        return isForThisProcess && microseconds != null && microseconds.matches("[0-9]{1,15}")
                ? Long.parseLong(microseconds) * 1000
                : 0;
    }

    /**
     * Returns the value of {@code NOTIFY_SOCKET} if it is not a valid socket name, in which case nothing is sent.
     * Otherwise returns {@code null}.
     */
    public String invalidSocketName() {
        return socketName.isEmpty() || isUsable() ? null : socketName;
    }

    private boolean isUsable() {
        return (socketName.startsWith("/") || socketName.startsWith("@"))
                && socketName.getBytes(StandardCharsets.UTF_8).length <= NAME_MAX;
    }

    /**
     * Reports that the service has started. Does not block.
     *
     * @return 0, also if there is no socket to notify, or -errno (EAGAIN while systemd's receive queue is full)
     */
    public int ready() {
        return send("READY=1");
    }

    /** Sends a watchdog keep-alive. */
    public void keepAlive() {
        send("WATCHDOG=1");
    }

    /** Reports that the service is shutting down. */
    public void stopping() {
        send("STOPPING=1");
    }

    private int send(final String state) {
        if (!isUsable()) {
            return 0;
        }
        final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_DGRAM | LinuxAbi.SOCK_CLOEXEC, 0);
        if (fd < 0) {
            return fd;
        }
        try (Arena scratch = Arena.ofConfined()) {
            final byte[] bytes = state.getBytes(StandardCharsets.US_ASCII);
            final MemorySegment message = scratch.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
            final MemorySegment address = scratch.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            int length = SocketAddresses.setUnixPath(address, 0, socketName);
            if (socketName.charAt(0) == '@') {
                // An abstract name starts with a NUL byte and has no terminating NUL.
                address.set(ValueLayout.JAVA_BYTE, LinuxAbi.SOCKADDR_UN_SUN_PATH, (byte) 0);
                length--;
            }
            return (int)
                    Math.min(0, Sockets.sendto(fd, message, 0, bytes.length, LinuxAbi.MSG_DONTWAIT, address, length));
        } finally {
            FileSyscalls.close(fd);
        }
    }
}
