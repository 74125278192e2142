package org.gatun.engine.config.cmap;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.gatun.ipc.api.CsError;

/**
 * A node's typed key-value map of configuration, runtime state and counters (corosync's icmap). Keys have 3..255
 * characters from {@code a-z A-Z 0-9 . _ - / :}, and values at most 16384 bytes.
 *
 * <p>The {@code …ByClient} methods enforce the read-only rules; the others are for the engine. Matching trackers are
 * notified synchronously. Setting a value with the same type and bytes is not a change. Not thread-safe.
 */
public final class ConfigMap {
    /** Tracking flag: report keys that are deleted. */
    public static final int TRACK_DELETE = 1;
    /** Tracking flag: report keys whose value or type changes. */
    public static final int TRACK_MODIFY = 2;
    /** Tracking flag: report keys that are added. */
    public static final int TRACK_ADD = 4;
    /** Tracking flag: the tracked name is a key prefix, not a whole key. */
    public static final int TRACK_PREFIX = 8;

    /** The flags of all three events. */
    public static final int TRACK_CHANGES = TRACK_ADD | TRACK_MODIFY | TRACK_DELETE;

    /** All valid flags. */
    public static final int TRACK_ALL = TRACK_CHANGES | TRACK_PREFIX;

    /** The minimum key length in bytes. */
    public static final int KEY_LENGTH_MIN = 3;
    /** The maximum key length in bytes. */
    public static final int KEY_LENGTH_MAX = 255;
    /** The maximum value length in bytes. */
    public static final int VALUE_LENGTH_MAX = 16384;
    /** The maximum string length in bytes, including the terminating NUL. */
    public static final int TEXT_LENGTH_MAX = VALUE_LENGTH_MAX + 1;

    private static final Pattern VALID_KEY =
            Pattern.compile("[a-zA-Z0-9._/:-]{" + KEY_LENGTH_MIN + ',' + KEY_LENGTH_MAX + '}');
    /** The total size in bytes beyond which clients cannot grow the map. Protects the engine's small heap. */
    private static final long CLIENTS_WEIGHT_MAX = 8L << 20;
    /** The size to which each of {@link #ENGINE_SECTIONS} may grow even then, so that no program's keys lock out the rest. */
    private static final long SECTION_WEIGHT_MAX = 512L << 10;

    private static final List<String> ENGINE_SECTIONS =
            List.of("cfg.", "logging.", "pload.", "quorum.", "replica.", "resources.", "runtime.", "totem.", "uidgid.");
    /** The estimated overhead in bytes per entry, in addition to its key and value. */
    private static final int ENTRY_WEIGHT = 200;

    private static final List<String> READ_ONLY_PREFIXES = List.of(
            "internal_configuration.",
            "runtime.services.",
            "runtime.config.",
            "runtime.totem.",
            "uidgid.config.",
            "system.",
            "nodelist.",
            "gatun.");
    private static final List<String> READ_ONLY_KEYS = List.of(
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
            "config.totemconfig_reload_in_progress");

    /**
     * Maps keys to {@link ConfigValue} or {@link CmapCounter} objects. Keys are ASCII, so natural order is byte order.
     */
    private final TreeMap<String, Object> entries = new TreeMap<>();

    private final Set<String> readOnly = new HashSet<>(READ_ONLY_KEYS);
    private final Set<String> commands = new HashSet<>();
    /**
     * The active key subscriptions. The array is copy-on-write, so that a listener can subscribe or cancel while it is
     * being notified.
     */
    private KeySubscription[] tracks = {};

    private long weight;

    /** Creates an empty map with the default read-only rules. */
    public ConfigMap() {}

    /** Returns an independent copy of the current values, without trackers. */
    public ConfigMap copy() {
        final ConfigMap copy = new ConfigMap();
        entries.forEach((key, entry) -> copy.entries.put(key, materialise(entry)));
        return copy;
    }

    /** Returns the value of a key, or {@code null} if it does not exist. */
    public ConfigValue get(final String key) {
        return materialise(entries.get(key));
    }

    /** Returns the value of a {@code str} key, or {@code null} if it is missing or has another type. */
    public String getString(final String key) {
        final ConfigValue value = get(key);
        return value != null && value.type() == ConfigValueType.STR ? value.asString() : null;
    }

    /** Returns the value of a string key, or {@code defaultValue} if the key is missing or has another type. */
    public String getString(final String key, final String defaultValue) {
        final String text = getString(key);
        return text == null ? defaultValue : text;
    }

    /** Returns the value of an integer key, or the default if it is missing or not of exactly the given type. */
    public long getInteger(final ConfigValueType type, final String key, final long defaultValue) {
        final ConfigValue value = get(key);
        return value != null && value.type() == type ? value.asLong() : defaultValue;
    }

    /** Returns a {@code u8} value; see {@link #getInteger}. */
    public int getU8(final String key, final int defaultValue) {
        return (int) getInteger(ConfigValueType.U8, key, defaultValue);
    }

    /** Returns a {@code u16} value; see {@link #getInteger}. */
    public int getU16(final String key, final int defaultValue) {
        return (int) getInteger(ConfigValueType.U16, key, defaultValue);
    }

    /** Returns a {@code u32} value in the range 0..2^32-1; see {@link #getInteger}. */
    public long getU32(final String key, final long defaultValue) {
        return getInteger(ConfigValueType.U32, key, defaultValue);
    }

    /** Returns the bits of a {@code u64} value; see {@link #getInteger}. */
    public long getU64(final String key, final long defaultValue) {
        return getInteger(ConfigValueType.U64, key, defaultValue);
    }

    /**
     * Creates a key, or replaces its value and type.
     *
     * @return {@code OK}; {@code NAME_TOO_LONG} if a new key is too short, too long or has invalid characters;
     *     {@code INVALID_PARAM} if the value is too long
     */
    public CsError set(final String key, final ConfigValue value) {
        if (value.length() > (value.type() == ConfigValueType.STR ? TEXT_LENGTH_MAX : VALUE_LENGTH_MAX)) {
            return CsError.INVALID_PARAM;
        }
        final ConfigValue old = get(key);
        if (old == null && !VALID_KEY.matcher(key).matches()) {
            return CsError.NAME_TOO_LONG;
        }
        if (!value.equals(old)) {
            entries.put(key, value);
            weight += weight(key, value) - weight(key, old);
            notifyTracks(key, old == null ? TRACK_ADD : TRACK_MODIFY, value, old);
        }
        return CsError.OK;
    }

    /**
     * Sets a key that the engine itself defines and that must therefore be valid.
     *
     * @throws IllegalArgumentException if {@link #set} returns an error
     */
    public void put(final String key, final ConfigValue value) {
        final CsError error = set(key, value);
        if (error != CsError.OK) {
            throw new IllegalArgumentException(
                    "cannot store: key=" + key + ", value=" + value + ", error=" + error.symbol());
        }
    }

    /**
     * Sets a key for a client like {@link #set}, but returns {@code ACCESS} if it is read-only and {@code NO_MEMORY} if
     * the size limit would be exceeded.
     */
    public CsError setByClient(final String key, final ConfigValue value) {
        if (isReadOnly(key)) {
            return CsError.ACCESS;
        }
        final long growth = weight(key, value) - weight(key, get(key));
        final boolean fits = growth <= 0 || weight + growth <= CLIENTS_WEIGHT_MAX;
        return fits || commands.contains(key) || fitsSection(key, growth) ? set(key, value) : CsError.NO_MEMORY;
    }

    private boolean fitsSection(final String key, final long growth) {
        final String section = key.substring(0, key.indexOf('.') + 1);
        long free = ENGINE_SECTIONS.contains(section) ? SECTION_WEIGHT_MAX - growth : -1;
        final KeyCursor cursor = iterate(section);
        for (String other = cursor.next(); other != null && free >= 0; other = cursor.next()) {
            free -= weight(other, get(other));
        }
        return free >= 0;
    }

    private static long weight(final String key, final ConfigValue value) {
        return value == null ? 0 : (long) ENTRY_WEIGHT + key.length() + value.length();
    }

    /**
     * Deletes a key.
     *
     * @return {@code OK} or {@code NOT_EXIST}
     */
    public CsError delete(final String key) {
        final ConfigValue old = materialise(entries.remove(key));
        if (old == null) {
            return CsError.NOT_EXIST;
        }
        weight -= weight(key, old);
        notifyTracks(key, TRACK_DELETE, null, old);
        return CsError.OK;
    }

    /** Deletes a key for a client like {@link #delete}, but returns {@code ACCESS} if it is read-only. */
    public CsError deleteByClient(final String key) {
        return isReadOnly(key) ? CsError.ACCESS : delete(key);
    }

    /**
     * Adds {@code step} to an integer, modulo its width. A step of 0 changes nothing.
     *
     * @return {@code OK}, {@code NOT_EXIST}, or {@code INVALID_PARAM} if the key is not an integer
     */
    public CsError adjust(final String key, final int step) {
        final Object entry = entries.get(key);
        if (entry == null) {
            return CsError.NOT_EXIST;
        }
        if (entry instanceof final CmapCounter counter) {
            counter.add(step);
            return CsError.OK;
        }
        final ConfigValue value = (ConfigValue) entry;
        if (!value.type().isInteger()) {
            return CsError.INVALID_PARAM;
        }
        return set(key, ConfigValue.ofInteger(value.type(), value.asLong() + step));
    }

    /** Adjusts a key for a client like {@link #adjust}, but returns {@code ACCESS} if it is read-only. */
    public CsError adjustByClient(final String key, final int step) {
        return isReadOnly(key) ? CsError.ACCESS : adjust(key, step);
    }

    /**
     * Returns a counter backed by a {@code u64} key. An existing {@code u64} value is kept. Otherwise the key is set to
     * 0 and trackers are notified.
     */
    public CmapCounter counter(final String key) {
        final Object before = entries.get(key);
        if (before instanceof final CmapCounter counter) {
            return counter;
        }
        if (before == null || ((ConfigValue) before).type() != ConfigValueType.U64) {
            put(key, ConfigValue.ofU64(0));
        }
        final CmapCounter counter = new CmapCounter(this, key, get(key).asLong());
        entries.put(key, counter);
        return counter;
    }

    /**
     * Returns a cursor over the keys that start with {@code prefix}, in ascending byte order. An empty prefix matches
     * all keys.
     */
    public KeyCursor iterate(final String prefix) {
        return new KeyCursor(entries, prefix);
    }

    /** Returns a snapshot of the keys that start with {@code prefix}, in ascending order. */
    public List<String> list(final String prefix) {
        return List.copyOf(entries.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }

    /**
     * Registers a tracker for future changes.
     *
     * <p>Trackers are notified in the order of libqb's trie: longer keys first. For the same key, exact-match trackers
     * come first, newest first, followed by prefix trackers, oldest first. Trackers of all keys are notified newest
     * first.
     *
     * @param key the key, which need not exist, or the prefix; empty with {@link #TRACK_PREFIX} for all keys
     * @param flags a combination of the {@code TRACK_…} bits
     */
    public KeySubscription track(final String key, final int flags, final KeyChangeListener tracker) {
        final KeySubscription track = new KeySubscription(this, key, flags, tracker);
        int position = 0;
        // Comparing lengths is enough: two equally long prefixes of a changed key are identical.
        final int minLength = key.isEmpty() || (flags & TRACK_PREFIX) == 0 ? key.length() + 1 : key.length();
        while (position < tracks.length && tracks[position].key().length() >= minLength) {
            position++;
        }
        final KeySubscription[] more = Arrays.copyOf(tracks, tracks.length + 1);
        System.arraycopy(tracks, position, more, position + 1, tracks.length - position);
        more[position] = track;
        tracks = more;
        return track;
    }

    void remove(final KeySubscription track) {
        tracks = Arrays.stream(tracks).filter(other -> other != track).toArray(KeySubscription[]::new);
    }

    /** Makes one key read-only for clients. */
    public void readOnlyKey(final String key) {
        readOnly.add(key);
    }

    /** Exempts a key through which tools command the engine from all size limits. */
    public void commandKey(final String key) {
        commands.add(key);
    }

    /** Returns whether clients may read the key but not change it. */
    public boolean isReadOnly(final String key) {
        return readOnly.contains(key) || READ_ONLY_PREFIXES.stream().anyMatch(key::startsWith);
    }

    /** Returns the subscriptions, in an array that is replaced on each change. */
    KeySubscription[] tracks() {
        return tracks;
    }

    boolean holds(final String key, final CmapCounter counter) {
        return entries.get(key) == counter;
    }

    void notifyTracks(final String key, final int event, final ConfigValue newValue, final ConfigValue oldValue) {
        for (final KeySubscription track : tracks) {
            if (track.matches(key, event)) {
                track.listener().onChange(key, event, newValue, oldValue);
            }
        }
    }

    private static ConfigValue materialise(final Object entry) {
        return entry instanceof final CmapCounter counter ? ConfigValue.ofU64(counter.get()) : (ConfigValue) entry;
    }
}
