package org.gatun.engine.config;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.gatun.engine.config.cmap.ConfigMap;

/**
 * Normalizes configuration keys for comparison. Each nodelist entry becomes a single setting named by its node id, so
 * the order of entries does not matter.
 */
public final class ComparableSettings {
    private static final String NODES = "nodelist.node.";

    /**
     * A comparable setting.
     *
     * @param key the cmap key; for a node, its nodeid key
     * @param text the value; for a node, all its keys and values
     */
    public record Setting(String key, String text) {
        private Setting and(final Setting more) {
            return new Setting(key, text.isEmpty() || more.text.isEmpty() ? text + more.text : text + ", " + more.text);
        }
    }

    private ComparableSettings() {}

    /** Returns the settings for the keys that match {@code isWanted}, by name. */
    public static SortedMap<String, Setting> of(final ConfigMap keys, final Predicate<String> isWanted) {
        final SortedMap<String, Setting> settings = new TreeMap<>();
        for (final String key : keys.list("")) {
            if (!isWanted.test(key)) {
                continue;
            }
            final int dot = key.startsWith(NODES) ? key.indexOf('.', NODES.length()) : -1;
            if (dot < 0) {
                settings.put(key, new Setting(key, keys.get(key).plain()));
                continue;
            }
            final String idKey = key.substring(0, dot) + ".nodeid";
            final String text = key.equals(idKey)
                    ? ""
                    : key.substring(dot + 1) + ' ' + keys.get(key).plain();
            settings.merge(
                    "node " + Integer.toUnsignedString((int) keys.getU32(idKey, 0)),
                    new Setting(idKey, text),
                    Setting::and);
        }
        return settings;
    }
}
