package org.gatun.session;

import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.KeyChange;
import org.gatun.KeyWatcher;
import org.gatun.client.Cmap;
import org.gatun.client.CmapListener;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;

/**
 * A watch on cmap keys that survives engine restarts. It remembers the reported values, so that after a reconnect it
 * reports only the differences.
 */
final class KeyWatch extends Subscription<Cmap> {
    private final String prefix;
    private final KeyWatcher watcher;
    private final Map<String, CmapValue> reported = new TreeMap<>();
    /** The snapshot being read, while concurrent changes are still being merged into it. Otherwise {@code null}. */
    private Map<String, CmapValue> snapshot;

    KeyWatch(final EventLoop loop, final String prefix, final KeyWatcher watcher) {
        super(loop);
        this.prefix = prefix;
        this.watcher = watcher;
    }

    @Override
    Cmap open(final ClientEndpoint endpoint) throws CsException {
        return Cmap.open(endpoint, CmapMap.ICMAP);
    }

    /**
     * Subscribes to key changes and then reads the current keys. A change that arrives before the read completes either
     * matches the value read or is superseded by a later change.
     */
    @Override
    void subscribe(final Cmap keys) throws CsException {
        snapshot = new TreeMap<>();
        keys.trackPrefix(prefix, EnumSet.allOf(Cmap.Event.class), this::onChange);
        snapshot.putAll(read(keys, prefix));
        while (keys.dispatch(Integer.MAX_VALUE, 0) > 0) {
            // The change handler merges these events into the snapshot.
        }
        final Map<String, CmapValue> now = snapshot;
        snapshot = null;
        final TreeSet<String> all = new TreeSet<>(reported.keySet());
        all.addAll(now.keySet());
        deliverState(() -> all.forEach(key -> notifyIfChanged(key, now.get(key))));
    }

    /** Returns all keys with the given prefix, and their values. */
    static TreeMap<String, CmapValue> read(final Cmap keys, final String prefix) throws CsException {
        final TreeMap<String, CmapValue> values = new TreeMap<>();
        for (final String key : keys.keys(prefix)) {
            // The key may have been deleted in the meantime.
            keys.find(key).ifPresent(value -> values.put(key, value));
        }
        return values;
    }

    private void onChange(
            final CmapListener.Change change, final String key, final CmapValue newValue, final CmapValue oldValue) {
        final CmapValue value = change == CmapListener.Change.DELETED ? null : newValue;
        if (snapshot == null) {
            notifyIfChanged(key, value);
        } else if (value == null) {
            snapshot.remove(key);
        } else {
            snapshot.put(key, value);
        }
    }

    private void notifyIfChanged(final String key, final CmapValue value) {
        final CmapValue before = value == null ? reported.remove(key) : reported.put(key, value);
        if (!isEnded() && !Objects.equals(value, before)) {
            watcher.onKey(new KeyChange(key, Optional.ofNullable(value)));
        }
    }
}
