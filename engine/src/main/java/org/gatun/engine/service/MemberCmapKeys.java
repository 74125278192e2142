package org.gatun.engine.service;

import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;

/**
 * Defines the keys {@code runtime.members.<node id>.*} and updates them when the membership changes. Not thread-safe.
 */
public final class MemberCmapKeys {
    /** The common prefix of the member keys. */
    public static final String PREFIX = "runtime.members.";
    /** The status value of a current member. */
    public static final String JOINED = "joined";

    private static final String STATUS = "status";

    private final ConfigMap config;
    private final NodeDirectory nodes;

    MemberCmapKeys(final ConfigMap config, final NodeDirectory nodes) {
        this.config = config;
        this.nodes = nodes;
        config.track("config.reload_in_progress", ConfigMap.TRACK_ALL, (key, event, now, before) -> updateAddresses());
    }

    /** Publishes the addresses that a reload has changed. A node that it has removed keeps its last ones. */
    private void updateAddresses() {
        for (final String key : config.list(PREFIX)) {
            final int nodeId = nodeOfStatus(key);
            if (nodeId != 0 && !nodes.addresses(nodeId).isEmpty()) {
                config.put(key(nodeId, "ip"), ConfigValue.ofString(nodes.describe(nodeId)));
            }
        }
    }

    void update(final int[] left, final int[] joined) {
        for (final int nodeId : left) {
            config.put(key(nodeId, STATUS), ConfigValue.ofString("left"));
        }
        for (final int nodeId : joined) {
            join(nodeId);
        }
    }

    private void join(final int nodeId) {
        final String joinCount = key(nodeId, "join_count");
        config.put(key(nodeId, "ip"), ConfigValue.ofString(nodes.describe(nodeId)));
        config.put(joinCount, ConfigValue.ofU32(config.getU32(joinCount, 0) + 1));
        config.put(key(nodeId, STATUS), ConfigValue.ofString(JOINED));
    }

    /** Returns the full key for a node and the key's last component. */
    public static String key(final int nodeId, final String name) {
        return PREFIX + Integer.toUnsignedString(nodeId) + '.' + name;
    }

    /** Returns the node id in a status key, or 0 for any other key. Clients can set arbitrary keys. */
    public static int nodeOfStatus(final String key) {
        final int end = key.length() - STATUS.length() - 1;
        if (end <= PREFIX.length() || !key.startsWith(PREFIX) || !key.endsWith('.' + STATUS)) {
            return 0;
        }
        try {
            return Integer.parseUnsignedInt(key, PREFIX.length(), end, 10);
        } catch (final NumberFormatException e) {
            return 0;
        }
    }
}
