package org.gatun.engine.transport.udp;

import java.net.InetAddress;
import java.util.List;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;

/**
 * The validated configuration of a {@code udp} or {@code udpu} transport. Immutable.
 *
 * @param mode the transport mode
 * @param nodeId the local node id
 * @param bindAddress the local node's nodelist address, or a network address for {@code udp} with {@code bindnetaddr}
 * @param port {@code mcastport}, 2 to 65535; {@code udp} also uses the port below it
 * @param members all nodes in nodelist order, including the local one; their addresses must be of the bind address's
 *     family
 * @param blockUnlistedIps for {@code udpu}, whether to drop datagrams from unlisted source addresses; for {@code udp},
 *     whether to apply the {@link MulticastSourceFilter}
 * @param multicastAddress the group for {@code udp} with multicast, otherwise ignored
 * @param ttl the TTL or hop limit for {@code udp} with multicast, 0 to 255
 * @param dscp the differentiated services code point of outgoing packets, or 0 for none
 */
public record UdpTransportParameters(
        Mode mode,
        int nodeId,
        InetAddress bindAddress,
        int port,
        List<UdpMember> members,
        boolean blockUnlistedIps,
        InetAddress multicastAddress,
        int ttl,
        int dscp) {

    /** How a frame is sent to all nodes. */
    public enum Mode {
        /** {@code transport: udpu}: one unicast copy to each member. */
        UNICAST,
        /** {@code transport: udp}: IP multicast to a group. */
        MULTICAST,
        /** {@code transport: udp} with {@code broadcast: yes}, IPv4 only. */
        BROADCAST
    }

    public UdpTransportParameters {
        members = List.copyOf(members);
    }

    /** Returns the parameters of the only link of a {@code udp} or {@code udpu} configuration. */
    public static UdpTransportParameters of(final TotemSettings settings) {
        final LinkSettings link = settings.links().getFirst();
        final Mode toGroup = link.broadcast() ? Mode.BROADCAST : Mode.MULTICAST;
        return new UdpTransportParameters(
                settings.transport() == TransportKind.UDPU ? Mode.UNICAST : toGroup,
                settings.localNode().nodeId(),
                link.bindAddress(),
                link.port(),
                UdpMember.of(settings),
                settings.blockUnlistedIps(),
                link.multicastAddress(),
                link.ttl(),
                link.dscp());
    }
}
