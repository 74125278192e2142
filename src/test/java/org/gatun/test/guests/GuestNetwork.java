package org.gatun.test.guests;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.TestPrerequisite;

/**
 * A bridge that connects three guests (10.77.0.11 to 10.77.0.13) and one test host (10.77.0.1). Closing it stops the
 * guests. Not thread-safe.
 */
final class GuestNetwork implements AutoCloseable {
    /** The directory of the kernel and the disk images that all tests share. */
    static final Path DISKS = CheckoutPaths.root().resolve("target/guests");

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);
    private static final String QEMU = "qemu-system-x86_64 -accel tcg -cpu Haswell -m 1024 -nodefaults -no-reboot"
            + " -display none -serial mon:stdio -kernel vmlinuz -initrd initrd"
            + " -netdev tap,id=cable,ifname=tap%1$d,script=no,downscript=no"
            + " -device virtio-net-pci,netdev=cable,romfile=,mac=02:00:00:00:00:0%1$d";
    private static final String KERNEL_OPTIONS =
            "console=ttyS0 quiet panic=-1 mitigations=off no_timer_check cryptomgr.notests transparent_hugepage=never";

    private static boolean disksBuilt;

    private final Path logs;
    private final BridgedNetwork network;
    private final List<QemuGuest> guests = new ArrayList<>();

    /**
     * Creates the network. The first call in a checkout downloads Debian packages to build the guests' disks.
     *
     * @param name the name of the directory for the logs
     */
    GuestNetwork(final String name) {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.NAMESPACES,
                TestPrerequisite.TAP,
                TestPrerequisite.QEMU,
                TestPrerequisite.GATUN_IMAGE);
        buildDisks();
        logs = CheckoutPaths.work("guests/" + name);
        network = new BridgedNetwork(1);
        for (final String tap : List.of("tap1", "tap2", "tap3")) {
            CommandRunner.run(
                            network.onBridge(List.of("ip", "-batch", "-")),
                            "tuntap add %s mode tap\nlink set %<s master br0 up\n".formatted(tap))
                    .orThrow();
        }
    }

    private static synchronized void buildDisks() {
        if (!disksBuilt) {
            final Path script = CheckoutPaths.root().resolve("src/test/resources/org/gatun/test/guests/build-disks.sh");
            final Path image = CheckoutPaths.gatund().getParent().getParent();
            CommandRunner.run(List.of(script.toString(), DISKS.toString(), image.toString()), "", BUILD_TIMEOUT)
                    .orThrow();
            disksBuilt = true;
        }
    }

    Host host() {
        return network.host(1);
    }

    Path logs() {
        return logs;
    }

    /**
     * Starts node 1, 2 or 3, and does not wait for it to boot.
     *
     * @param name       the name of the console log
     * @param parameters the variables for {@code files/init.sh}
     * @param drives     the raw images for vda, vdb and so on, resolved against {@link #DISKS}, with QEMU's options
     */
    QemuGuest boot(final int node, final String name, final String parameters, final List<String> drives)
            throws IOException {
        final List<String> command =
                new ArrayList<>(List.of(QEMU.formatted(node).split(" ")));
        command.addAll(List.of("-append", KERNEL_OPTIONS + " node=" + node + " " + parameters));
        drives.forEach(drive -> command.addAll(List.of("-drive", "format=raw,if=virtio,cache=unsafe,file=" + drive)));
        guests.add(new QemuGuest(
                node,
                new ProcessBuilder(network.onBridge(command)).directory(DISKS.toFile()),
                logs.resolve(name + ".log")));
        return guests.getLast();
    }

    @Override
    public void close() {
        guests.forEach(QemuGuest::close);
        network.close();
    }
}
