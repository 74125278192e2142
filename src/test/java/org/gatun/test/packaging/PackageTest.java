package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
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
 * Checks that the Debian package replaces corosync, runs, and can be replaced by corosync again. There must be no
 * prompts and no loss of configuration, and a purge must remove only what the package created.
 */
@Tag("interop")
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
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

    private static final List<String> UNCHANGED = List.of("/etc/default/corosync", "/etc/logrotate.d/corosync");

    /** Files of corosync's packages that this package omits or renames. See {@code docs/DEVIATIONS.md}. */
    private static final Pattern MISSING =
            Pattern.compile("/etc/init\\.d/.*|/usr/share/(augeas|corosync|doc|lintian)/.*");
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
    /** Installs a package corosync that, like that of Proxmox VE, has the unit but no conffiles. */
    private static final String INSTALL_WITHOUT_CONFFILES = """
        mkdir -p -m 755 /run/pve/DEBIAN && cd /run/pve && mkdir -p etc/corosync var/lib/corosync lib/systemd/system
        printf '%s\\n' 'Package: corosync' 'Version: 3.1.9-pve2' 'Architecture: all' 'Description: test' \\
          'Maintainer: test <test@example.invalid>' >DEBIAN/control
        printf '[Install]\\nWantedBy=multi-user.target\\n' >lib/systemd/system/corosync.service
        printf '#!/bin/sh\\ndeb-systemd-helper enable corosync.service\\n' | install /dev/stdin DEBIAN/postinst
        dpkg-deb -Znone --build /run/pve /run/pve.deb && dpkg --no-triggers --install /run/pve.deb
        """;

    private static String gatun;
    private static List<String> empty;
    private static List<String> corosync;

    @BeforeAll
    static void build() {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.DPKG,
                TestPrerequisite.ASCIIDOCTOR,
                TestPrerequisite.OVERLAY,
                TestPrerequisite.UNSHARE,
                TestPrerequisite.C_COROSYNC,
                TestPrerequisite.GATUN_IMAGE);
        final Path directory = CheckoutPaths.work("package");
        gatun = DebianPackageBuilder.buildGatun(directory);
        empty = CommandRunner.run("sh", "-c", "ls \"$0\"/*+gatun_all.deb", directory.toString())
                .orThrow()
                .output()
                .lines()
                .toList();
        corosync = DebianPackageBuilder.repackInstalled(directory, "corosync", "corosync-notifyd");
    }

    /**
     * Runs dpkg, which fails if it has to prompt. Dependencies on corosync are ignored, because apt also removes one
     * package before it installs the other.
     */
    private static void dpkg(final OverlayRootFilesystem root, final String action, final List<String> packages) {
        final List<String> command = new ArrayList<>(List.of("dpkg", "--force-depends", action));
        command.addAll(packages);
        root.run(command.toArray(String[]::new)).orThrow();
    }

    private static void installCorosync(final OverlayRootFilesystem root) {
        dpkg(root, "--remove", List.of("gatun"));
        dpkg(root, "--install", corosync);
        assertFalse(root.run("corosync", "-v").orThrow().output().contains("Gatun"));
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
    void shouldReplaceCorosyncAndRollBack() throws IOException {
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-with-corosync")) {
            editConffiles(root);
            for (final String name : UNPACKAGED) {
                Files.createDirectories(root.file(name).getParent());
                Files.writeString(root.file(name), "kept");
            }
            final List<String> names = Stream.of(CHANGED, UNCHANGED, UNPACKAGED)
                    .flatMap(List::stream)
                    .toList();
            final Map<String, String> before = read(root, names);
            final String dependencies = root.run("apt-get", "check").output();
            // No --force-depends: the package must satisfy the dependencies of other packages.
            root.run("dpkg", "--install", gatun).orThrow();
            assertEquals(dependencies, root.run("apt-get", "check").output());
            assertEquals(before, read(root, names));
            assertHasCorosyncFiles(root);
            assertFormsRing(root);
            installCorosync(root);
            assertEquals(before, read(root, names), "corosync is back");
            dpkg(root, "--install", List.of(gatun));
            // State written after corosync was removed must survive too.
            final Path state = root.file("/var/lib/corosync/ev_tracking");
            Files.delete(state);
            Files.writeString(state, "new");
            before.put("/var/lib/corosync/ev_tracking", "new");
            dpkg(root, "--purge", List.of("corosync", "corosync-notifyd"));
            assertEquals(before, read(root, names), "the remains of corosync's packages are purged");
            installCorosync(root);
            assertEquals(before, read(root, names), "corosync is reinstalled");
            dpkg(root, "--purge", List.of("gatun"));
            assertEquals(before, read(root, names), "the remains of this package are purged");
            dpkg(root, "--install", corosync);
            assertEquals(before, read(root, names), "corosync is upgraded");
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
            final Map<String, String> corosyncs = read(root, UNCHANGED);
            dpkg(root, "--purge", List.of("corosync-notifyd", "corosync"));
            dpkg(root, "--install", List.of(gatun));
            assertTrue(root.run("corosync", "-v").orThrow().output().contains("Gatun"));
            assertFalse(Files.exists(root.file(CONFIGURATION)), "the package has configured a cluster");
            root.run("cp", "/usr/share/doc/gatun/examples/corosync.conf", CONFIGURATION)
                    .orThrow();
            root.run("corosync", "-t").orThrow();
            editConffiles(root);
            final Map<String, String> changed = read(root, CHANGED);
            final Map<String, String> defaults = read(root, List.of("/etc/logrotate.d/corosync"));
            Files.delete(root.file("/etc/default/corosync"));
            dpkg(root, "--install", List.of(gatun));
            assertEquals(changed, read(root, CHANGED), "the package is upgraded");
            assertEquals(defaults, read(root, List.copyOf(defaults.keySet())), "the package is upgraded");
            assertFalse(Files.exists(root.file("/etc/default/corosync")), "a deleted file was restored");
            installCorosync(root);
            assertEquals(changed, read(root, CHANGED), "corosync takes its place");
            assertEquals(corosyncs, read(root, UNCHANGED), "corosync takes its place");
            dpkg(root, "--install", List.of(gatun));
            dpkg(root, "--purge", List.of("corosync-notifyd", "corosync"));
            dpkg(root, "--purge", List.of("gatun"));
            assertEquals(changed, read(root, CHANGED), "both are purged");
            assertEquals(corosyncs, read(root, UNCHANGED), "the purge has removed files of corosync's package");
            for (final String name :
                    Stream.concat(CHANGED.stream(), UNCHANGED.stream()).toList()) {
                Files.delete(root.file(name));
            }
            try (Stream<Path> files = Files.walk(root.changes())) {
                assertEquals(
                        List.of(),
                        files.filter(Files::isRegularFile)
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
            root.run("sh", "-ec", INSTALL_WITHOUT_CONFFILES).orThrow();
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
                Files.writeString(root.file(name), "kept");
            }
            final Map<String, String> before = read(root, names);
            dpkg(root, "--remove", List.of("gatun"));
            root.run("sh", "-ec", INSTALL_WITHOUT_CONFFILES).orThrow();
            dpkg(root, "--purge", List.of("gatun"));
            assertEquals(before, read(root, names));
            assertTrue(Files.isSymbolicLink(root.file(ENABLED)), "the purge has disabled the unit of C corosync");
        }
    }

    /** Configuration management that requires corosync's packages must find them installed and leave Gatun in place. */
    @Test
    void shouldStayInstalledWhenCorosyncPackageIsRequested() throws IOException {
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-wanted")) {
            editConffiles(root);
            // A file that the administrator deleted under corosync must not be reinstalled by this package.
            Files.delete(root.file("/etc/default/corosync"));
            final Map<String, String> before = read(root, CHANGED);
            root.run("dpkg", "--install", gatun).orThrow();
            assertFalse(Files.exists(root.file("/etc/default/corosync")), "a deleted file was restored");
            root.run("dpkg", "--install", empty.getFirst(), empty.getLast()).orThrow();
            final String plan = root.run("apt-get", "--simulate", "install", "corosync", "corosync-notifyd")
                    .orThrow()
                    .output();
            assertTrue(plan.lines().noneMatch(line -> line.matches("(Inst|Remv) .*")), plan);
            assertTrue(root.run("corosync", "-v").orThrow().output().contains("Gatun"));
            root.run("dpkg", "--remove", "corosync", "corosync-notifyd").orThrow();
            installCorosync(root);
            assertEquals(before, read(root, CHANGED), "corosync is back");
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
                                        .resolve("packaging/root")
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
    void shouldRunAsSystemdServiceWithDependentUnits() throws IOException {
        TestPrerequisite.require(TestPrerequisite.SYSTEMD, TestPrerequisite.PACEMAKER);
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-booted")) {
            final String corosync = measureService(root, "corosync");
            root.run("dpkg", "--install", gatun).orThrow();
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
                        Duration.ofSeconds(30),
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
                        Duration.ofSeconds(30),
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
