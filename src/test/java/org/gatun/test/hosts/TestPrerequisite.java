package org.gatun.test.hosts;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.opentest4j.TestAbortedException;

/**
 * A prerequisite that a system test has on the machine. If one is missing, {@link #require} aborts the test and names
 * it, or fails the test if the environment has {@code CI=true}.
 */
public enum TestPrerequisite {
    ROOT("root rights", () -> "0".equals(CommandRunner.run("id", "-u").output().strip())),
    NAMESPACES(
            "network namespaces (package iproute2, and permission to create them)",
            TestPrerequisite::canCreateNamespace),
    TAP("TAP devices (/dev/net/tun)", () -> Files.isWritable(Path.of("/dev/net/tun"))),
    C_COROSYNC("C corosync (package corosync)", () -> isInstalled("corosync") && isInstalled("corosync-quorumtool")),
    C_NOTIFYD("C corosync-notifyd (package corosync-notifyd)", () -> isInstalled("corosync-notifyd")),
    C_QDEVICE(
            "C corosync-qdevice and corosync-qnetd (packages of these names)",
            () -> isInstalled("corosync-qdevice") && isInstalled("corosync-qnetd")),
    PACEMAKER(
            "pacemaker (packages pacemaker, pacemaker-cli-utils)",
            () -> isInstalled("pacemakerd") && isInstalled("crm_mon")),
    PCS_AND_CRM("pcs and crm (packages pcs, crmsh)", () -> isInstalled("pcs") && isInstalled("crm")),
    FENCE_DUMMY("the dummy fence agent (package fence-agents)", () -> isInstalled("fence_dummy")),
    C_COMPILER("a C compiler (package gcc)", () -> isInstalled("gcc")),
    LIBCFG("libcfg headers (package libcfg-dev)", () -> Files.isReadable(Path.of("/usr/include/corosync/cfg.h"))),
    LIBCMAP("libcmap headers (package libcmap-dev)", () -> Files.isReadable(Path.of("/usr/include/corosync/cmap.h"))),
    LIBCPG("libcpg headers (package libcpg-dev)", () -> Files.isReadable(Path.of("/usr/include/corosync/cpg.h"))),
    LIBQUORUM(
            "libquorum headers (package libquorum-dev)",
            () -> Files.isReadable(Path.of("/usr/include/corosync/quorum.h"))),
    LIBSAM("libsam headers (package libsam-dev)", () -> Files.isReadable(Path.of("/usr/include/corosync/sam.h"))),
    LIBVOTEQUORUM(
            "libvotequorum headers (package libvotequorum-dev)",
            () -> Files.isReadable(Path.of("/usr/include/corosync/votequorum.h"))),
    DPKG(
            "Debian's dpkg, with corosync installed by it",
            () -> CommandRunner.run("dpkg-query", "-L", "corosync").isSuccess() && isInstalled("dpkg-deb")),
    ASCIIDOCTOR("asciidoctor (package asciidoctor)", () -> isInstalled("asciidoctor")),
    PACKAGE_TOOLS(
            "the tools that build and check packages (packages jq, lintian, rpm, rpmlint, secilc)",
            () -> List.of("jq", "lintian", "rpmbuild", "rpmlint", "secilc").stream()
                    .allMatch(TestPrerequisite::isInstalled)),
    RELEASE_TOOLS(
            "the tools of a release (packages git, gpg, gpg-agent, gpgv, xz-utils)",
            () -> List.of("git", "gpg", "gpg-agent", "gpgv", "xz").stream().allMatch(TestPrerequisite::isInstalled)),
    OCI_RUNTIME(
            "an OCI runtime (packages jq, runc, umoci)",
            () -> isInstalled("jq") && isInstalled("runc") && isInstalled("umoci")),
    OVERLAY(
            "overlay file systems",
            () -> CommandRunner.run(
                            "unshare",
                            "-m",
                            "sh",
                            "-c",
                            "mount -t tmpfs tmpfs /mnt && mkdir /mnt/a /mnt/b /mnt/c"
                                    + " && mount -t overlay overlay -o lowerdir=/,upperdir=/mnt/a,workdir=/mnt/b /mnt/c")
                    .isSuccess()),
    SNMP_AND_DBUS(
            "snmptrap, dbus-send and dbus-daemon (packages snmp, dbus)",
            () -> isInstalled("snmptrap")
                    && isInstalled("dbus-send")
                    && isInstalled("dbus-monitor")
                    && isInstalled("dbus-daemon")),
    CHROMIUM("Chromium (package chromium)", () -> isInstalled("chromium")),
    PROMETHEUS("Prometheus (package prometheus)", () -> isInstalled("prometheus") && isInstalled("promtool")),
    HA_CLUSTER_EXPORTER(
            "ha_cluster_exporter (package prometheus-hacluster-exporter)", () -> isInstalled("ha_cluster_exporter")),
    SPIN("the Spin model checker (package spin)", () -> isInstalled("spin")),
    NFTABLES("nft (package nftables)", () -> isInstalled("nft")),
    QEMU_USER("user-mode x86-64 emulation (package qemu-user)", () -> isInstalled("qemu-x86_64")),
    QEMU(
            "QEMU and the tools that build its guests (packages qemu-system-x86, mmdebstrap, cpio, kmod, e2fsprogs)",
            () -> isInstalled("qemu-system-x86_64")
                    && isInstalled("mmdebstrap")
                    && isInstalled("cpio")
                    && isInstalled("depmod")
                    && isInstalled("mke2fs")),
    QEMU_AARCH64(
            "aarch64 emulation and a cross compiler (packages qemu-system-arm, gcc-aarch64-linux-gnu, cpio)",
            () -> isInstalled("qemu-system-aarch64") && isInstalled("aarch64-linux-gnu-gcc") && isInstalled("cpio")),
    MMDEBSTRAP("mmdebstrap (package mmdebstrap)", () -> isInstalled("mmdebstrap")),
    STRACE("strace (package strace)", () -> isInstalled("strace")),
    SYSTEMD(
            "systemd, and cgroup v2",
            () -> Files.isExecutable(Path.of("/lib/systemd/systemd"))
                    && CommandRunner.run("unshare", "-m", "mount", "-t", "cgroup2", "cgroup2", "/mnt")
                            .isSuccess()),
    UNSHARE(
            "PID namespaces (unshare of package util-linux)",
            () -> CommandRunner.run("unshare", "--pid", "--fork", "--mount-proc", "true")
                    .isSuccess()),
    QB_BLACKBOX("qb-blackbox (package libqb-tools)", () -> isInstalled("qb-blackbox")),
    SHARED_MEMORY("a gigabyte free in /dev/shm", () -> new File("/dev/shm").getUsableSpace() >= 1L << 30),
    GATUN_IMAGE(
            "the image of this checkout (" + CheckoutPaths.gatund() + ")",
            () -> Files.isExecutable(CheckoutPaths.gatund()));

    private final String description;
    private final BooleanSupplier probe;
    private Boolean met;

    TestPrerequisite(final String description, final BooleanSupplier probe) {
        this.description = description;
        this.probe = probe;
    }

    private synchronized boolean isMet() {
        if (met == null) {
            met = probe.getAsBoolean();
        }
        return met;
    }

    /** Aborts the test unless all requirements are met. With {@code CI=true}, fails it instead. */
    public static void require(final TestPrerequisite... requirements) {
        final List<String> missing = new ArrayList<>();
        for (final TestPrerequisite requirement : requirements) {
            if (requirement != GATUN_IMAGE && "default".equals(System.getProperty("gatun.tier"))) {
                throw new AssertionError("a test that needs " + requirement + " must be tagged interop or full");
            }
            if (!requirement.isMet()) {
                missing.add(requirement + ": " + requirement.description);
            }
        }
        if (missing.isEmpty()) {
            return;
        }
        final String message = "this machine lacks " + String.join("; ", missing);
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(message);
        }
        throw new TestAbortedException(message);
    }

    private static boolean isInstalled(final String name) {
        return CommandRunner.run("sh", "-c", "command -v " + name).isSuccess();
    }

    private static boolean canCreateNamespace() {
        if (!isInstalled("ip")) {
            return false;
        }
        final String name = Namespaces.newName("probe");
        final boolean created = CommandRunner.run("ip", "netns", "add", name).isSuccess();
        if (created) {
            Namespaces.remove(name);
        }
        return created;
    }
}
