package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class HostSyscallsTest {
    /** An invalid reboot command, which is harmless even in a privileged process. */
    private static final int INVALID_COMMAND = 1;

    @Test
    void shouldReadTheLoad() throws IOException {
        final double load = HostSyscalls.loadAverage15();
        final double shown = Double.parseDouble(
                java.nio.file.Files.readString(Path.of("/proc/loadavg")).split(" ")[2]);
        assertTrue(Math.abs(load - shown) < 0.1, load + " " + shown);
    }

    @Test
    void shouldRejectUnknownRebootCommand() {
        assertEquals(
                ProcessSyscalls.geteuid() == 0 ? -LinuxAbi.EINVAL : -LinuxAbi.EPERM,
                HostSyscalls.reboot(INVALID_COMMAND));
    }
}
