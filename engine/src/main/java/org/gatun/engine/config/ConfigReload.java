package org.gatun.engine.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * A two-phase configuration reload. First, the file is read and validated into a separate map, on any thread, because
 * disk and DNS access may block. Then the thread that owns the live map applies the differences.
 *
 * <p>The first phase is the only comparison of a running engine with its files, host names and secret key. {@code gatun check}
 * and the engine's monitor, which {@code gatun status} shows, run it without the second phase.
 */
public final class ConfigReload {
    /** Prefixes of the keys that are deleted from the live map when they are no longer in the file. */
    private static final List<String> REPLACED = List.of(
            "logging.", "totem.", "nodelist.", "quorum.", "uidgid.config.", "nozzle.", LoggingConfigReader.JSON_LOG);

    private static final List<String> NOT_RELOADABLE = List.of(
            "totem.version",
            "totem.threads",
            "totem.ip_version",
            "totem.ip_dscp",
            "totem.netmtu",
            "totem.transport",
            "totem.cluster_name",
            "totem.link_mode",
            "totem.clear_node_high_bit",
            "quorum.provider",
            "quorum.allow_downscale",
            "quorum.wait_for_all",
            "quorum.last_man_standing",
            "quorum.last_man_standing_window",
            "quorum.expected_votes_tracking",
            "quorum.auto_tie_breaker",
            "quorum.auto_tie_breaker_node",
            "system.move_to_root_cgroup",
            "system.allow_knet_handle_fallback",
            "system.sched_rr",
            "system.priority",
            "system.qb_ipc_type",
            "system.state_dir");

    private final EffectiveConfig before;
    private final ConfigFile file;
    private final List<String> warnings;
    private final List<ConfigDifference> ignored = new ArrayList<>();
    private final EffectiveConfig effective;
    private final ReloadRules rules;

    private ConfigReload(
            final ConfigFile file,
            final EffectiveConfig before,
            final HostResolver host,
            final boolean followsPeers,
            final ReloadRules.Conditions conditions,
            final int nodeId)
            throws ConfigurationException {
        this.before = before;
        this.file = file;
        final LoggingSettings logging = LoggingConfigReader.read(file);
        GatunSettings.read(file);
        NOT_RELOADABLE.forEach(this::keep);
        GatunSettings.keys().stream()
                .filter(key -> !key.equals(LoggingConfigReader.JSON_LOG))
                .forEach(this::keep);
        final TotemConfigReader reader = new TotemConfigReader(file, host, before.totem(), nodeId, followsPeers);
        final TotemSettings totem = reader.read();
        warnings = reader.warnings();
        effective = new EffectiveConfig(
                file.keys(),
                totem.withLinks(totem.links().stream().map(this::keepSocket).toList()),
                logging);
        rules = new ReloadRules(file, before.totem(), effective.totem(), conditions);
    }

    /**
     * Validates a reloaded file. Keys that cannot change at run time keep their current values. Thread-safe; may block
     * on disk or DNS access.
     *
     * @param followsPeers whether the engine follows its peers' host names. They then need not resolve, and keep their
     *     current addresses
     * @throws ConfigurationException if the file is invalid, or the {@link ReloadRules} refuse it
     */
    public static ConfigReload prepare(
            final ConfigFile file,
            final EffectiveConfig before,
            final HostResolver host,
            final boolean followsPeers,
            final ReloadRules.Conditions conditions)
            throws ConfigurationException {
        final ConfigReload theirs = ofRemainingNode(file, before, host, followsPeers, conditions);
        if (theirs != null) {
            // Give the same reason as the other nodes, instead of only that this node is missing.
            theirs.rules.checkCluster();
        }
        final ConfigReload reload = new ConfigReload(
                file,
                before,
                host,
                followsPeers,
                conditions,
                before.totem().localNode().nodeId());
        reload.rules.checkCluster();
        reload.rules.checkLocalLinks();
        return reload;
    }

    /** Same as {@link #prepare}, but does not ask whether the ring can take the file. The result must not be committed. */
    public static ConfigReload compare(
            final ConfigFile file, final EffectiveConfig before, final HostResolver host, final boolean followsPeers)
            throws ConfigurationException {
        final ReloadRules.Conditions noRing = new ReloadRules.Conditions(Map.of(), /* isGatunOnly= */ false, "", 0);
        return new ConfigReload(
                file,
                before,
                host,
                followsPeers,
                noRing,
                before.totem().localNode().nodeId());
    }

    /**
     * Returns the ids in a file's nodelist if the file removes this node: it omits this node, and another node of the
     * running configuration accepts it. Otherwise the array is empty. Thread-safe; may block as {@link #prepare} does.
     * The file is not modified.
     */
    public static int[] successors(
            final ConfigFile file,
            final EffectiveConfig before,
            final HostResolver host,
            final boolean followsPeers,
            final ReloadRules.Conditions conditions) {
        final ConfigReload theirs = ofRemainingNode(file, before, host, followsPeers, conditions);
        if (theirs == null) {
            return new int[0];
        }
        try {
            theirs.rules.checkCluster();
            return theirs.effective.totem().nodes().stream()
                    .mapToInt(NodeEntry::nodeId)
                    .toArray();
        } catch (final ConfigurationException e) {
            return new int[0];
        }
    }

    /** Reads a copy of the file as another node would. Returns {@code null} if it lists this node, or is invalid. */
    private static ConfigReload ofRemainingNode(
            final ConfigFile file,
            final EffectiveConfig before,
            final HostResolver host,
            final boolean followsPeers,
            final ReloadRules.Conditions conditions) {
        final int self = before.totem().localNode().nodeId();
        final int[] known = QuorumSettings.nodePrefixes(file.keys()).stream()
                .mapToInt(node -> (int) file.keys().getU32(node + "nodeid", 0))
                .filter(id -> before.totem().node(id) != null)
                .toArray();
        if (known.length == 0 || NodeIds.contains(known, self)) {
            return null;
        }
        try {
            final ConfigFile copy = ConfigFile.of("corosync.conf", file.keys().copy());
            final ConfigReload theirs = new ConfigReload(copy, before, host, followsPeers, conditions, known[0]);
            // An entry without an id may be this node's.
            return theirs.effective.totem().node(self) == null ? theirs : null;
        } catch (final ConfigurationException e) {
            return null;
        }
    }

    /** Returns the rules that have accepted the file. They also predict which members it excludes. */
    public ReloadRules rules() {
        return rules;
    }

    /** Returns the changed keys that are ignored because they cannot change at run time. The caller should log each. */
    public List<String> ignoredKeys() {
        return ignored.stream().map(ConfigDifference::key).toList();
    }

    /**
     * Returns all differences between the running configuration and the one that was read.
     *
     * @param keyFingerprint the fingerprint of the running secret key, or an empty string if it is unknown
     */
    public List<ConfigDifference> differences(final String keyFingerprint) {
        return Stream.of(
                        ConfigDifference.ofSecretKey(
                                keyFingerprint, effective.totem().key().fingerprint()),
                        ConfigDifference.ofKeys(before.keys(), file.keys()),
                        ConfigDifference.ofAddresses(before.totem(), effective.totem()),
                        ignored)
                .flatMap(List::stream)
                .filter(difference -> !file.isVolatile(difference.key()))
                .toList();
    }

    /** Returns the warnings to log. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the configuration that takes effect with {@link #commit}. */
    public EffectiveConfig effective() {
        return effective;
    }

    /**
     * Updates the live map to match the file, notifying trackers of each actual change, and publishes the effective
     * values.
     */
    public void commit(final ConfigMap live) {
        final ConfigMap fresh = file.keys();
        for (final String prefix : REPLACED) {
            live.list(prefix).stream().filter(key -> fresh.get(key) == null).forEach(live::delete);
        }
        for (final String key : fresh.list("")) {
            live.put(key, fresh.get(key));
        }
        effective.totem().publish(live);
    }

    /**
     * Returns the link with its current socket settings. Changing them takes one reload to remove the link and another
     * to add it back. The exception is the {@code udpu} port, which changes immediately as in corosync; otherwise a
     * mixed cluster would be partitioned.
     */
    private LinkSettings keepSocket(final LinkSettings link) {
        for (final LinkSettings old : before.totem().links()) {
            if (old.link() == link.link() && old.bindAddress() != null && link.bindAddress() != null) {
                final String prefix = "totem.interface." + link.link() + '.';
                final boolean changesPort = before.totem().transport() == TransportKind.UDPU;
                keepWhen(old.port() != link.port() && !changesPort, prefix + "mcastport");
                keepWhen(old.ttl() != link.ttl(), prefix + "ttl");
                keepWhen(old.broadcast() != link.broadcast(), prefix + "broadcast");
                keepWhen(!Objects.equals(old.multicastAddress(), link.multicastAddress()), prefix + "mcastaddr");
                return link.withSocketOf(old, changesPort ? link.port() : old.port());
            }
        }
        return link;
    }

    private void keepWhen(final boolean changed, final String key) {
        if (changed) {
            keep(key);
        }
    }

    private void keep(final String key) {
        final ConfigValue old = before.keys().get(key);
        if (Objects.equals(old, file.keys().get(key))) {
            return;
        }
        ignored.add(ConfigDifference.ofIgnoredKey(key, old, file.keys().get(key)));
        if (old == null) {
            file.keys().delete(key);
        } else {
            file.keys().put(key, old);
        }
    }
}
