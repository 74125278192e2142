package org.gatun.tools.check;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.gatun.engine.config.AddressText;
import org.gatun.engine.config.ConfigFile;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.ConfigurationException;
import org.gatun.engine.config.CryptoReader;
import org.gatun.engine.config.GatunSettings;
import org.gatun.engine.config.KeyCursor;
import org.gatun.engine.config.LinkSettings;
import org.gatun.engine.config.LoggingReader;
import org.gatun.engine.config.NodeEntry;
import org.gatun.engine.config.TotemReader;
import org.gatun.engine.config.TotemSettings;
import org.gatun.engine.config.TotemTunables;
import org.gatun.engine.config.Value;
import org.gatun.tools.check.Settings.Setting;

/**
 * The {@code corosync.conf} of a node, found good, with its key. Values are what they come to: a default that is
 * written out is the same as one that is not. One thread.
 */
final class NodeFile {
    /** What stands for the ring's key, which is never shown. */
    static final String KEY = "totem.key";

    private static final String SECAUTH = "totem.secauth";
    private static final String KEY_FILE = "totem.keyfile";
    /** So long that it passes for a key. */
    private static final String NO_KEY = "-".repeat(200);

    private final ConfigFile file;
    private final Path keyFile;
    private final boolean lacksKey;
    private final SortedMap<String, Setting> settings;
    private final List<NodeEntry> nodes;

    private NodeFile(final ConfigFile file, final Path keyFile, final boolean lacksKey,
        final SortedMap<String, Setting> settings, final List<NodeEntry> nodes) {
        this.file = file;
        this.keyFile = keyFile;
        this.lacksKey = lacksKey;
        this.settings = settings;
        this.nodes = nodes;
    }

    /**
     * Reads and checks a file, as the first node of its nodelist would. Its key is looked for beside it.
     *
     * @param isInPlace the file is this host's own, so that its key may also be where the file says
     * @throws ConfigurationException that says what is wrong, with key, file and line
     */
    static NodeFile read(final Path path, final boolean isInPlace, final NodeName names) throws ConfigurationException {
        final ConfigFile file = ConfigFile.read(path);
        LoggingReader.read(file);
        GatunSettings.read(file);
        final ConfigMap keys = file.keys();
        Path keyFile = CryptoReader.keyFile(file);
        boolean lacksKey = false;
        if (keyFile != null) {
            final Path beside = path.resolveSibling(keyFile.getFileName());
            if (Files.exists(beside) || !isInPlace) {
                keyFile = beside;
            }
            lacksKey = !Files.exists(keyFile);
            if (lacksKey) {
                // All else can be checked.
                keys.delete(KEY_FILE);
                keys.put(KEY, Value.ofString(NO_KEY));
            } else {
                keys.put(KEY_FILE, Value.ofString(keyFile.toString()));
            }
        }
        final TotemSettings totem = new TotemReader(file, names.at(keys, 0)).read();
        final boolean isSealed = totem.knet() != null && totem.knet().crypto().isEnabled();
        putInForce(totem, keys, isSealed && !lacksKey);
        return new NodeFile(file, keyFile, isSealed && lacksKey,
            Settings.of(keys, key -> !key.startsWith(TotemTunables.IN_FORCE)), totem.nodes());
    }

    private static void putInForce(final TotemSettings totem, final ConfigMap keys, final boolean hasKey) {
        // As of one node: the token timeout is that of the file then, without what it grows by with the nodes.
        TotemTunables.of(keys, 1).publish(keys);
        final KeyCursor cursor = keys.iterate(TotemTunables.IN_FORCE);
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            keys.put("totem." + key.substring(TotemTunables.IN_FORCE.length()), keys.get(key));
        }
        keys.put("totem.transport", Value.ofString(totem.transport().word()));
        for (final LinkSettings link : totem.links()) {
            final String prefix = "totem.interface." + link.link() + '.';
            keys.put(prefix + "mcastport", Value.ofU16(link.port()));
            keys.put(prefix + "knet_transport", Value.ofString(link.knetSctp() ? "sctp" : "udp"));
        }
        for (final String key : List.of(KEY, KEY_FILE, SECAUTH)) {
            keys.delete(key);
        }
        if (totem.knet() != null) {
            keys.put("totem.crypto_cipher", Value.ofString(totem.knet().crypto().cipher()));
            keys.put("totem.crypto_hash", Value.ofString(totem.knet().crypto().hash()));
            if (hasKey) {
                keys.put(KEY, Value.ofString("sha256 " + totem.knet().crypto().fingerprint()));
            }
        }
    }

    /** The file's name as it was given. */
    String name() {
        return file.name();
    }

    SortedMap<String, Setting> settings() {
        return settings;
    }

    /** Whether it is the file that has this setting, not a default. */
    boolean sets(final Setting setting) {
        return setting.key().equals(KEY) || file.sets(origin(setting));
    }

    /** Where a setting stands. */
    String where(final Setting setting) {
        return setting.key().equals(KEY) && keyFile != null ? keyFile.toString() : file.where(origin(setting));
    }

    /** The key of the file that a setting comes of: one of them stands for cipher and hash. */
    private String origin(final Setting setting) {
        return setting.key().startsWith("totem.crypto_") && !file.sets(setting.key()) ? SECAUTH : setting.key();
    }

    /**
     * Nodes whose address is one of the loopback interface here, while others on the same link have none of these:
     * nobody reaches them. Installers write such lines into {@code /etc/hosts} for the host's own name.
     */
    List<Finding> hiddenNodes() {
        final List<Finding> findings = new ArrayList<>();
        for (final NodeEntry node : nodes) {
            for (int link = 0; link < node.addresses().size(); link++) {
                final int number = link;
                final InetAddress address = node.addresses().get(link);
                if (isLoopback(address) && nodes.stream().map(other -> other.addresses().get(number))
                    .anyMatch(other -> other != null && !isLoopback(other))) {
                    final String key = "nodelist.node." + node.position() + ".ring" + link + "_addr";
                    findings.add(Finding.warning(key, node.ringAddresses().get(link) + " resolves to " + AddressText.of(address)
                        + " on this host (" + file.where(key)
                        + "), which other nodes cannot reach"));
                }
            }
        }
        return findings;
    }

    private static boolean isLoopback(final InetAddress address) {
        return address != null && address.isLoopbackAddress();
    }

    /** Where the key should be that is needed and missing, {@code null} if it is there, or none is needed. */
    Path missingKey() {
        return lacksKey ? keyFile : null;
    }
}
