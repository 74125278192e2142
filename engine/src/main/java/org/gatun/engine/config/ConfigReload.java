package org.gatun.engine.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.IpAddressFormatter;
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
    private final List<String> ignored = new ArrayList<>();
    private final EffectiveConfig effective;

    private ConfigReload(
            final ConfigFile file,
            final EffectiveConfig before,
            final HostResolver host,
            final boolean followsPeers,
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
    }

    /**
     * Validates a reloaded file. Keys that cannot change at run time keep their current values. Thread-safe; may block
     * on disk or DNS access.
     *
     * @param followsPeers whether the engine follows its peers' host names. They then need not resolve, and keep their
     *     current addresses
     * @param obstacle why the address of a node cannot change now, or an empty string if it can
     * @throws ConfigurationException if the file is invalid
     */
    public static ConfigReload prepare(
            final ConfigFile file,
            final EffectiveConfig before,
            final HostResolver host,
            final boolean followsPeers,
            final String obstacle)
            throws ConfigurationException {
        final ConfigReload reload = new ConfigReload(
                file, before, host, followsPeers, before.totem().localNode().nodeId());
        reload.checkLinks(before.totem(), reload.effective.totem(), obstacle);
        return reload;
    }

    /**
     * Returns the ids in a file's nodelist if the file removes this node: it omits this node, and is valid for another node
     * of the running configuration. Otherwise the array is empty. Thread-safe; may block as {@link #prepare} does.
     *
     * @param loaded the keys of the file, which are not modified
     */
    public static int[] successors(
            final ConfigMap loaded, final EffectiveConfig before, final HostResolver host, final boolean followsPeers) {
        final int self = before.totem().localNode().nodeId();
        final int[] known = QuorumSettings.nodePrefixes(loaded).stream()
                .mapToInt(node -> (int) loaded.getU32(node + "nodeid", 0))
                .filter(id -> before.totem().node(id) != null)
                .toArray();
        if (known.length == 0 || NodeIds.contains(known, self)) {
            return new int[0];
        }
        try {
            final ConfigFile file = ConfigFile.of("corosync.conf", loaded.copy());
            final TotemSettings theirs = new ConfigReload(file, before, host, followsPeers, known[0]).effective.totem();
            // An entry without an id may be this node's.
            return theirs.node(self) != null
                    ? new int[0]
                    : theirs.nodes().stream().mapToInt(NodeEntry::nodeId).toArray();
        } catch (final ConfigurationException e) {
            return new int[0];
        }
    }

    /** Returns the changed keys that are ignored because they cannot change at run time. The caller should log each. */
    public List<String> ignoredKeys() {
        return List.copyOf(ignored);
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
        ignored.add(key);
        if (old == null) {
            file.keys().delete(key);
        } else {
            file.keys().put(key, old);
        }
    }

    /** Rejects link changes that take one reload to remove the link and another to add it back. */
    private void checkLinks(final TotemSettings running, final TotemSettings after, final String obstacle)
            throws ConfigurationException {
        final List<String> problems = new ArrayList<>();
        for (final LinkSettings old : running.links()) {
            for (final LinkSettings link : after.links()) {
                if (link.link() == old.link() && link.knetSctp() != old.knetSctp()) {
                    problems.add("New config has different knet transport for link " + old.link() + '.');
                }
            }
        }
        for (final NodeEntry old : running.nodes()) {
            compareAddresses(old, Objects.requireNonNullElse(after.node(old.nodeId()), old), obstacle, problems);
        }
        if (after.links().stream().noneMatch(link -> link.bindAddress() != null)) {
            problems.add("New config has no address for this node.");
        }
        if (!problems.isEmpty()) {
            final String others = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)";
            throw new ConfigurationException(problems.getFirst() + others
                    + " Nothing was changed. Remove the link with one reload and add it again with a second one,"
                    + " while another link carries the ring");
        }
    }

    private void compareAddresses(
            final NodeEntry running, final NodeEntry after, final String obstacle, final List<String> problems) {
        for (int link = 0; link < running.addresses().size(); link++) {
            final InetAddress old = running.addresses().get(link);
            final InetAddress now = after.addresses().get(link);
            if (old != null && now != null && !old.equals(now) && !obstacle.isEmpty()) {
                final String key = after.addressKey(link);
                problems.add("New config has different address for link " + link + ": " + file.where(key) + ": " + key
                        + " would change from " + IpAddressFormatter.of(old) + " to " + IpAddressFormatter.of(now)
                        + ", but " + obstacle + '.');
            }
        }
    }
}
