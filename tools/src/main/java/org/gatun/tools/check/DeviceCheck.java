package org.gatun.tools.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.parser.ConfigFile;

/** Finds the settings with which corosync-qdevice does not start, or that it ignores. The engine reads none of them. Stateless. */
final class DeviceCheck {
    private static final String SECTION = "quorum.device.";
    private static final String SWITCH = "(?i)on|off|yes|no|0|1";
    private static final String MILLISECONDS = "[1-9]\\d{3,8}";

    /** A key of corosync-qdevice(8) within the section, with a regular expression and a phrase for its values. */
    private record Rule(String key, String values, String wanted) {}

    private static final List<Rule> RULES = List.of(
            new Rule("model", "net", "net"),
            new Rule("(votes|timeout|sync_timeout|master_wins|heuristics.exec_[^.]+)", ".*", ""),
            new Rule("net.host", "\\S+", "an address or a host name"),
            new Rule(
                    "net.port", "[1-9]\\d{0,3}|[1-5]\\d{4}|6[0-4]\\d{3}|65[0-4]\\d\\d|655[0-2]\\d|6553[0-5]", "a port"),
            new Rule("net.algorithm", "ffsplit|lms|2nodelms|test", "ffsplit or lms"),
            new Rule("net.tls", SWITCH + "|required", "on, off or required"),
            new Rule("net.tie_breaker", "lowest|highest|[1-9]\\d{0,9}", "lowest, highest or a node id"),
            new Rule("net.force_ip_version", "[046]", "0, 4 or 6"),
            new Rule("net.keep_active_partition_tie_breaker", SWITCH, "on or off"),
            new Rule("heuristics.mode", SWITCH + "|sync", "on, off or sync"),
            new Rule(
                    "(net.connect_timeout|heuristics.(timeout|sync_timeout|interval))",
                    MILLISECONDS,
                    "at least 1000 milliseconds"));

    private static final Path CERTIFICATES = Path.of("/etc/corosync/qdevice/net/nssdb");

    private DeviceCheck() {}

    /** Returns a warning if this host lacks the certificates that its device needs. */
    static List<CheckFinding> ofHost(final ConfigFile file) {
        final boolean usesTls = file.sets(SECTION + "net.host")
                && !file.keys().getString(SECTION + "net.tls", "on").matches("(?i)off|no|0");
        return usesTls && Files.notExists(CERTIFICATES)
                ? List.of(
                        CheckFinding.warning(
                                SECTION + "net.tls",
                                "is on, but " + CERTIFICATES
                                        + " is missing: corosync-qdevice does not start until corosync-qdevice-net-certutil has created it"))
                : List.of();
    }

    static List<CheckFinding> of(final ConfigFile file) {
        final List<CheckFinding> findings = new ArrayList<>();
        final List<String> keys = file.keys().list(SECTION);
        for (final String key : keys) {
            final String value = file.keys().get(key).plain();
            final Rule rule = RULES.stream()
                    .filter(known -> key.matches(SECTION + known.key))
                    .findFirst()
                    .orElse(null);
            if (rule == null) {
                findings.add(CheckFinding.warning(
                        key, "is unknown to corosync-qdevice, and has no effect (" + file.where(key) + ')'));
            } else if (!value.matches(rule.values)) {
                findings.add(CheckFinding.error(
                        key,
                        "must be " + rule.wanted + ", but is \"" + value + "\" (" + file.where(key)
                                + "): corosync-qdevice does not start"));
            }
        }
        for (final String required : List.of(SECTION + "model", SECTION + "net.host", "totem.cluster_name")) {
            if (!keys.isEmpty() && file.keys().get(required) == null) {
                final CheckFinding.Level level =
                        file.sets(SECTION + "model") ? CheckFinding.Level.ERROR : CheckFinding.Level.WARNING;
                findings.add(new CheckFinding(
                        level, required, "is missing (" + file.name() + "): corosync-qdevice does not start"));
            }
        }
        return findings;
    }
}
