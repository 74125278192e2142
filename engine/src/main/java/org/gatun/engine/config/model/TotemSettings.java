package org.gatun.engine.config.model;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;

/**
 * The validated {@code totem} section and nodelist. Immutable.
 *
 * @param transport the network transport
 * @param clusterName the cluster name, or {@code null}
 * @param configVersion the unsigned configuration version, or 0 not to compare it with other nodes
 * @param tunables the values that can change at run time, as set by the file or a client
 * @param parameters the ring parameters derived from the tunables
 * @param nodes the nodes in the lexicographic order of their keys (0, 1, 10, 2)
 * @param localNode the local node's entry
 * @param links the configured links in ascending order; with udp and udpu, exactly one, which has a bind address
 * @param knet the knet settings, or {@code null} for other transports
 */
public record TotemSettings(
        TransportKind transport,
        String clusterName,
        long configVersion,
        TotemTunables tunables,
        TotemParameters parameters,
        List<NodeEntry> nodes,
        NodeEntry localNode,
        List<LinkSettings> links,
        KnetSettings knet) {
    /** Returns whether packets from unconfigured senders are dropped. */
    public boolean blockUnlistedIps() {
        return tunables.blocksUnlistedIps();
    }

    /** Returns the secret key, or {@link SharedKey#NONE} if the ring uses no crypto. */
    public SharedKey key() {
        return knet == null ? SharedKey.NONE : knet.crypto().key();
    }

    /** Returns the number of nodes with an address on link 0, which determines the token timeout. */
    public int nodesOnFirstLink() {
        return (int) nodes.stream().filter(node -> node.isOnLink(0)).count();
    }

    /** Returns a copy with a different resolved address for one link of a peer. */
    public TotemSettings withPeerAddress(final int nodeId, final int link, final InetAddress address) {
        final List<NodeEntry> moved = nodes.stream()
                .map(node -> node.nodeId() == nodeId ? node.withAddress(link, address) : node)
                .toList();
        return new TotemSettings(
                transport, clusterName, configVersion, tunables, parameters, moved, localNode, links, knet);
    }

    /** Returns the host names of the nodelist that have resolved, with their addresses. */
    public Map<String, InetAddress> resolvedNames() {
        final Map<String, InetAddress> names = new LinkedHashMap<>();
        for (final NodeEntry node : nodes) {
            for (int link = 0; link < node.addresses().size(); link++) {
                if (node.addresses().get(link) != null && node.hasHostName(link)) {
                    names.put(node.ringAddresses().get(link), node.addresses().get(link));
                }
            }
        }
        return names;
    }

    /** Returns a copy with different links. */
    public TotemSettings withLinks(final List<LinkSettings> newLinks) {
        return new TotemSettings(
                transport, clusterName, configVersion, tunables, parameters, nodes, localNode, newLinks, knet);
    }

    /** Returns the longest time, in milliseconds, that knet takes to bring a working link up again. */
    public int knetLinkRecoveryMs() {
        return Math.clamp(
                links.stream()
                        .mapToLong(link -> (link.knetPongCount() + 1L) * link.knetPingInterval())
                        .max()
                        .orElse(0),
                0,
                Integer.MAX_VALUE);
    }

    /** Returns a copy with different timers and limits, which must have passed {@link TotemTunables#check}. */
    public TotemSettings with(final TotemTunables others) {
        final TotemParameters derived = new TotemParameters(
                localNode.nodeId(), parameters.netMtu(), others, parameters.votes(), parameters.tieBreaker());
        final KnetSettings tuned = knet == null ? null : others.tune(knet);
        return new TotemSettings(
                transport, clusterName, configVersion, others, derived, nodes, localNode, links, tuned);
    }

    /** Publishes the effective values as {@code runtime.config.totem} keys. */
    public void publish(final ConfigMap map) {
        tunables.publish(map);
        for (final LinkSettings link : links) {
            final String prefix = TotemTunables.EFFECTIVE_PREFIX + "interface." + link.link() + '.';
            map.put(prefix + "knet_ping_interval", ConfigValue.ofU32(link.knetPingInterval()));
            map.put(prefix + "knet_ping_timeout", ConfigValue.ofU32(link.knetPingTimeout()));
            if (transport == TransportKind.KNET) {
                map.put(prefix + "mcastport", ConfigValue.ofU16(link.port()));
            }
        }
    }

    /** Returns the entry of a node, or {@code null} if it is not in the nodelist. */
    public NodeEntry node(final int nodeId) {
        for (final NodeEntry node : nodes) {
            if (node.nodeId() == nodeId) {
                return node;
            }
        }
        return null;
    }
}
