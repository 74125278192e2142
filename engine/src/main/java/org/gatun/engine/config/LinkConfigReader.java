package org.gatun.engine.config;

import static org.gatun.engine.config.parser.ConfigurationException.EXIT_CONFIGURATION;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.DecimalParser;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.IpVersion;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Reads the link settings and writes derived values back to the map.
 *
 * @param warnings collects the warnings
 */
record LinkConfigReader(
        ConfigFile file, TransportKind transport, IpVersion ipVersion, HostResolver host, List<String> warnings) {
    private static final String PREFIX = "totem.interface.";
    private static final int PORT = 5405;
    private static final int PORT_MIN = 2;
    /** libknet's timer resolution in milliseconds. Since version 1.27 it rejects a shorter ping timeout. */
    private static final int LIBKNET_PING_TIMEOUT_MIN = 200;

    /** Returns the numbers of the links defined by an interface section or a node address, in ascending order. */
    List<Integer> configured(final List<NodeEntry> nodes) throws ConfigurationException {
        final Set<Integer> sections = new HashSet<>();
        final boolean hasAddresses = nodes.stream()
                .anyMatch(node -> IntStream.range(0, NodelistReader.LINKS_MAX).anyMatch(node::isOnLink));
        for (final String key : file.keys().list(PREFIX)) {
            final int dot = key.indexOf('.', PREFIX.length());
            final int link = dot < 0 ? -1 : DecimalParser.index(key.substring(PREFIX.length(), dot));
            if (link >= NodelistReader.LINKS_MAX) {
                throw file.invalid(key, "the highest link number is " + (NodelistReader.LINKS_MAX - 1));
            }
            if (link >= 0 && hasAddresses && nodes.stream().noneMatch(node -> node.isOnLink(link))) {
                throw file.invalid(
                        key,
                        "is in a leftover interface section: no node has a ring" + link
                                + "_addr. Remove the section, or give every node that address");
            }
            sections.add(link);
        }
        return IntStream.range(0, NodelistReader.LINKS_MAX)
                .filter(link -> sections.contains(link) || nodes.stream().anyMatch(node -> node.isOnLink(link)))
                .boxed()
                .toList();
    }

    /** Adds warnings for legacy settings that the nodelist overrides. */
    void warnAboutLegacyKeys() {
        final List<String> keys = file.keys().list(PREFIX);
        if (keys.stream().anyMatch(key -> key.contains(".member."))) {
            warnings.add("Ignoring member sections because a nodelist is configured.");
        }
        if (keys.stream().anyMatch(key -> key.endsWith(".bindnetaddr"))) {
            warnings.add("Ignoring bindnetaddr in interface sections because a nodelist is configured.");
        }
    }

    LinkSettings read(final int link, final NodeEntry local, final long token) throws ConfigurationException {
        final ConfigMap keys = file.keys();
        final String prefix = PREFIX + link + '.';
        final InetAddress bindAddress = local.addresses().get(link);
        if (bindAddress != null) {
            keys.put(
                    prefix + "bindnetaddr",
                    ConfigValue.ofString(local.ringAddresses().get(link)));
        }
        final boolean broadcast = "yes".equals(keys.getString(prefix + "broadcast"));
        final String knetTransport = file.choice(EXIT_CONFIGURATION, prefix + "knet_transport", "udp", "udp", "sctp");
        if (transport == TransportKind.UDP) {
            publishDefaults(prefix, link, broadcast);
        }
        final int port = keys.getU16(prefix + "mcastport", 0);
        final int pongCount = nonZero(prefix + "knet_pong_count", 2);
        return new LinkSettings(
                link,
                bindAddress,
                transport == TransportKind.UDP && !broadcast && bindAddress != null
                        ? multicastAddress(prefix, link, bindAddress)
                        : null,
                broadcast,
                port != 0 ? port : defaultPort(link, broadcast),
                keys.getU8(prefix + "ttl", 1),
                keys.getU8(prefix + "knet_link_priority", 1),
                "sctp".equals(knetTransport),
                nonZero(prefix + "knet_ping_interval", token / (2L * pongCount)),
                nonZero(prefix + "knet_ping_timeout", token / pongCount),
                nonZero(prefix + "knet_ping_precision", 2048),
                pongCount,
                keys.getU8("totem.ip_dscp", 0));
    }

    /** Adds warnings for link settings that newer versions of C corosync do not support. */
    void warnAboutPortability(final List<LinkSettings> links) {
        if (transport != TransportKind.KNET) {
            return;
        }
        if (links.stream().anyMatch(LinkSettings::knetSctp)) {
            warnings.add("SCTP transport is deprecated and will be removed in a future release.");
        }
        if (links.stream().anyMatch(link -> link.knetPingTimeout() < LIBKNET_PING_TIMEOUT_MIN)) {
            warnings.add("A knet_ping_timeout is below 200 ms: C corosync 3.1.8 and later do not start with it.");
        }
    }

    /** Rejects link settings that the transport does not support. */
    void check(final LinkSettings link) throws ConfigurationException {
        final String prefix = PREFIX + link.link() + '.';
        if (transport == TransportKind.UDP && !link.broadcast() && link.multicastAddress() == null) {
            throw file.invalid(
                    prefix + "mcastaddr",
                    "is missing, and there is no totem.cluster_name to derive the multicast address from");
        }
        if (transport != TransportKind.UDP && link.ttl() != 1) {
            throw file.invalid(prefix + "ttl", "is supported only by the udp transport");
        }
        if (transport != TransportKind.KNET && link.knetPriority() > 1) {
            throw file.invalid(prefix + "knet_link_priority", "is supported only by the knet transport");
        }
        if (transport == TransportKind.KNET && link.knetPingInterval() == 0) {
            throw file.invalid(
                    prefix + "knet_pong_count",
                    "is too high: this many pings must fit into half the token timeout, which makes the ping interval 0");
        }
        if (transport != TransportKind.KNET && link.port() < PORT_MIN) {
            throw file.invalid(
                    prefix + "mcastport",
                    "must be at least " + PORT_MIN + ", because the next lower port is also used");
        }
        if (link.broadcast() && transport == TransportKind.UDP && !(link.bindAddress() instanceof Inet4Address)) {
            throw file.invalid(prefix + "broadcast", "requires this node to have an IPv4 address");
        }
        final InetAddress group = link.multicastAddress();
        if (group == null) {
            return;
        }
        if (group instanceof Inet4Address != link.bindAddress() instanceof Inet4Address) {
            throw file.invalid(
                    prefix + "mcastaddr",
                    IpAddressFormatter.of(group) + " has a different address family than "
                            + IpAddressFormatter.of(link.bindAddress()));
        }
        if (!group.isMulticastAddress()) {
            throw file.invalid(prefix + "mcastaddr", IpAddressFormatter.of(group) + " is not a multicast address");
        }
    }

    private void publishDefaults(final String prefix, final int link, final boolean broadcast) {
        final ConfigMap keys = file.keys();
        if (keys.get(prefix + "mcastport") == null) {
            keys.put(prefix + "mcastport", ConfigValue.ofU16(defaultPort(link, broadcast)));
        }
        if (broadcast && keys.get(prefix + "mcastaddr") == null) {
            keys.put(prefix + "mcastaddr", ConfigValue.ofString("255.255.255.255"));
        }
    }

    private static int defaultPort(final int link, final boolean broadcast) {
        return PORT + (broadcast ? 2 * link : link);
    }

    private InetAddress multicastAddress(final String prefix, final int link, final InetAddress bindAddress)
            throws ConfigurationException {
        String text = file.keys().getString(prefix + "mcastaddr");
        if (text == null) {
            final ConfigValue clusterName = file.keys().get("totem.cluster_name");
            if (clusterName == null) {
                return null;
            }
            text = deriveMulticastAddress(clusterName, link, bindAddress);
            file.keys().put(prefix + "mcastaddr", ConfigValue.ofString(text));
        }
        final InetAddress address = ipVersion.choose(host.resolve(text));
        if (address == null) {
            throw file.invalid(
                    prefix + "mcastaddr",
                    '"' + text + "\" is not a valid address for ip_version " + ipVersion.configValue());
        }
        return address;
    }

    /**
     * Returns the default group, 239.192.x.y or ff15::x, depending on the family of the local address. The result is
     * the same on every node.
     */
    static String deriveMulticastAddress(final ConfigValue clusterName, final int link, final InetAddress bindAddress) {
        int hash = 0;
        // Hash the raw bytes, which need not be UTF-8, without the terminating NUL.
        final byte[] bytes = clusterName.toBytes();
        for (int i = 0; i < bytes.length - 1; i++) {
            hash = 2 * hash + bytes[i];
        }
        final int id = hash + link & 0xffff;
        // The last byte is taken modulo 255, not 256: the C engine does so, and all nodes must agree.
        return bindAddress instanceof Inet4Address
                ? "239.192." + id / 256 + '.' + id % 255
                : "ff15::" + Integer.toHexString(id);
    }

    private int nonZero(final String key, final long defaultValue) {
        final long value = file.keys().getU32(key, 0);
        return (int) Math.min(value == 0 ? defaultValue : value, Integer.MAX_VALUE);
    }
}
