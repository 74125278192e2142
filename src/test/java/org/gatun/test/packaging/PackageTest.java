package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Network;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the Debian package leaves corosync alone, and is complete without it. No configuration may be lost, and a
 * purge must remove only what the package created. {@link PackageOrderTest} covers all orders of operations.
 */
@Tag("interop")
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("packages")
class PackageTest {
    private static final String UNIT = "corosync.service";
    private static final String CONFIGURATION = "/etc/corosync/corosync.conf";
    private static final String ENABLED = "/etc/systemd/system/multi-user.target.wants/" + UNIT;
    /** Files that belong to no package. */
    private static final List<String> UNPACKAGED = List.of(
            "/etc/corosync/authkey",
            "/etc/corosync/uidgid.d/operators",
            "/var/lib/corosync/ringid_1",
            "/var/lib/corosync/ev_tracking");
    /**
     * Configuration files that corosync's packages also ship. The tests edit this group and leave the next one
     * unchanged.
     */
    private static final List<String> CHANGED = List.of(CONFIGURATION, "/etc/default/corosync-notifyd");

    private static final List<String> UNCHANGED = List.of("/etc/default/corosync");

    /** Files of corosync's packages that this package omits or renames. See {@code docs/DEVIATIONS.md}. */
    private static final Pattern MISSING = Pattern.compile(
            "/etc/(init\\.d|default|logrotate\\.d|dbus-1)/.*|/usr/share/(augeas|corosync|doc|lintian)/.*");
    /**
     * Script that lists the names in the MIB with snmptranslate, using minimal stubs of the modules that the MIB
     * imports.
     */
    private static final String TRANSLATE = """
        mkdir -p "$1/mibs" && cd "$1/mibs" &&
          echo 'SNMPv2-CONF DEFINITIONS ::= BEGIN END' >SNMPv2-CONF.txt &&
          echo 'SNMPv2-SMI DEFINITIONS ::= BEGIN
            enterprises OBJECT IDENTIFIER ::= { iso 3 6 1 4 1 } END' >SNMPv2-SMI.txt &&
          cp "$0/usr/share/snmp/mibs/COROSYNC-MIB.txt" . && snmptranslate -M . -m COROSYNC-MIB -Tz 2>&1 |
          grep -v '^Created directory'
        """;

    private static String gatun;
    private static List<String> corosync;

    static void require() {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.DPKG,
                TestPrerequisite.ASCIIDOCTOR,
                TestPrerequisite.OVERLAY,
                TestPrerequisite.UNSHARE,
                TestPrerequisite.C_COROSYNC,
                TestPrerequisite.GATUN_IMAGE);
    }

    @BeforeAll
    static void build() {
        require();
        final Path directory = CheckoutPaths.work("package");
        gatun = DebianPackageBuilder.shared();
        corosync = DebianPackageBuilder.repackInstalled(directory, "corosync", "corosync-notifyd");
    }

    /**
     * Runs dpkg, which fails if it has to prompt. Dependencies on corosync are ignored.
     */
    private static void dpkg(final OverlayRootFilesystem root, final String action, final List<String> packages) {
        final List<String> command = new ArrayList<>(List.of("dpkg", "--force-depends", action));
        command.addAll(packages);
        root.run(command.toArray(String[]::new)).orThrow();
    }

    private static void editConffiles(final OverlayRootFilesystem root) throws IOException {
        for (final String name : CHANGED) {
            Files.writeString(root.file(name), "# changed\n", StandardOpenOption.APPEND);
        }
    }

    private static Map<String, String> read(final OverlayRootFilesystem root, final List<String> names)
            throws IOException {
        final Map<String, String> contents = new TreeMap<>();
        for (final String name : names) {
            contents.put(name, Files.readString(root.file(name)));
        }
        return contents;
    }

    @Test
    void shouldInstallBesideCorosyncAndSurviveItsPurge() throws IOException {
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-with-corosync")) {
            editConffiles(root);
            for (final String name : UNPACKAGED) {
                Files.createDirectories(root.file(name).getParent());
                Files.writeString(root.file(name), "# kept\n");
            }
            final List<String> names = Stream.of(CHANGED, UNCHANGED, UNPACKAGED)
                    .flatMap(List::stream)
                    .toList();
            final Map<String, String> before = read(root, names);
            final String dependencies = root.run("apt-get", "check").output();
            final String describe =
                    "dpkg --verify corosync corosync-notifyd; find /etc/systemd /etc/logrotate.d | sort";
            final String system = root.run("sh", "-c", describe).output();
            root.run("dpkg", "--install", gatun).orThrow();
            assertEquals(system, root.run("sh", "-c", describe).output());
            assertEquals(before, read(root, names));
            root.run("apt-mark", "auto", "corosync").orThrow();
            final String plan = root.run("apt-get", "--simulate", "--autoremove", "remove", "corosync-notifyd")
                    .orThrow()
                    .output();
            assertFalse(plan.contains("Remv corosync "), plan);

            root.run("gatun", "switch").orThrow();
            // The package must satisfy the dependencies of other packages.
            root.run("apt-get", "-y", "purge", "corosync", "corosync-notifyd").orThrow();
            root.run("which", "pacemakerd").orThrow();
            assertEquals(dependencies, root.run("apt-get", "check").output());
            assertEquals(before, read(root, names), "corosync is purged");
            assertTrue(Files.isSymbolicLink(root.file(ENABLED)), "the purge has disabled the unit");
            assertTrue(Files.isSymbolicLink(root.file("/etc/logrotate.d/gatun")));
            assertHasCorosyncFiles(root);
            assertFormsRing(root);

            root.run("dpkg", "--force-confold", "--install", corosync.getFirst(), corosync.getLast())
                    .orThrow();
            assertEquals(before, read(root, names), "corosync is reinstalled");
            root.run("dpkg", "--purge", "gatun").orThrow();
            assertEquals(before, read(root, names), "this package is purged");
            assertEquals(system, root.run("sh", "-c", describe).output());
            assertFalse(root.run("corosync", "-v").orThrow().output().contains("Gatun"));
        }
    }

    private static void assertHasCorosyncFiles(final OverlayRootFilesystem root) {
        assertEquals(
                List.of(),
                CommandRunner.run("dpkg-query", "-L", "corosync", "corosync-notifyd")
                        .orThrow()
                        .output()
                        .lines()
                        .filter(name -> Files.isRegularFile(Path.of(name))
                                && !MISSING.matcher(name).matches())
                        .filter(name -> !root.run("test", "-e", name).isSuccess())
                        .toList());
    }

    private static void assertFormsRing(final OverlayRootFilesystem root) {
        try (Cluster cluster = new Cluster(
                new EngineMix("GC"),
                ClusterSettings.DEFAULT
                        .withTransport(ClusterTransport.KNET_IPV4)
                        .with(ClusterSettings.crypto("openssl", "aes256", "sha256")),
                91)) {
            final EngineUnderTest engine = cluster.engine(1);
            engine.setWrapper(root.wrapperFor("/usr/sbin/corosync"));
            cluster.start();
            final String nodes =
                    engine.run(root.command("corosync-cfgtool", "-n")).orThrow().output();
            assertTrue(nodes.contains("nodeid: 2 reachable"), nodes);
            engine.stop();
        }
    }

    @Test
    void shouldRemoveOwnFilesOnPurge() throws IOException {
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-without-corosync")) {
            dpkg(root, "--purge", List.of("corosync-notifyd", "corosync"));
            dpkg(root, "--install", List.of(gatun));
            final String provided = root.run("dpkg-query", "-W", "-f", "${Provides}", "gatun")
                    .output()
                    .replaceAll("[^0-9.]", "");
            final String version = root.run("corosync", "-v").orThrow().output();
            assertTrue(version.contains("'" + provided + "' (Gatun"), version);
            assertFalse(Files.exists(root.file(CONFIGURATION)), "the package has configured a cluster");
            root.run("cp", "/usr/share/doc/gatun/examples/corosync.conf", CONFIGURATION)
                    .orThrow();
            root.run("corosync", "-t").orThrow();
            final Map<String, String> before = read(root, List.of(CONFIGURATION));
            dpkg(root, "--purge", List.of("gatun"));
            assertEquals(before, read(root, List.of(CONFIGURATION)));
            Files.delete(root.file(CONFIGURATION));
            try (Stream<Path> files = Files.walk(root.changes())) {
                assertEquals(
                        List.of(),
                        files.filter(path -> Files.isRegularFile(path) || Files.isSymbolicLink(path))
                                .map(path -> root.changes().relativize(path).toString())
                                .filter(name -> name.contains("corosync") || name.contains("gatun"))
                                .toList());
            }
        }
    }

    /** The host has no cluster at first, gets one under Gatun, and goes back to C corosync. */
    @Test
    void shouldNeitherCreateNorDeleteAClusterWhereCorosyncHasNoConffiles() throws IOException {
        TestPrerequisite.require(TestPrerequisite.SYSTEMD);
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-without-conffiles")) {
            dpkg(root, "--purge", List.of("corosync-notifyd", "corosync"));
            dpkg(root, "--install", List.of(gatun));
            assertFalse(Files.exists(root.file(CONFIGURATION)), "the package has configured a cluster");
            try (Network network = new BridgedNetwork(1);
                    BootedSystem system = new BootedSystem(root, "basic.target", network.host(1), "node1")) {
                system.awaitActive("basic.target");
                system.run("systemctl", "start", UNIT, "corosync-notifyd.service")
                        .orThrow();
                assertEquals("inactive", system.property(UNIT, "ActiveState"));
            }

            final List<String> names = List.of(
                    CONFIGURATION,
                    "/etc/corosync/authkey",
                    "/var/lib/corosync/ringid_1",
                    "/var/log/corosync/corosync.log");
            for (final String name : names) {
                Files.writeString(root.file(name), "# kept\n");
            }
            final Map<String, String> before = read(root, names);
            dpkg(root, "--remove", List.of("gatun"));
            dpkg(root, "--install", List.of(DebianPackageBuilder.withProxmoxLayout(corosync.getFirst())));
            dpkg(root, "--purge", List.of("gatun"));
            assertEquals(before, read(root, names));
            assertTrue(Files.isSymbolicLink(root.file(ENABLED)), "the purge has disabled the unit of C corosync");
        }
    }

    /** Also covers an installation that is interrupted and resumed. */
    @Test
    void shouldLeaveADisabledServiceDisabled() throws IOException {
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-disabled")) {
            final Path enabled = root.file(ENABLED);
            Files.deleteIfExists(enabled);
            dpkg(root, "--unpack", List.of(gatun));
            root.run("env", "DPKG_MAINTSCRIPT_PACKAGE=gatun", "/var/lib/dpkg/info/gatun.postinst", "configure", "")
                    .orThrow();
            dpkg(root, "--configure", List.of("gatun"));
            assertFalse(Files.exists(enabled, LinkOption.NOFOLLOW_LINKS));
        }
    }

    @Test
    void shouldBeReadableByAll() {
        assertEquals(
                List.of(),
                CommandRunner.run("dpkg-deb", "--contents", gatun)
                        .orThrow()
                        .output()
                        .lines()
                        .filter(line -> !line.matches("(l|d..xr.xr.x|[-h]..-r.-r.-|[-h]..xr.xr.x).*"))
                        .toList());
    }

    /** The MIBs of both packages must give the traps the same names. */
    @Test
    void shouldNameTrapsAsCorosyncDoes() {
        TestPrerequisite.require(TestPrerequisite.SNMP_AND_DBUS, TestPrerequisite.C_NOTIFYD);
        final String work = CheckoutPaths.work("package-mib").toString();
        final String names =
                CommandRunner.run("sh", "-c", TRANSLATE, "", work).orThrow().output();
        assertTrue(names.contains("corosyncNoticesLinkStatus"), names);
        assertEquals(
                names,
                CommandRunner.run(
                                "sh",
                                "-c",
                                TRANSLATE,
                                CheckoutPaths.root()
                                        .resolve("packaging/root/usr/lib/gatun/standalone")
                                        .toString(),
                                work)
                        .orThrow()
                        .output());
    }

    /** Boots the installed engine as a service and returns a summary of its startup time, memory use and disk use. */
    private static String measureService(final OverlayRootFilesystem root, final String name) {
        try (Network network = new BridgedNetwork(1);
                BootedSystem system = new BootedSystem(root, UNIT, network.host(1), "node1")) {
            system.awaitActive(UNIT);
            assertEquals(
                    "0",
                    system.property(UNIT, "WatchdogUSec"),
                    "a systemd watchdog would kill the engine after a host pause");
            final long startUs = Long.parseLong(system.property(UNIT, "ActiveEnterTimestampMonotonic"))
                    - Long.parseLong(system.property(UNIT, "ExecMainStartTimestampMonotonic"));
            final String memory = system.run(
                            "sh",
                            "-c",
                            "sed -n 's/^VmRSS:[^0-9]*//p' /proc/$(systemctl show -P MainPID " + UNIT + ")/status")
                    .output();
            return "is ready after " + startUs / 1000 + " ms, with " + memory.strip() + " of memory, and "
                    + root.run("dpkg-query", "-W", "-f", "${Installed-Size} kB on disk", name)
                            .orThrow()
                            .output();
        }
    }

    @Test
    @Tag("full")
    void shouldRunAsSystemdServiceWithDependentUnits() throws IOException {
        TestPrerequisite.require(TestPrerequisite.SYSTEMD, TestPrerequisite.PACEMAKER);
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-booted")) {
            final String corosync = measureService(root, "corosync");
            root.run("dpkg", "--install", gatun).orThrow();
            root.run("sh", "-ec", "gatun switch; dpkg --purge corosync-notifyd corosync")
                    .orThrow();
            System.out.println("as a service: corosync " + corosync + "; gatun " + measureService(root, "gatun"));
            final Path extra = root.file("/etc/systemd/system/corosync.service.d/extra.conf");
            Files.createDirectories(extra.getParent());
            // Commands added by an administrator must have the same permissions as in corosync's unit.
            Files.writeString(
                    extra, "[Service]\nWatchdogSec=2\nExecStartPre=touch /etc/corosync/written /root/written\n");
            try (Network network = new BridgedNetwork(1);
                    BootedSystem system =
                            new BootedSystem(root, "corosync-notifyd.service", network.host(1), "node1")) {
                system.awaitActive("corosync-notifyd.service");
                system.run("systemctl", "start", "pacemaker.service").orThrow();
                Await.until(
                        "the engine outlives the watchdog timeout",
                        () -> {
                            final long aliveUs = Long.parseLong(system.property(UNIT, "WatchdogTimestampMonotonic"))
                                    - Long.parseLong(system.property(UNIT, "ActiveEnterTimestampMonotonic"));
                            return aliveUs > 3_000_000
                                    ? Optional.empty()
                                    : Optional.of("heard of it " + aliveUs + " us after its start");
                        },
                        () -> system.run("systemctl", "status", UNIT).output());
                final String links =
                        system.run("corosync-cfgtool", "-s").orThrow().output();
                assertTrue(links.startsWith("Local node ID 1, transport knet"), links);
                system.awaitActive("pacemaker.service");
                assertEquals("5s", system.property("gatun-metrics.service", "RestartUSec"), "waits for its address");
                system.run("systemctl", "start", "gatun-metrics.service").orThrow();
                Await.until(
                        "metrics",
                        () -> {
                            final String response = system.run(
                                            "bash",
                                            "-c",
                                            "exec 3<>/dev/tcp/127.0.0.1/19405 && "
                                                    + "printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && cat <&3")
                                    .output();
                            return response.contains("\ncorosync_up 1") ? Optional.empty() : Optional.of(response);
                        },
                        () -> system.run("journalctl", "--no-pager", "-u", "gatun-metrics.service")
                                .output());
                system.run("systemctl", "stop", UNIT).orThrow();
                for (final String unit : List.of(UNIT, "corosync-notifyd.service", "pacemaker.service")) {
                    assertEquals("inactive", system.property(unit, "ActiveState"), unit);
                }
            }
        }
    }
}
