package org.gatun.engine.config.model;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;

/**
 * What a node reports to the other members about its configuration. As text, it is a list of {@code name=value} in printable
 * ASCII, separated by semicolons. Immutable.
 *
 * @param settings the values that all members must share, the most important first. A key that is 0 is absent, and an
 *     attribute of all nodes is a checksum
 * @param findings what the node has found out about itself. An empty text is the same as none
 */
public record ConfigSummary(Map<String, String> settings, Map<Finding, String> findings) {
    private static final int VALUE_LENGTH_MAX = 400;
    private static final List<String> TIMEOUTS = List.of("token", "consensus", "token_retransmit", "join", "merge");
    private static final List<String> QUORUM_KEYS = List.of(
            "provider",
            "expected_votes",
            "two_node",
            "wait_for_all",
            "last_man_standing",
            "auto_tie_breaker",
            "auto_tie_breaker_node",
            "allow_downscale",
            "device.model",
            "device.votes");

    /** The kinds of findings. Their names, in lower case, are part of the text form. */
    public enum Finding {
        /** Why the last reload was refused. */
        REFUSED,
        /** What a reload would change. */
        FILE,
        /** Why the files cannot be loaded. */
        INVALID,
        /** The changed keys that only a restart applies. */
        RESTART,
        /** How the host differs from its entry in the file's nodelist. */
        HOST,
        /** The keys that have changed since the quorum device has read them. */
        DEVICE,
        /** If the file changes nodes or votes: the quorum and the members' votes, without and then with the device's vote. */
        VOTES,
        /** The links to members whose change of addresses is incomplete. */
        MOVING,
        /** The version that has replaced the files of the running engine. It may be the same. */
        INSTALLED;

        private String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the text of a finding, or an empty string. */
    public String finding(final Finding kind) {
        return findings.getOrDefault(kind, "");
    }

    /** Returns the statistics key that holds a member's summary. A C node has none. */
    public static String key(final int nodeId) {
        return "stats.engine.node" + Integer.toUnsignedString(nodeId) + ".configuration";
    }

    /** Summarises an engine's live keys and its nodelist. */
    public static ConfigSummary of(
            final ConfigMap keys, final List<NodeEntry> nodelist, final Map<Finding, String> findings) {
        final Map<String, String> settings = new LinkedHashMap<>();
        TIMEOUTS.forEach(name -> add(settings, "totem." + name, keys.get("runtime.config.totem." + name)));
        QUORUM_KEYS.forEach(name -> add(settings, "quorum." + name, keys.get("quorum." + name)));
        final List<NodeEntry> nodes = nodelist.stream()
                .sorted(Comparator.comparingInt(NodeEntry::nodeId))
                .toList();
        settings.put(
                "nodelist.node.*.nodeid",
                checksum(nodes.stream().map(NodeEntry::nodeId).toList()));
        settings.put(
                "nodelist.node.*.quorum_votes",
                checksum(nodes.stream()
                        .map(node -> keys.getU32(node.key("quorum_votes"), 1))
                        .toList()));
        settings.put(
                "nodelist.node.*.ringX_addr",
                checksum(nodes.stream().map(NodeEntry::ringAddresses).toList()));
        return new ConfigSummary(Collections.unmodifiableMap(settings), Map.copyOf(findings));
    }

    private static void add(final Map<String, String> settings, final String name, final ConfigValue value) {
        if (value != null && !value.plain().equals("0")) {
            settings.put(name, value.plain());
        }
    }

    private static String checksum(final List<?> values) {
        final CRC32 crc = new CRC32();
        crc.update(values.toString().getBytes(StandardCharsets.UTF_8));
        return '#' + HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** Parses the result of {@link #toText}. Malformed entries are ignored. */
    public static ConfigSummary parse(final String text) {
        final Map<String, String> entries = new LinkedHashMap<>();
        for (final String entry : text.split(";", -1)) {
            final int equals = entry.indexOf('=');
            if (equals > 0) {
                entries.put(printable(entry.substring(0, equals)), printable(entry.substring(equals + 1)));
            }
        }
        final Map<Finding, String> findings = new EnumMap<>(Finding.class);
        for (final Finding kind : Finding.values()) {
            if (entries.containsKey(kind.label())) {
                findings.put(kind, entries.remove(kind.label()));
            }
        }
        return new ConfigSummary(Collections.unmodifiableMap(entries), Map.copyOf(findings));
    }

    /** Returns the summary as text, which fits into a cmap value. */
    public String toText() {
        final Map<String, String> entries = new LinkedHashMap<>(settings);
        for (final Finding kind : Finding.values()) {
            entries.put(kind.label(), finding(kind));
        }
        return entries.entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .map(entry -> entry.getKey() + '=' + printable(entry.getValue()))
                .collect(Collectors.joining(";"));
    }

    private static String printable(final String text) {
        return text.substring(0, Math.min(text.length(), VALUE_LENGTH_MAX))
                .replace(';', ',')
                .replaceAll("[^ -~]", "?");
    }
}
