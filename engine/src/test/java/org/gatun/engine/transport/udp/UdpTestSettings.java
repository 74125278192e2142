package org.gatun.engine.transport.udp;

import java.net.InetAddress;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.model.TransportKind;

/** Creates the settings that the udp and udpu transports read. */
final class UdpTestSettings {
    private UdpTestSettings() {}

    static TotemSettings unicast(final NodeEntry local, final int port, final List<NodeEntry> nodes) {
        return settings(local, port, nodes, null, "yes");
    }

    static TotemSettings multicast(final NodeEntry local, final int port, final List<NodeEntry> nodes) {
        return settings(local, port, nodes, InetAddress.ofLiteral("239.192.7.7"), "yes");
    }

    /** Returns a copy with {@code block_unlisted_ips: no}. */
    static TotemSettings allowingUnlistedIps(final TotemSettings settings) {
        final LinkSettings link = settings.links().getFirst();
        return settings(settings.localNode(), link.port(), settings.nodes(), link.multicastAddress(), "no");
    }

    private static TotemSettings settings(
            final NodeEntry local,
            final int port,
            final List<NodeEntry> nodes,
            final InetAddress group,
            final String blockUnlistedIps) {
        final ConfigMap keys = new ConfigMap();
        keys.put("totem.block_unlisted_ips", ConfigValue.ofString(blockUnlistedIps));
        final LinkSettings link = new LinkSettings(
                0,
                UdpTestNode.address(local),
                group,
                /* broadcast= */ false,
                port,
                1,
                0,
                /* knetSctp= */ false,
                0,
                0,
                0,
                0,
                0);
        final TransportKind kind = group == null ? TransportKind.UDPU : TransportKind.UDP;
        return new TotemSettings(
                kind, null, 0, TotemTunables.of(keys, nodes.size()), null, nodes, local, List.of(link), null);
    }
}
