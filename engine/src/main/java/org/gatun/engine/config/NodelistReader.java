package org.gatun.engine.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.DecimalParser;
import org.gatun.engine.config.model.IpVersion;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Reads the nodelist: resolves addresses, derives missing node ids and writes the derived values back to the map.
 *
 * @param allowsUnresolved whether an address that does not resolve is read as {@code null} instead of failing
 * @param inUse the addresses that a running engine uses, by host name
 */
record NodelistReader(
        ConfigFile file,
        TransportKind transport,
        IpVersion ipVersion,
        HostResolver host,
        boolean allowsUnresolved,
        Map<String, InetAddress> inUse) {
    static final int LINKS_MAX = 8;

    private static final String PREFIX = "nodelist.node.";
    private static final long KNET_NODE_ID_MAX = 65535;
    /** Captures the section of a key, and the link if the key is an address. */
    private static final Pattern KEY = Pattern.compile("nodelist\\.node\\.([^.]*)\\.(?:ring(.+)_addr|.*)");

    /** Returns the nodes in the lexicographic order of their keys. */
    List<NodeEntry> read() throws ConfigurationException {
        final TreeMap<String, String[]> rings = new TreeMap<>();
        for (final String key : file.keys().list(PREFIX)) {
            final Matcher parts = KEY.matcher(key);
            if (!parts.matches() || DecimalParser.index(parts.group(1)) < 0) {
                // A key of a section such as "node.x", which corosync does not treat as a node either.
                continue;
            }
            final String[] addresses = rings.computeIfAbsent(parts.group(1), number -> new String[LINKS_MAX]);
            final int link = parts.group(2) == null ? -1 : DecimalParser.index(parts.group(2));
            if (link >= LINKS_MAX) {
                throw file.invalid(key, "the highest link number is " + (LINKS_MAX - 1));
            }
            if (link >= 0) {
                addresses[link] = file.keys().getString(key);
            }
        }
        final List<NodeEntry> nodes = new ArrayList<>(rings.size());
        for (final var entry : rings.entrySet()) {
            nodes.add(node(entry.getKey(), entry.getValue()));
        }
        return nodes;
    }

    private NodeEntry node(final String number, final String[] ringAddresses) throws ConfigurationException {
        final String prefix = PREFIX + number + '.';
        final InetAddress[] addresses = new InetAddress[LINKS_MAX];
        for (int link = 0; link < LINKS_MAX; link++) {
            if (ringAddresses[link] != null) {
                addresses[link] = resolve(ringAddresses[link]);
                if (addresses[link] == null && !allowsUnresolved) {
                    throw file.invalid(prefix + "ring" + link + "_addr", unresolved(ringAddresses[link]));
                }
            }
        }
        return new NodeEntry(
                Integer.parseInt(number),
                nodeId(prefix, addresses[0]),
                file.keys().getString(prefix + "name"),
                Collections.unmodifiableList(Arrays.asList(ringAddresses)),
                Collections.unmodifiableList(Arrays.asList(addresses)),
                (int) file.keys().getU32(prefix + "quorum_votes", 1));
    }

    /** Prefers the address in use while the name still has it, because a name server may rotate the order. */
    private InetAddress resolve(final String name) {
        return ipVersion.choose(host.resolve(name).stream()
                .sorted(Comparator.comparing(address -> !address.equals(inUse.get(name))))
                .toList());
    }

    /** Returns the error text for an address that does not resolve. */
    String unresolved(final String address) {
        return '"' + address + "\" cannot be resolved to an address for ip_version " + ipVersion.configValue();
    }

    private int nodeId(final String prefix, final InetAddress address) throws ConfigurationException {
        final String key = prefix + "nodeid";
        final long configured = file.keys().getU32(key, 0);
        if (transport == TransportKind.KNET) {
            if (configured == 0) {
                throw file.invalid(key, "knet requires an explicit node id");
            }
            if (configured > KNET_NODE_ID_MAX) {
                throw file.invalid(
                        key, "knet supports node ids up to " + KNET_NODE_ID_MAX + ", but this is " + configured);
            }
        }
        if (configured != 0 || address == null) {
            return (int) configured;
        }
        if (!(address instanceof Inet4Address)) {
            throw file.invalid(key, "a node with an IPv6 address requires an explicit node id");
        }
        int derived = ByteBuffer.wrap(address.getAddress()).getInt();
        if ("yes".equals(file.keys().getString("totem.clear_node_high_bit"))) {
            derived &= Integer.MAX_VALUE;
        }
        file.keys().put(key, ConfigValue.ofU32(derived));
        return derived;
    }
}
