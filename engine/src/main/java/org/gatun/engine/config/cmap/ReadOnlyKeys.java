package org.gatun.engine.config.cmap;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The cmap keys that clients may read but not change. Not thread-safe. */
final class ReadOnlyKeys {
    private static final String[] PREFIXES = {
        "internal_configuration.",
        "runtime.services.",
        "runtime.config.",
        "runtime.totem.",
        "uidgid.config.",
        "system.",
        "nodelist.",
        "gatun."
    };
    private static final String[] KEYS = {
        "totem.crypto_cipher",
        "totem.crypto_hash",
        "totem.crypto_model",
        "totem.keyfile",
        "totem.key",
        "totem.secauth",
        "totem.ip_version",
        "totem.ip_dscp",
        "totem.transport",
        "totem.cluster_name",
        "totem.netmtu",
        "totem.threads",
        "totem.version",
        "totem.nodeid",
        "totem.clear_node_high_bit",
        "config.reload_in_progress",
        "config.totemconfig_reload_in_progress"
    };

    private final Set<String> keys = new HashSet<>(List.of(KEYS));

    void addKey(final String key) {
        keys.add(key);
    }

    boolean contains(final String key) {
        return keys.contains(key) || Arrays.stream(PREFIXES).anyMatch(key::startsWith);
    }
}
