package org.gatun.tools.check;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import org.gatun.engine.config.ComparableSettings;
import org.gatun.engine.config.ComparableSettings.Setting;
import org.gatun.engine.config.CryptoConfigReader;
import org.gatun.engine.config.LoggingConfigReader;
import org.gatun.engine.config.MisspelledKey;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.config.parser.VisibleText;

/**
 * A node's validated {@code corosync.conf} and authkey, for comparison with other nodes. It holds effective values, so
 * an explicit default equals an omitted one. Not thread-safe.
 *
 * @param keyFile the path of the authkey, or {@code null} if none is configured
 * @param lacksKey whether the authkey is required but missing
 */
record NodeConfigFiles(
        ConfigFile file, Path keyFile, boolean lacksKey, SortedMap<String, Setting> settings, List<NodeEntry> nodes) {
    /** The setting under which the authkey's fingerprint is compared. The key itself is never shown. */
    static final String KEY = "totem.key";

    private static final String KEY_FILE = "totem.keyfile";
    /** A placeholder for a missing authkey, long enough to pass validation. */
    private static final String PLACEHOLDER_KEY = "-".repeat(200);

    /**
     * Reads and validates a file from the perspective of the first node in its nodelist. The authkey is looked up in
     * the file's directory.
     *
     * @param isLocal true for this host's own file, whose authkey may also be at the configured path
     * @throws ConfigurationException if the file is invalid; the message names the key, file and line
     */
    static NodeConfigFiles read(final Path path, final boolean isLocal, final NodelistHostResolver names)
            throws ConfigurationException {
        final ConfigFile file = ConfigFile.read(path);
        LoggingConfigReader.read(file);
        GatunSettings.read(file);
        final ConfigMap keys = file.keys();
        Path keyFile = CryptoConfigReader.keyFile(file);
        boolean lacksKey = false;
        if (keyFile != null) {
            final Path sibling = path.resolveSibling(keyFile.getFileName());
            if (Files.exists(sibling) || !isLocal) {
                keyFile = sibling;
            }
            lacksKey = !Files.exists(keyFile);
            if (lacksKey) {
                useAnyKey(keys);
            } else {
                keys.put(KEY_FILE, ConfigValue.ofString(keyFile.toString()));
            }
        }
        final TotemSettings totem = new TotemConfigReader(file, names.at(keys, 0)).read();
        final boolean isEncrypted =
                totem.knet() != null && totem.knet().crypto().isEnabled();
        putEffectiveValues(totem, keys, isEncrypted && !lacksKey);
        return new NodeConfigFiles(
                file,
                keyFile,
                isEncrypted && lacksKey,
                ComparableSettings.of(keys, key -> !key.startsWith(TotemTunables.EFFECTIVE_PREFIX)),
                totem.nodes());
    }

    /** Substitutes a placeholder for the authkey, so that everything else can be read without it. */
    static void useAnyKey(final ConfigMap keys) {
        keys.delete(KEY_FILE);
        keys.put(KEY, ConfigValue.ofString(PLACEHOLDER_KEY));
    }

    private static void putEffectiveValues(final TotemSettings totem, final ConfigMap keys, final boolean hasKey) {
        // Compute the timeouts as for a single node, so that the token timeout excludes token_coefficient.
        TotemTunables.of(keys, 1).publish(keys);
        for (final String key : keys.list(TotemTunables.EFFECTIVE_PREFIX)) {
            keys.put("totem." + key.substring(TotemTunables.EFFECTIVE_PREFIX.length()), keys.get(key));
        }
        keys.put("totem.transport", ConfigValue.ofString(totem.transport().configValue()));
        for (final LinkSettings link : totem.links()) {
            final String prefix = "totem.interface." + link.link() + '.';
            keys.put(prefix + "mcastport", ConfigValue.ofU16(link.port()));
            keys.put(prefix + "knet_transport", ConfigValue.ofString(link.knetSctp() ? "sctp" : "udp"));
        }
        for (final String key : List.of(KEY, KEY_FILE, CryptoAlgorithms.SECAUTH)) {
            keys.delete(key);
        }
        if (totem.knet() != null) {
            final String cipher = totem.knet().crypto().cipher();
            final String hash = totem.knet().crypto().hash();
            keys.put(CryptoAlgorithms.CIPHER, ConfigValue.ofString(cipher));
            keys.put(CryptoAlgorithms.HASH, ConfigValue.ofString(hash));
            if (hasKey) {
                keys.put(KEY, ConfigValue.ofString("sha256 " + totem.key().fingerprint()));
            }
        }
    }

    /** Returns the file name as it was given. */
    String name() {
        return file.name();
    }

    /** Returns true if the file sets this setting explicitly. */
    boolean sets(final Setting setting) {
        return setting.key().equals(KEY) || file.sets(origin(setting));
    }

    /** Returns the location where a setting is defined. */
    String where(final Setting setting) {
        return setting.key().equals(KEY) && keyFile != null ? keyFile.toString() : file.where(origin(setting));
    }

    /**
     * Returns the key in the file that determines a setting. Cipher and hash come from secauth unless they are set
     * explicitly.
     */
    private String origin(final Setting setting) {
        return setting.key().startsWith("totem.crypto_") && !file.sets(setting.key())
                ? CryptoAlgorithms.SECAUTH
                : setting.key();
    }

    /**
     * Returns a warning for each node whose address resolves to loopback here while others on the same link do not,
     * which makes it unreachable. OS installers often map the host's own name to loopback in {@code /etc/hosts}.
     */
    List<CheckFinding> loopbackWarnings() {
        final List<CheckFinding> findings = new ArrayList<>();
        for (final NodeEntry node : nodes) {
            for (int link = 0; link < node.addresses().size(); link++) {
                final int number = link;
                final InetAddress address = node.addresses().get(link);
                if (isLoopback(address)
                        && nodes.stream()
                                .map(other -> other.addresses().get(number))
                                .anyMatch(other -> other != null && !isLoopback(other))) {
                    final String key = "nodelist.node." + node.position() + ".ring" + link + "_addr";
                    findings.add(CheckFinding.warning(
                            key,
                            node.ringAddresses().get(link) + " resolves to " + IpAddressFormatter.of(address)
                                    + " on this host (" + file.where(key)
                                    + "), which other nodes cannot reach"));
                }
            }
        }
        return findings;
    }

    /** Returns an error for each name, and each address on a link, that an earlier node has too. Both engines accept those. */
    List<CheckFinding> duplicates() {
        final List<CheckFinding> findings = new ArrayList<>();
        addDuplicates(findings, NodeEntry::name, node -> node.key("name"));
        for (int link = 0; link < nodes.getFirst().addresses().size(); link++) {
            final int number = link;
            addDuplicates(
                    findings,
                    node -> node.addresses().get(number) == null
                            ? null
                            : IpAddressFormatter.of(node.addresses().get(number)),
                    node -> node.addressKey(number));
        }
        return findings;
    }

    private void addDuplicates(
            final List<CheckFinding> findings,
            final Function<NodeEntry, String> value,
            final Function<NodeEntry, String> key) {
        final Map<String, NodeEntry> owners = new HashMap<>();
        for (final NodeEntry node : nodes) {
            final NodeEntry owner = value.apply(node) == null ? null : owners.putIfAbsent(value.apply(node), node);
            if (owner != null) {
                findings.add(CheckFinding.error(
                        key.apply(node),
                        value.apply(node) + " (" + file.where(key.apply(node)) + ") also belongs to node "
                                + Integer.toUnsignedString(owner.nodeId()) + ", so the two nodes cannot form a ring"));
            }
        }
    }

    /** Returns a warning for each key that is misspelled, misplaced or repeated, or whose value has an invisible character. */
    List<CheckFinding> ineffectiveKeys() {
        final List<CheckFinding> findings = new ArrayList<>();
        MisspelledKey.findAll(file).forEach(key -> findings.add(CheckFinding.warning(key.key(), key.describe())));
        file.repetitions()
                .forEach(key -> findings.add(CheckFinding.warning(
                        key.key(),
                        "is set twice: " + key.ignored() + " has no effect, because " + key.used() + " overrides it")));
        for (final String key : file.keys().list("")) {
            final String value = file.keys().getString(key, "");
            if (file.sets(key) && !VisibleText.of(value).equals(value)) {
                findings.add(CheckFinding.warning(
                        key,
                        "has an invisible character (" + file.where(key) + ')'
                                + (key.endsWith(".key") ? "" : ": " + value)));
            }
        }
        return findings;
    }

    /** Returns a finding for each quorum setting that is invalid, dangerous or has no effect. */
    List<CheckFinding> quorumProblems() {
        return QuorumSettings.of(file.keys()).problems().stream()
                .map(problem -> new CheckFinding(
                        CheckFinding.Level.valueOf(problem.level().name()),
                        problem.key(),
                        problem.text() + " (" + file.where(problem.key()) + ')'))
                .toList();
    }

    private static boolean isLoopback(final InetAddress address) {
        return address != null && address.isLoopbackAddress();
    }
}
