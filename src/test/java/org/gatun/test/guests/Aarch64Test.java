package org.gatun.test.guests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderProcess;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Installs the cross-built arm64 package in an emulated Debian 13 guest with 16 KiB pages. The guest is node 2 of an
 * encrypted ring, and node 1 is C corosync on this machine. Emulation does not reproduce Arm's weak memory ordering.
 */
@Tag("full")
@Tag("busy")
@Tag("packages")
class Aarch64Test {
    private static final Duration TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(10));
    /** Long enough for an emulated JVM on a busy machine. */
    private static final int TOKEN_MS = 30_000;

    private static final Path DEBIAN = CheckoutPaths.root().resolve("target/arm64");
    private static final String QEMU = "qemu-system-aarch64 -accel tcg -M virt -cpu neoverse-n1 -m 2048 -nodefaults"
            + " -no-reboot -display none -serial mon:stdio -initrd initrd"
            + " -netdev tap,id=cable,ifname=guest,script=no,downscript=no -device virtio-net-device,netdev=cable,mac=";
    private static final String KERNEL_OPTIONS = "console=ttyAMA0 quiet panic=-1 mitigations=off cryptomgr.notests";

    private final Path work = CheckoutPaths.work("guests/aarch64");

    @Test
    void shouldServeClientsInAnEncryptedRingWithC() throws IOException {
        TestPrerequisite.require(
                TestPrerequisite.TAP,
                TestPrerequisite.QEMU_AARCH64,
                TestPrerequisite.ASCIIDOCTOR,
                TestPrerequisite.GATUN_IMAGE);
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTransport(ClusterTransport.KNET_IPV4)
                .withTokenMs(TOKEN_MS)
                .withTotemLines(ClusterSettings.crypto("nss", "aes256", "sha256"));
        try (Cluster cluster = Cluster.bridged(new EngineMix("CC"), settings)) {
            cluster.engine(1).start();
            build(cluster.engine(1).configuration());
            try (QemuGuest guest = boot(cluster)) {
                assertEquals("aarch64\n16384", guest.run("uname -m && getconf PAGESIZE"));
                guest.run("dpkg -i /gatun_*_arm64.deb");

                startEngine(guest);
                assertTotalOrder(cluster, guest, "builtin");
                assertToolsMatchC(guest);
                assertEquals("libcrypto.so", mappedLibraries(guest, "crypto|knet"));
                stopEngine(cluster, guest, "QUIT");

                guest.run("printf 'gatun {\\nknet_implementation: libknet\\n}\\n' >>/etc/corosync/corosync.conf");
                startEngine(guest);
                assertTotalOrder(cluster, guest, "libknet");
                assertEquals("libknet.so", mappedLibraries(guest, "knet"));
                stopEngine(cluster, guest, "TERM");
            }
        }
    }

    private void build(final Path configuration) {
        final Path script =
                CheckoutPaths.root().resolve("src/test/resources/org/gatun/test/guests/aarch64/build-initrd.sh");
        CommandRunner.run(
                        List.of(
                                script.toString(),
                                CheckoutPaths.root().toString(),
                                System.getProperty("java.home"),
                                DEBIAN.toString(),
                                work.toString(),
                                configuration.toString()),
                        "",
                        TIMEOUT)
                .orThrow();
    }

    /** Boots the guest with the addresses of host 2, which it replaces on the bridge. */
    private QemuGuest boot(final Cluster cluster) throws IOException {
        final Host host = cluster.engine(2).host();
        host.setInterfaceUp(false);
        CommandRunner.run(
                        cluster.bridge().onBridge(List.of("ip", "-batch", "-")),
                        "tuntap add guest mode tap\nlink set guest master br0 up\n")
                .orThrow();
        final List<String> command = new ArrayList<>(List.of((QEMU + host.hardwareAddress()).split(" ")));
        command.addAll(List.of("-kernel", DEBIAN + "/vmlinuz", "-append", KERNEL_OPTIONS + " address=" + host.ipv4()));
        return new QemuGuest(
                2,
                new ProcessBuilder(cluster.bridge().onBridge(command)).directory(work.toFile()),
                work.resolve("console.log"));
    }

    private static void startEngine(final QemuGuest guest) {
        final long startNs = System.nanoTime();
        guest.run("gatund -f &>/dev/console & engine=$!");
        guest.await("] Members[2]: 1 2", startNs);
    }

    private static void stopEngine(final Cluster cluster, final QemuGuest guest, final String signal) {
        guest.run("kill -" + signal + " $engine && wait $engine");
        cluster.awaitRing(List.of(1), TIMEOUT);
        assertEquals(
                List.of(),
                cluster.engine(1).log().stream()
                        .filter(line -> line.contains("A processor failed"))
                        .toList());
    }

    private static String mappedLibraries(final QemuGuest guest, final String names) {
        return guest.run("grep -oE 'lib(" + names + ")[.]so' /proc/$engine/maps | sort -u");
    }

    /** A libcpg client on each node sends concurrently. Both must receive the same sequence of intact messages. */
    private static void assertTotalOrder(final Cluster cluster, final QemuGuest guest, final String group) {
        final long startNs = System.nanoTime();
        final String send = "send 1 500:16:2000 5:100000:300000";
        try (CpgRecorderProcess recorder = cluster.record(1, group)) {
            recorder.await("conf ", TIMEOUT);
            guest.run("exec 7> >(/cpgrecorder " + group + " &>/dev/console)");
            guest.await("members=1,2 left=", startNs);
            recorder.command("mark load");
            guest.await("bad=", startNs);
            guest.run("echo " + send + " >&7");
            recorder.command(send);
            recorder.await("sent 505", TIMEOUT);
            guest.await("sent 505", startNs);
            recorder.command("mark done");
            final String section = recorder.await("end load ", TIMEOUT);
            assertTrue(section.contains(" n=1010 ") && section.contains(" bad=0 "), section);
            assertEquals(section, guest.await("end load ", startNs).text());
            guest.run("echo leave >&7");
            guest.await("members=1 left=2", startNs);
        }
    }

    /** Compares the arm64 C tools with Gatun's tools, both in the guest. */
    private static void assertToolsMatchC(final QemuGuest guest) {
        guest.run("corosync-cmapctl -s test.key i64 5000000000");
        assertToolMatchesC(guest, "cmapctl -g test.key", "test.key (i64) = 5000000000");
        assertToolMatchesC(guest, "quorumtool -l -i", "10.77.0.2 (local)");
        assertToolMatchesC(guest, "cfgtool -s", "\tconnected");
    }

    private static void assertToolMatchesC(final QemuGuest guest, final String command, final String expected) {
        final String output = guest.run("corosync-" + command);
        assertTrue(output.contains(expected), output);
        assertEquals(output, guest.run("gatun " + command));
    }
}
