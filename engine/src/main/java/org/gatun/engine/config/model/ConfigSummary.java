package org.gatun.engine.config.model;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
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
 * @param refusal why the last reload was refused, or an empty string
 * @param fileDrift how the file differs from the running configuration, or an empty string
 */
public record ConfigSummary(Map<String, String> settings, String refusal, String fileDrift) {
    private static final String REFUSAL = "refused";
    private static final String FILE_DRIFT = "file";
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

    /** Returns the statistics key that holds a member's summary. A C node has none. */
    public static String key(final int nodeId) {
        return "stats.engine.node" + Integer.toUnsignedString(nodeId) + ".configuration";
    }

    /** Summarises an engine's live keys and its nodelist. */
    public static ConfigSummary of(
            final ConfigMap keys, final List<NodeEntry> nodelist, final String refusal, final String fileDrift) {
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
        return new ConfigSummary(Collections.unmodifiableMap(settings), refusal, fileDrift);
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
        final String refusal = entries.getOrDefault(REFUSAL, "");
        final String fileDrift = entries.getOrDefault(FILE_DRIFT, "");
        entries.keySet().removeAll(List.of(REFUSAL, FILE_DRIFT));
        return new ConfigSummary(Collections.unmodifiableMap(entries), refusal, fileDrift);
    }

    /** Returns the summary as text, which fits into a cmap value. */
    public String toText() {
        final Map<String, String> entries = new LinkedHashMap<>(settings);
        entries.put(REFUSAL, refusal);
        entries.put(FILE_DRIFT, fileDrift);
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
