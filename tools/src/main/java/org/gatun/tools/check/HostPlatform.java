package org.gatun.tools.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The procedures for changing the configuration and restarting the engine on this host. They differ on Proxmox VE, where
 * pmxcfs owns corosync.conf. Tools that recommend either action take the instructions from here. Thread-safe.
 *
 * @param root the root directory of the host's file system
 */
public record HostPlatform(Path root) {
    /** The host that runs this process. */
    public static final HostPlatform LOCAL = new HostPlatform(Path.of("/"));

    /** The log messages whose remedy is a change of corosync.conf. */
    static final Set<String> EDIT_MESSAGES = Set.of(
            "address-change-pending",
            "address-fallback",
            "address-missing",
            "cipher-unavailable",
            "client-denied",
            "config-invalid",
            "crypto-mismatch",
            "dscp-ignored",
            "foreign-multicast",
            "key-ignored",
            "key-misspelled",
            "key-rotation-pending",
            "logging-not-reloaded",
            "mtu-mismatch",
            "ping-timeout-short",
            "quorum-settings",
            "reload-failed",
            "resource-settings",
            "sctp-deprecated",
            "too-few-cpus");
    /** The log messages whose remedy includes a restart of a running engine. */
    static final Set<String> RESTART_MESSAGES =
            Set.of("key-needs-restart", "ring-number-not-saved", "sctp-needs-restart");

    /** Returns whether this is a Proxmox VE host, even if /etc/pve is unmounted or unresponsive. */
    boolean isProxmox() {
        return Files.exists(root.resolve("usr/bin/pmxcfs"));
    }

    /** Returns the instructions for changing the cluster's configuration. */
    public String editAdvice() {
        return isProxmox()
                ? "On Proxmox VE, edit a copy of /etc/pve/corosync.conf on one node, increase config_version, and move "
                        + "the copy over the original. pmxcfs then updates and reloads all nodes."
                : "Edit corosync.conf on all nodes and reload with corosync-cfgtool -R.";
    }

    /** Returns what must be done before the engine is restarted, if anything. */
    public Optional<String> restartAdvice() {
        return Files.exists(root.resolve("run/watchdog-mux.active"))
                ? Optional.of(
                        "Proxmox VE HA resets this host after 60 s without quorum. Before you restart the engine, "
                                + "stop pve-ha-lrm on all nodes, and then pve-ha-crm.")
                : Optional.empty();
    }

    /** Returns how the remedy for the log message with the given id differs on this host, if it does. */
    public Optional<String> adviceFor(final String messageId) {
        if (RESTART_MESSAGES.contains(messageId)) {
            return restartAdvice();
        }
        if (!isProxmox()) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                switch (messageId) {
                    case "config-version" ->
                        "On Proxmox VE, copy it to /etc/corosync/corosync.conf: /etc/pve is read-only until this node "
                                + "has rejoined.";
                    case "unknown-sender" -> "On Proxmox VE, add a node with pvecm add.";
                    case "watchdog-off", "watchdog-failed" ->
                        "On Proxmox VE, watchdog-mux owns the watchdog device: leave resources.watchdog_device unset.";
                    default -> EDIT_MESSAGES.contains(messageId) ? editAdvice() : null;
                });
    }

    /** Returns a warning if the given file is the local copy that pmxcfs maintains, and differs from the cluster's. */
    List<CheckFinding> checkLocalCopy(final Path file) {
        final Path shared = root.resolve("etc/pve/corosync.conf");
        try {
            if (isProxmox()
                    && Files.isSameFile(file, root.resolve("etc/corosync/corosync.conf"))
                    && Files.mismatch(file, shared) >= 0) {
                return List.of(CheckFinding.warning(file.toString(), "differs from " + shared + ". " + editAdvice()));
            }
        } catch (final IOException e) {
            // There is nothing to compare if pmxcfs is stopped, or the host is in no cluster.
        }
        return List.of();
    }
}
