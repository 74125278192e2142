package org.gatun.engine.transport.udp;

import java.net.InetAddress;
import java.util.List;

/** Creates transport parameters for each mode. */
final class UdpTestParameters {
    private UdpTestParameters() {}

    /** Returns parameters for {@code udpu}. */
    static UdpTransportParameters unicast(
            final int nodeId,
            final InetAddress bindAddress,
            final int port,
            final List<UdpMember> members,
            final boolean blockUnlistedIps) {
        return new UdpTransportParameters(
                UdpTransportParameters.Mode.UNICAST, nodeId, bindAddress, port, members, blockUnlistedIps, null, 1, 0);
    }

    /** Returns parameters for {@code udp} with a multicast group. */
    static UdpTransportParameters multicast(
            final int nodeId,
            final InetAddress bindAddress,
            final int port,
            final List<UdpMember> members,
            final boolean blockUnlistedIps,
            final InetAddress multicastAddress,
            final int ttl) {
        return new UdpTransportParameters(
                UdpTransportParameters.Mode.MULTICAST,
                nodeId,
                bindAddress,
                port,
                members,
                blockUnlistedIps,
                multicastAddress,
                ttl,
                0);
    }
}
