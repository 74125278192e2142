package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.link.CFunction;

/** Bindings for host-wide operations: load average, reboot and power-off. Thread-safe. */
public final class HostSyscalls {
    private static final int AVERAGES = 3;
    private static final CFunction GETLOADAVG = Libc.function("getloadavg");
    private static final CFunction REBOOT = Libc.function("reboot");

    private HostSyscalls() {}

    /** Returns the 15-minute load average from {@code getloadavg(3)}, or a negative value if it is unavailable. */
    public static double loadAverage15() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment averages = arena.allocate(ValueLayout.JAVA_DOUBLE, AVERAGES);
            final int count = (int) GETLOADAVG.call(Libc.address(averages), AVERAGES);
            return count == AVERAGES ? averages.getAtIndex(ValueLayout.JAVA_DOUBLE, AVERAGES - 1L) : -1;
        }
    }

    /**
     * Calls {@code reboot(2)}, which does not return on success and does not sync disks first. Inside a PID namespace,
     * it terminates only that namespace.
     *
     * @return -EPERM if the process lacks CAP_SYS_BOOT, or -EINVAL for an unknown command
     */
    public static int reboot(final int command) {
        return Libc.result((int) REBOOT.call(command));
    }
}
