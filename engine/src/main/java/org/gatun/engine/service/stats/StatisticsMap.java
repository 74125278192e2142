package org.gatun.engine.service.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.engine.config.cmap.KeyCursor;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.ipc.api.CsError;

/**
 * A map of statistics whose values are computed on demand. Engine components add and remove keys, and clients read,
 * track and clear them.
 *
 * <p>Trackers are notified immediately of added and removed keys. Value changes are detected by {@link #poll()}, for
 * single keys only. Not thread-safe. Suppliers run on the owning thread, so values maintained by another thread must be
 * safe to read from it.
 */
public final class StatisticsMap {
    /** Prefix of the keys that clients set to reset counters. */
    private static final String CLEAR = "stats.clear.";

    private static final String CLEAR_ALL = CLEAR + "all";

    private final TreeMap<String, Supplier<ConfigValue>> entries = new TreeMap<>();
    private final TreeMap<String, Runnable> clearers = new TreeMap<>();
    private final List<Tracking> trackings = new ArrayList<>();

    /** A subscription to a key or prefix. */
    private final class Tracking {
        private final String key;
        private final int flags;
        private final KeyChangeListener tracker;
        private ConfigValue last;

        private Tracking(final String key, final int flags, final KeyChangeListener tracker) {
            this.key = key;
            this.flags = flags;
            this.tracker = tracker;
            this.last = get(key);
        }

        private boolean wants(final int event) {
            return (flags & event) != 0;
        }

        private boolean matches(final String changed) {
            return wants(ConfigMap.TRACK_PREFIX) ? changed.startsWith(key) : changed.equals(key);
        }

        private void poll() {
            final ConfigValue now = get(key);
            if (now != null && !now.equals(last)) {
                last = now;
                tracker.onChange(key, ConfigMap.TRACK_MODIFY, now, now);
            }
        }
    }

    /** Creates an empty map. */
    public StatisticsMap() {
        for (final String section : List.of("knet", "ipc", "totem", "schedmiss")) {
            clearers.put(CLEAR + section, () -> {});
        }
    }

    /** Joins as many ASCII items as fit into the value of a key, separated by spaces. */
    public static String join(final Stream<?> items) {
        final StringJoiner text = new StringJoiner(" ");
        items.map(Object::toString)
                .takeWhile(item -> text.length() + item.length() < ReportExchange.MAX_LENGTH)
                .forEachOrdered(text::add);
        return text.toString();
    }

    /** Adds a key or replaces its supplier. */
    public void add(final String key, final Supplier<ConfigValue> source) {
        entries.put(key, source);
        report(key, ConfigMap.TRACK_ADD, source);
    }

    /** Removes a key if it exists. */
    public void remove(final String key) {
        final Supplier<ConfigValue> source = entries.remove(key);
        if (source != null) {
            report(key, ConfigMap.TRACK_DELETE, source);
        }
    }

    /** Like {@link #add}, but does not notify trackers. */
    public void addUntracked(final String key, final Supplier<ConfigValue> source) {
        entries.put(key, source);
    }

    /** Removes a key without notifying trackers. */
    public void removeUntracked(final String key) {
        entries.remove(key);
    }

    /**
     * Registers the action that resets the counters of one section: {@code knet}, {@code ipc}, {@code totem} or
     * {@code schedmiss}.
     */
    public void onClear(final String section, final Runnable action) {
        clearers.put(CLEAR + section, action);
    }

    /** Returns the current value of a key, or {@code null} if it has none. */
    public ConfigValue get(final String key) {
        final Supplier<ConfigValue> source = entries.get(key);
        return source == null ? null : source.get();
    }

    /**
     * Returns a supplier of the keys that start with {@code prefix}, in bytewise order, followed by {@code null}. The
     * map may be modified during the iteration.
     */
    public Supplier<String> iterate(final String prefix) {
        return new KeyCursor(entries, prefix)::next;
    }

    /**
     * Handles a client's request to set a key. Only keys under {@code stats.clear.} are writable, and setting one
     * resets counters.
     */
    public CsError set(final String key) {
        if (!key.startsWith(CLEAR)) {
            return CsError.ACCESS;
        }
        boolean known = key.startsWith(CLEAR_ALL);
        for (final Map.Entry<String, Runnable> clearer : clearers.entrySet()) {
            if (key.startsWith(CLEAR_ALL) || key.startsWith(clearer.getKey())) {
                clearer.getValue().run();
                known = true;
            }
        }
        return known ? CsError.OK : CsError.NOT_SUPPORTED;
    }

    /** Returns the error for a client's attempt to delete or adjust a key. */
    public CsError rejectChange(final String key) {
        return key.startsWith(CLEAR) ? CsError.NOT_SUPPORTED : CsError.ACCESS;
    }

    /**
     * Tracks a key or a prefix.
     *
     * @param flags the {@code TRACK_*} bits of {@link ConfigMap}. A prefix requires both ADD and DELETE and is not
     *     notified of value changes.
     * @return the action that ends the subscription, or {@code null} if the flags are not supported
     */
    public Runnable track(final String key, final int flags, final KeyChangeListener tracker) {
        final int both = ConfigMap.TRACK_ADD | ConfigMap.TRACK_DELETE;
        if ((flags & ConfigMap.TRACK_PREFIX) != 0 && (flags & both) != both) {
            return null;
        }
        final Tracking tracking = new Tracking(key, flags, tracker);
        trackings.add(tracking);
        return () -> trackings.remove(tracking);
    }

    /**
     * Notifies trackers of values that have changed since they were last reported. Should be called every 1.5 seconds.
     */
    public void poll() {
        for (final Tracking tracking : List.copyOf(trackings)) {
            if (tracking.wants(ConfigMap.TRACK_MODIFY) && !tracking.wants(ConfigMap.TRACK_PREFIX)) {
                tracking.poll();
            }
        }
    }

    private void report(final String key, final int event, final Supplier<ConfigValue> source) {
        for (final Tracking tracking : List.copyOf(trackings)) {
            if (tracking.wants(event) && tracking.matches(key)) {
                final ConfigValue now = source.get();
                tracking.tracker.onChange(key, event, now, now);
            }
        }
    }
}
