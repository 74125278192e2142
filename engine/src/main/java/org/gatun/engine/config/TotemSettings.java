package org.gatun.engine.config;

import java.util.List;

/**
 * The checked {@code totem} section and nodelist. Immutable.
 *
 * @param transport which wire
 * @param ipVersion which addresses of a name are taken
 * @param clusterName {@code null} = none
 * @param configVersion u64, 0 = not compared with other nodes
 * @param tunables what can change while the engine runs, as the file or a client says it
 * @param parameters what follows from that for the ring
 * @param nodes by the alphabetical order of their keys (0, 1, 10, 2)
 * @param localNode our entry of {@code nodes}
 * @param links configured links in ascending order; exactly one on udp and udpu, with a bind address
 * @param knet settings of the knet transport, {@code null} on the others
 */
public record TotemSettings(
    TransportKind transport,
    IpVersion ipVersion,
    String clusterName,
    long configVersion,
    TotemTunables tunables,
    TotemParameters parameters,
    List<NodeEntry> nodes,
    NodeEntry localNode,
    List<LinkSettings> links,
    KnetSettings knet) {
    /** Packets of unknown senders are dropped. */
    public boolean blockUnlistedIps() {
        return tunables.blocksUnlistedIps();
    }

    /** How many nodes have an address on link 0, from which the token timeout derives. */
    public int nodesOnFirstLink() {
        return (int)nodes.stream().filter(node -> node.addresses().getFirst() != null).count();
    }

    /** These settings with other links. */
    TotemSettings withLinks(final List<LinkSettings> newLinks) {
        return new TotemSettings(transport, ipVersion, clusterName, configVersion, tunables,
            parameters, nodes, localNode, newLinks, knet);
    }

    /** Returns the longest time, in milliseconds, that knet takes to bring a working link up again. */
    public int knetLinkRecoveryMs() {
        return Math.clamp(links.stream().mapToLong(link -> (link.knetPongCount() + 1L) * link.knetPingInterval())
            .max().orElse(0), 0, Integer.MAX_VALUE);
    }

    /** These settings with other timers and limits, whose {@link TotemTunables#refusal()} is {@code null}. */
    public TotemSettings with(final TotemTunables others) {
        return new TotemSettings(transport, ipVersion, clusterName, configVersion, others,
            new TotemParameters(localNode.nodeId(), parameters.netMtu(), others, parameters.votes(),
                parameters.tieBreaker()),
            nodes, localNode, links,
            knet == null ? null : others.tune(knet));
    }

    /** Writes the {@code runtime.config.totem} keys, which tell what is in force. */
    public void publish(final ConfigMap map) {
        tunables.publish(map);
        for (final LinkSettings link : links) {
            final String prefix = TotemTunables.IN_FORCE + "interface." + link.link() + '.';
            map.put(prefix + "knet_ping_interval", Value.ofU32(link.knetPingInterval()));
            map.put(prefix + "knet_ping_timeout", Value.ofU32(link.knetPingTimeout()));
        }
    }
}
