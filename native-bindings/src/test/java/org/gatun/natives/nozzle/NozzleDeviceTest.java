package org.gatun.natives.nozzle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.LinuxException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the libnozzle functions on a real tap device, which requires permission to create one. */
@Tag("interop")
class NozzleDeviceTest {
    private static final String NAME = "gatun-test0";

    @TempDir
    Path scripts;

    /**
     * Covers nozzle_open, nozzle_get_fd, nozzle_set_mac, nozzle_add_ip, nozzle_set_up,
     * nozzle_set_down and nozzle_close.
     */
    @Test
    void shouldCreateConfigureAndRemoveDevice() throws Exception {
        try (NozzleDevice device = open(NAME)) {
            assertEquals(NAME, device.name());
            assertTrue(device.fd() > 0);
            assertEquals(0, device.setMac("54:54:01:00:00:07"));
            assertEquals(0, device.addAddress("192.0.2.7", "24"));
            assertEquals(-LinuxAbi.EINVAL, device.addAddress("192.0.2", "24"));
            assertEquals(0, device.setUp());
            final NetworkInterface found = NetworkInterface.getByName(NAME);
            assertEquals(
                    "192.0.2.7",
                    found.getInterfaceAddresses().getLast().getAddress().getHostAddress());
            assertEquals(7, found.getHardwareAddress()[5]);
            assertEquals(0, device.setDown());
            assertFalse(NetworkInterface.getByName(NAME).isUp());
            assertEquals(
                    LinuxAbi.EBUSY,
                    assertThrows(LinuxException.class, () -> NozzleDevice.open(NAME, null))
                            .errno());
            assertThrows(IllegalArgumentException.class, () -> device.setMac("nonsense"));
        }
        assertEquals(null, NetworkInterface.getByName(NAME));
    }

    /** Covers nozzle_run_updown. */
    @Test
    void shouldRunScripts() throws Exception {
        script("up.d", "echo hello $0");
        script("down.d", "exit 3");
        try (NozzleDevice device = open(NAME)) {
            final NozzleDevice.ScriptResult up = device.runScript(NozzleDevice.UP);
            assertEquals(0, up.result());
            assertTrue(up.output().orElse("").startsWith("hello "), () -> "output=" + up.output());
            assertEquals(
                    NozzleDevice.SCRIPT_FAILED,
                    device.runScript(NozzleDevice.DOWN).result());
            assertEquals(
                    new NozzleDevice.ScriptResult(-LinuxAbi.ENOENT, Optional.empty()),
                    device.runScript(NozzleDevice.PRE_UP));
        }
    }

    @Test
    void shouldReturnEinvalAfterClose() {
        final NozzleDevice device = open("");
        device.close();
        device.close();
        assertEquals(-LinuxAbi.EINVAL, device.setUp());
    }

    private NozzleDevice open(final String name) {
        assumeTrue(Files.isWritable(Path.of("/dev/net/tun")), "no permission to create tap devices");
        return NozzleDevice.open(name, scripts.toString());
    }

    private void script(final String action, final String text) throws Exception {
        final Path script = Files.createDirectories(scripts.resolve(action)).resolve(NAME);
        Files.writeString(script, "#!/bin/sh\n" + text + "\n");
        assertTrue(script.toFile().setExecutable(true));
    }
}
