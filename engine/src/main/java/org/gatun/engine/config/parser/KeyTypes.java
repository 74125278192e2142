package org.gatun.engine.config.parser;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.TotemNumericOption;

/** The types of the numeric configuration keys, and the allowed values of the enumerated ones. */
public final class KeyTypes {
    private static final Map<String, ConfigValueType> BY_PATH = new HashMap<>();
    private static final Map<String, List<String>> ALLOWED_VALUES = Map.of(
            "totem.ip_version", List.of("ipv4", "ipv6", "ipv4-6", "ipv6-4"),
            "totem.crypto_model", List.of("nss", "openssl"),
            "totem.crypto_cipher",
                    List.of("none", "aes256", "aes192", "aes128", "aes-256-cbc", "aes-192-cbc", "aes-128-cbc"),
            "totem.crypto_hash", List.of("none", "md5", "sha1", "sha256", "sha384", "sha512"),
            "totem.knet_compression_model", List.of("zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd"),
            "system.qb_ipc_type", List.of("native", "shm", "socket"),
            "system.sched_rr", List.of("yes", "no"),
            "system.move_to_root_cgroup", List.of("yes", "no", "auto"),
            "system.allow_knet_handle_fallback", List.of("yes", "no"));

    static {
        for (final TotemNumericOption number : TotemNumericOption.values()) {
            type(ConfigValueType.U32, "totem.", number.key);
        }
        type(ConfigValueType.U32, "totem.", "version", "nodeid", "threads", "token_coefficient", "netmtu");
        type(ConfigValueType.U8, "totem.", "ip_dscp");
        type(ConfigValueType.I32, "totem.", "knet_compression_level");
        type(ConfigValueType.U64, "totem.", "config_version");
        type(ConfigValueType.U8, "totem.interface.", "linknumber", "ttl", "knet_link_priority");
        type(ConfigValueType.U16, "totem.interface.", "mcastport");
        type(
                ConfigValueType.U32,
                "totem.interface.",
                "knet_ping_interval",
                "knet_ping_timeout",
                "knet_ping_precision",
                "knet_pong_count");
        type(ConfigValueType.U32, "quorum.", "expected_votes", "votes", "last_man_standing_window", "leaving_timeout");
        type(
                ConfigValueType.U8,
                "quorum.",
                "two_node",
                "expected_votes_tracking",
                "allow_downscale",
                "wait_for_all",
                "auto_tie_breaker",
                "last_man_standing");
        type(ConfigValueType.U32, "quorum.device.", "timeout", "sync_timeout", "votes");
        type(ConfigValueType.U8, "quorum.device.", "master_wins");
        type(ConfigValueType.U32, "nodelist.node.", "nodeid", "quorum_votes");
    }

    private KeyTypes() {}

    /** Returns the type of a key, given its path without node or link numbers. */
    static ConfigValueType of(final String path) {
        return BY_PATH.getOrDefault(path, ConfigValueType.STR);
    }

    /** Returns the paths of all numeric keys. */
    public static Set<String> paths() {
        return BY_PATH.keySet();
    }

    /** Returns the allowed values of a key, or {@code null} if they are not restricted. */
    public static List<String> allowedValues(final String path) {
        return ALLOWED_VALUES.get(path);
    }

    private static void type(final ConfigValueType type, final String section, final String... names) {
        for (final String name : names) {
            BY_PATH.put(section + name, type);
        }
    }
}
