package org.gatun.engine.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.gatun.engine.config.ComparableSettings.Setting;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.TotemSettings;

/**
 * One difference between what an engine runs with and what it would load now. Immutable.
 *
 * @param name the setting: a key, or a node by its id
 * @param key the key that locates the setting in the file
 * @param from the running value, or {@link #UNSET}. Values are for local administrators only; see {@link #summary}
 * @param to the value that would be loaded, or {@link #UNSET}
 */
public record ConfigDifference(Kind kind, String name, String key, String from, String to) {
    /** The value of a setting that is absent. */
    public static final String UNSET = "unset";

    private static final String SECRET = "totem.key";
    /** The keys that the engine derives or that are commands. */
    private static final Pattern NOT_COMPARED =
            Pattern.compile("runtime\\..*|nodelist\\.local_node_pos|.*\\.bindnetaddr|quorum\\.cancel_wait_for_all");

    /** What differs. */
    public enum Kind {
        /** A setting that a reload changes. */
        SETTING,
        /** A setting that only a restart changes. */
        NEEDS_RESTART,
        /** The address of an unchanged host name. */
        ADDRESS,
        /** The content of the secret key. The values are fingerprints. */
        SECRET_KEY
    }

    /** Compares two sets of keys. The order of the nodelist does not matter. */
    public static List<ConfigDifference> ofKeys(final ConfigMap running, final ConfigMap loaded) {
        final Predicate<String> isCompared = NOT_COMPARED.asMatchPredicate().negate();
        final Map<String, Setting> old = ComparableSettings.of(running, isCompared);
        final Map<String, Setting> now = ComparableSettings.of(loaded, isCompared);
        final Set<String> names = new TreeSet<>(old.keySet());
        names.addAll(now.keySet());
        final List<ConfigDifference> differences = new ArrayList<>();
        for (final String name : names) {
            final Setting from = old.get(name);
            final Setting to = now.get(name);
            if (from == null || to == null || !from.text().equals(to.text())) {
                differences.add(
                        new ConfigDifference(Kind.SETTING, name, (to == null ? from : to).key(), text(from), text(to)));
            }
        }
        return differences;
    }

    private static String text(final Setting setting) {
        return setting == null ? UNSET : setting.key().equals(SECRET) ? "(secret key)" : setting.text();
    }

    static List<ConfigDifference> ofAddresses(final TotemSettings running, final TotemSettings loaded) {
        final List<ConfigDifference> differences = new ArrayList<>();
        final Map<String, InetAddress> inUse = running.resolvedNames();
        loaded.resolvedNames().forEach((name, to) -> {
            final InetAddress from = inUse.getOrDefault(name, to);
            if (!from.equals(to)) {
                differences.add(new ConfigDifference(
                        Kind.ADDRESS,
                        "address of " + name,
                        "nodelist",
                        IpAddressFormatter.of(from),
                        IpAddressFormatter.of(to)));
            }
        });
        return differences;
    }

    /** Compares two fingerprints. An empty one is unknown or stands for no crypto, which other keys show. */
    static List<ConfigDifference> ofSecretKey(final String from, final String to) {
        return from.isEmpty() || to.isEmpty() || from.equals(to)
                ? List.of()
                : List.of(new ConfigDifference(Kind.SECRET_KEY, SECRET, SECRET, from, to));
    }

    static ConfigDifference ofIgnoredKey(final String key, final ConfigValue from, final ConfigValue to) {
        return new ConfigDifference(
                Kind.NEEDS_RESTART, key, key, from == null ? UNSET : from.plain(), to == null ? UNSET : to.plain());
    }

    /** Returns whether corosync-qdevice reads the setting only when it starts. */
    public boolean needsDeviceRestart() {
        return key.equals("quorum.device.model") || key.startsWith("quorum.device.net.");
    }

    /**
     * Returns a few words that may be sent unencrypted and shown to any user. They contain no value of a setting, and
     * nothing that is derived from the secret key.
     */
    public String summary() {
        return switch (kind) {
            case SETTING, NEEDS_RESTART -> name.equals(key) ? name : "the nodelist entry of " + name;
            case ADDRESS -> "the " + name + " (" + from + " -> " + to + ')';
            case SECRET_KEY -> "the secret key (authkey)";
        };
    }
}
