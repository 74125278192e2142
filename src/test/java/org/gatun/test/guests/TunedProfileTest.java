package org.gatun.test.guests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.packaging.DebianPackageBuilder;
import org.gatun.test.packaging.DocStep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies and reverts the package's TuneD profile with Debian's tuned and the commands of TUNE.md. The governor is not
 * checked, because QEMU emulates no frequency scaling.
 */
@Tag("full")
@Tag("interop")
@Tag("guests")
class TunedProfileTest {
    private static final String CREATE_DISK = """
        cd "$0" && mkdir package && mv "$1" package/gatun.deb && mke2fs -q -t ext4 -d package package.img 512M
        """;
    /** Prints the limit on the exit latency of idle states, in microseconds, and the profile's sysctls. */
    private static final String PRINT_SETTINGS = "echo $(od -An -td4 -N4 /dev/cpu_dma_latency)"
            + " $(sysctl -n kernel.timer_migration net.core.busy_poll net.core.busy_read)";

    private static final String KERNEL_DEFAULTS = "2000000000 1 0 0";

    @Test
    void shouldApplyProfileOnlyOnRequestAndRevertIt(@TempDir final Path disks) throws IOException {
        TestPrerequisite.require(TestPrerequisite.DPKG, TestPrerequisite.ASCIIDOCTOR);
        final List<DocStep> steps =
                DocStep.of("TUNE.md").stream().filter(step -> step.has("guest")).toList();
        assertEquals(2, steps.size(), "one step applies the profile, and one reverts it");
        try (GuestNetwork network = new GuestNetwork("tuned")) {
            final String gatunPackage = DebianPackageBuilder.buildGatun(disks.resolve("build"));
            CommandRunner.run("sh", "-c", CREATE_DISK, disks.toString(), gatunPackage)
                    .orThrow();
            final QemuGuest guest = network.boot(
                    1,
                    "node1",
                    "stack=storage quorum=two-node",
                    List.of("root.img,snapshot=on", disks + "/package.img,readonly=on"));
            guest.run("mount -r /dev/vdb /media && dpkg -i /media/gatun.deb");
            // The other tests with systemd boot the same way, and must not be tuned.
            guest.assertFails("systemctl is-active tuned", "inactive");
            assertEquals(KERNEL_DEFAULTS, guest.run(PRINT_SETTINGS));

            final String automatic = guest.run("systemctl start tuned && tuned-adm active");
            assertFalse(automatic.contains("gatun"), automatic);

            steps.getFirst().text().lines().forEach(guest::run);
            assertEquals("10 0 50 50", guest.run(PRINT_SETTINGS));
            assertEquals(
                    "",
                    guest.run(
                            "sed -n '/loading profile: gatun/,$ { /ERROR\\|Unknown option/p }' /var/log/tuned/tuned.log"));

            steps.getLast().text().lines().forEach(guest::run);
            assertEquals(KERNEL_DEFAULTS, guest.run(PRINT_SETTINGS));
        }
    }
}
