package org.gatun.engine.config.cmap;

import java.util.TreeMap;

/**
 * A cursor over the keys of a {@link ConfigMap} that tolerates changes during iteration. Confined to the map's thread.
 */
public final class KeyCursor {
    private final TreeMap<String, ?> entries;
    private final String prefix;
    private String last;

    /** Creates a cursor over the keys of {@code entries} that start with {@code prefix}. */
    public KeyCursor(final TreeMap<String, ?> entries, final String prefix) {
        this.entries = entries;
        this.prefix = prefix;
    }

    /** Returns the next key, or {@code null} at the end. */
    public String next() {
        final String key = last == null ? entries.ceilingKey(prefix) : entries.higherKey(last);
        if (key == null || !key.startsWith(prefix)) {
            return null;
        }
        last = key;
        return key;
    }

    /** Skips all remaining keys with the given prefix, which must be a prefix of the last returned key. */
    public void skip(final String skippedPrefix) {
        last = skippedPrefix + Character.MAX_VALUE;
    }
}
