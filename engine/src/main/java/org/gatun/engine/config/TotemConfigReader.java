package org.gatun.engine.config;

import static org.gatun.engine.config.parser.ConfigurationException.EXIT_CONFIGURATION;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.IpVersion;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.model.NozzleSettings;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.SharedKey;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Reads {@link TotemSettings} from a configuration file, writes derived keys back to its map, and validates the
 * settings in the same order as corosync.
 */
public final class TotemConfigReader {
    private static final int IPV6_UDP_HEADERS = 48;

    /** The smallest frame size in bytes that leaves space for data. C corosync has no such limit and fails later. */
    private static final int NET_MTU_MIN = 200;
    /** The largest frame size in bytes. */
    private static final int NET_MTU_MAX = 65536;

    private static final String CANNOT_FOLLOW =
            "; only the Java implementation of the knet transport can start before a peer's name resolves";

    private final ConfigFile file;
    private final HostResolver host;
    private final TotemSettings before;
    /** The local node id, or 0 to detect it. */
    private final int self;

    /** Whether peers' host names may be unresolved, provided that the transport can follow them. */
    private final boolean allowsUnresolvedPeers;

    private final List<String> warnings = new ArrayList<>();

    /** Creates a reader for startup that finds the local node by the host's names and addresses. */
    public TotemConfigReader(final ConfigFile file, final HostResolver host) {
        this(file, host, null, 0, /* allowsUnresolvedPeers= */ false);
    }

    /** Creates a reader. For a reload, {@code before} holds the running engine's settings; otherwise it is null. */
    TotemConfigReader(
            final ConfigFile file,
            final HostResolver host,
            final TotemSettings before,
            final int self,
            final boolean allowsUnresolvedPeers) {
        this.file = file;
        this.host = host;
        this.before = before;
        this.self = self;
        this.allowsUnresolvedPeers = allowsUnresolvedPeers;
    }

    /**
     * Returns a reader for the startup of an embedded engine. With the Java implementation of knet, it accepts peers
     * whose host names do not resolve yet.
     *
     * @param nodeId the local node id, or 0 to find it by the host's names and addresses
     */
    public static TotemConfigReader forEmbeddedEngine(
            final ConfigFile file, final HostResolver host, final int nodeId) {
        return new TotemConfigReader(file, host, null, nodeId, /* allowsUnresolvedPeers= */ true);
    }

    /** Returns warnings about ignored or deprecated settings, for the caller to log. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Reads and validates the settings.
     *
     * @throws ConfigurationException with exit status 8 and a message that names the key, file and line
     */
    public TotemSettings read() throws ConfigurationException {
        final ConfigMap keys = file.keys();
        final TransportKind transport =
                TransportKind.valueOf(file.choice(EXIT_CONFIGURATION, "totem.transport", "knet", "knet", "udpu", "udp")
                        .toUpperCase(Locale.ROOT));
        final IpVersion ipVersion =
                IpVersion.of(keys.getString("totem.ip_version", transport == TransportKind.UDP ? "ipv4" : "ipv6-4"));
        final SharedKey inUse = before == null ? SharedKey.NONE : before.key();
        final CryptoSettings crypto = CryptoConfigReader.read(file, transport, inUse);
        try {
            return read(transport, ipVersion, crypto);
        } catch (final ConfigurationException e) {
            crypto.key().eraseUnless(inUse);
            throw e;
        }
    }

    private TotemSettings read(final TransportKind transport, final IpVersion ipVersion, final CryptoSettings crypto)
            throws ConfigurationException {
        final ConfigMap keys = file.keys();
        if (keys.get("totem.nodeid") != null) {
            warnings.add("Ignoring totem.nodeid: the node id comes from the nodelist or is derived from the address.");
        }

        final NodelistReader nodelist = new NodelistReader(
                file,
                transport,
                ipVersion,
                host,
                allowsUnresolvedPeers,
                before == null ? Map.of() : before.resolvedNames());
        final List<NodeEntry> nodes =
                nodelist.read().stream().map(this::keepFollowedAddresses).toList();
        final LinkConfigReader linkReader = new LinkConfigReader(file, transport, ipVersion, host, warnings);
        final List<Integer> numbers = linkReader.configured(nodes);
        if (!nodes.isEmpty()) {
            linkReader.warnAboutLegacyKeys();
        }
        if (numbers.isEmpty()) {
            throw file.invalid(
                    "nodelist.node.0.ring0_addr",
                    "no link is configured: add a nodelist with addresses or an interface section");
        }
        final NodeEntry local = local(nodes);
        keys.put("nodelist.local_node_pos", ConfigValue.ofU32(local.position()));

        checkResolved(nodelist, local, link -> false, "");
        final TotemTunables tunables = TotemTunables.of(keys, members(nodes, 0));
        final List<LinkSettings> links = new ArrayList<>(numbers.size());
        for (final int number : numbers) {
            links.add(linkReader.read(number, local, tunables.token()));
        }
        if (allowsUnresolvedPeers) {
            final boolean follows =
                    transport == TransportKind.KNET && GatunSettings.read(file).usesJavaKnet(links);
            for (final NodeEntry node : nodes) {
                checkResolved(
                        nodelist, node, follows ? node::hasHostName : link -> false, follows ? "" : CANNOT_FOLLOW);
            }
        }
        for (final LinkSettings link : links) {
            linkReader.check(link);
        }
        linkReader.warnAboutPortability(links);
        final long version = keys.getU32("totem.version", 0);
        if (version != 2) {
            throw file.invalid("totem.version", "must be 2, but is " + version);
        }
        tunables.check(file::invalid);
        checkNodes(nodes, numbers);
        final String linkMode =
                file.choice(EXIT_CONFIGURATION, "totem.link_mode", "passive", "passive", "active", "rr");
        checkTransport(transport, links, local);
        checkKnetImplementation(transport, links, crypto);
        return new TotemSettings(
                transport,
                keys.getString("totem.cluster_name"),
                keys.getU64("totem.config_version", 0),
                tunables,
                new TotemParameters(
                        local.nodeId(),
                        netMtu(transport, links.getFirst()) - TotemParameters.TWO_MCAST_HEADERS,
                        tunables,
                        nodes.stream().collect(Collectors.toMap(NodeEntry::nodeId, NodeEntry::quorumVotes, Math::max)),
                        QuorumSettings.of(keys).tieBreaker()),
                nodes,
                local,
                List.copyOf(links),
                transport == TransportKind.KNET ? tunables.knet(linkMode, crypto, NozzleSettings.of(file)) : null);
    }

    /**
     * Returns a reloaded peer with the current address of each host name that is unchanged. A reload must not move a
     * link that is up, nor fail because a peer has moved.
     */
    private NodeEntry keepFollowedAddresses(final NodeEntry node) {
        if (before == null || !allowsUnresolvedPeers || node.nodeId() == self) {
            return node;
        }
        final NodeEntry old = Objects.requireNonNullElse(before.node(node.nodeId()), node);
        NodeEntry kept = node;
        for (int link = 0; link < NodelistReader.LINKS_MAX; link++) {
            final InetAddress current = old.addresses().get(link);
            final boolean sameName = Objects.equals(
                    old.ringAddresses().get(link), node.ringAddresses().get(link));
            // A new name that does not resolve yet keeps the current address, too.
            if (node.hasHostName(link)
                    && current != null
                    && (sameName || node.addresses().get(link) == null)) {
                kept = kept.withAddress(link, current);
            }
        }
        return kept;
    }

    private void checkResolved(
            final NodelistReader nodelist,
            final NodeEntry node,
            final IntPredicate mayBeUnresolved,
            final String advice)
            throws ConfigurationException {
        for (int link = 0; link < NodelistReader.LINKS_MAX; link++) {
            if (node.isOnLink(link) && node.addresses().get(link) == null && !mayBeUnresolved.test(link)) {
                throw file.invalid(
                        node.addressKey(link),
                        nodelist.unresolved(node.ringAddresses().get(link)) + advice);
            }
        }
    }

    private void checkKnetImplementation(
            final TransportKind transport, final List<LinkSettings> links, final CryptoSettings crypto)
            throws ConfigurationException {
        final GatunSettings gatun = GatunSettings.read(file);
        final boolean isJavaKnet = transport == TransportKind.KNET && gatun.usesJavaKnet(links);
        for (final LinkSettings link : links) {
            if (isJavaKnet && link.knetSctp()) {
                throw file.invalid(
                        "totem.interface." + link.link() + ".knet_transport",
                        "sctp requires gatun.knet_implementation: libknet");
            }
        }
        final boolean needsSessions = gatun.sessions().mode() == SessionSettings.Mode.REQUIRED;
        if (needsSessions && !isJavaKnet) {
            throw file.invalid("gatun.session_keys", "required needs transport: knet, without libknet or SCTP links");
        }
        if (needsSessions && !crypto.isEnabled()) {
            throw file.invalid("gatun.session_keys", "required needs totem.crypto_cipher and totem.crypto_hash");
        }
    }

    private NodeEntry local(final List<NodeEntry> nodes) throws ConfigurationException {
        if (self == 0) {
            return new LocalNodeFinder(host, nodes)
                    .find()
                    .orElseThrow(() -> file.invalid(
                            "nodelist",
                            "no node in the nodelist matches this host's name (" + host.nodeName()
                                    + ") or any of its interface addresses"));
        }
        final String advice = before == null ? "" : ": to remove a node from the cluster, stop its engine";
        return nodes.stream()
                .filter(node -> node.nodeId() == self)
                .findFirst()
                .orElseThrow(() -> file.invalid(
                        "nodelist", "this node, " + Integer.toUnsignedString(self) + ", is missing" + advice));
    }

    /** Returns the maximum length of a frame, also of one that a recovery has encapsulated. */
    private int netMtu(final TransportKind transport, final LinkSettings link) throws ConfigurationException {
        final long configured = file.keys().getU32("totem.netmtu", 0);
        if (configured != 0 && (configured < NET_MTU_MIN || configured > NET_MTU_MAX)) {
            throw file.invalid(
                    "totem.netmtu",
                    "must be in the range " + NET_MTU_MIN + ".." + NET_MTU_MAX + " bytes, but is " + configured);
        }
        final int mtu = configured == 0 ? transport.defaultMtu() : (int) configured;
        // Over IPv4, the headers fit into the space that is reserved for the encapsulation.
        final boolean needsSpaceForHeaders =
                transport != TransportKind.KNET && link.bindAddress() instanceof Inet6Address;
        return needsSpaceForHeaders ? Math.max(NET_MTU_MIN, mtu - IPV6_UDP_HEADERS) : mtu;
    }

    private void checkNodes(final List<NodeEntry> nodes, final List<Integer> links) throws ConfigurationException {
        if (nodes.size() > NodeIds.MAX) {
            throw file.invalid(
                    "nodelist", "has " + nodes.size() + " nodes, but a ring supports at most " + NodeIds.MAX);
        }
        if (links.size() > 1) {
            checkLinksOfNodes(nodes, links);
        }
        for (final int link : links) {
            checkFamily(nodes, link);
        }
        final Map<Integer, NodeEntry> byId = new HashMap<>();
        for (final NodeEntry node : nodes) {
            if (node.nodeId() != 0 && byId.put(node.nodeId(), node) != null) {
                throw file.invalid(
                        node.key("nodeid"), "node id " + Integer.toUnsignedString(node.nodeId()) + " appears twice");
            }
        }
    }

    private void checkLinksOfNodes(final List<NodeEntry> nodes, final List<Integer> links)
            throws ConfigurationException {
        for (final NodeEntry node : nodes) {
            if (node.name() == null) {
                throw file.invalid(node.key("name"), "is missing: with more than one link every node needs a name");
            }
        }
        final int most =
                links.stream().mapToInt(link -> members(nodes, link)).max().orElse(0);
        for (final int link : links) {
            for (final NodeEntry node : nodes) {
                if (!node.isOnLink(link) && members(nodes, link) < most) {
                    throw file.invalid(node.addressKey(link), "is missing: all nodes need the same number of links");
                }
            }
        }
    }

    private static int members(final List<NodeEntry> nodes, final int link) {
        return (int) nodes.stream().filter(node -> node.isOnLink(link)).count();
    }

    private void checkFamily(final List<NodeEntry> nodes, final int link) throws ConfigurationException {
        InetAddress first = null;
        for (final NodeEntry node : nodes) {
            final InetAddress address = node.addresses().get(link);
            if (first == null) {
                first = address;
            } else if (address != null && first instanceof Inet4Address != address instanceof Inet4Address) {
                throw file.invalid(
                        node.addressKey(link),
                        IpAddressFormatter.of(address) + " has a different address family than "
                                + IpAddressFormatter.of(first) + " on link " + link);
            }
        }
    }

    private void checkTransport(final TransportKind transport, final List<LinkSettings> links, final NodeEntry local)
            throws ConfigurationException {
        if (transport == TransportKind.KNET) {
            return;
        }
        if (links.size() > 1) {
            throw file.invalid(
                    "totem.transport",
                    transport.configValue() + " supports only one link, but " + links.size() + " are configured");
        }
        final int link = links.getFirst().link();
        if (link != 0) {
            // C corosync accepts this, but then finds no other node.
            throw file.invalid(
                    local.addressKey(link),
                    transport.configValue() + " uses only link 0, which is configured with ring0_addr");
        }
        // C corosync detects these two errors only by exiting when the ring starts.
        if (links.getFirst().bindAddress() == null) {
            throw file.invalid(local.key("ring0_addr"), "is required for the local node");
        }
        if (local.nodeId() == 0) {
            throw file.invalid(local.key("nodeid"), "is required for the local node");
        }
    }
}
