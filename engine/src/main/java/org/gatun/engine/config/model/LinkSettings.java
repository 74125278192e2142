package org.gatun.engine.config.model;

import java.net.InetAddress;

/**
 * The settings of one link of the local node. Times are in milliseconds. Immutable.
 *
 * @param link the link number, 0..7
 * @param bindAddress the local address, or {@code null} if the node has none on this link (knet only)
 * @param multicastAddress udp: the multicast group; {@code null} with broadcast and for other transports
 * @param broadcast udp: whether to send to 255.255.255.255 instead
 * @param port the UDP port, which is the same on all nodes
 * @param ttl udp: the time to live of multicast packets
 * @param knetPriority knet: the priority; passive mode prefers higher values
 * @param knetSctp knet: whether to use SCTP instead of UDP
 * @param knetPingInterval knet: the time between pings
 * @param knetPingTimeout knet: the time without a pong after which the link is down
 * @param knetPingPrecision knet: the weight of the latency average
 * @param knetPongCount knet: the number of pongs after which the link is up
 * @param dscp the differentiated services code point of outgoing packets, or 0 for the transport's default
 */
public record LinkSettings(
        int link,
        InetAddress bindAddress,
        InetAddress multicastAddress,
        boolean broadcast,
        int port,
        int ttl,
        int knetPriority,
        boolean knetSctp,
        int knetPingInterval,
        int knetPingTimeout,
        int knetPingPrecision,
        int knetPongCount,
        int dscp) {
    /** Returns a copy with the given port and the other link's multicast address, broadcast flag, TTL and DSCP. */
    public LinkSettings withSocketOf(final LinkSettings other, final int newPort) {
        return new LinkSettings(
                link,
                bindAddress,
                other.multicastAddress,
                other.broadcast,
                newPort,
                other.ttl,
                knetPriority,
                knetSctp,
                knetPingInterval,
                knetPingTimeout,
                knetPingPrecision,
                knetPongCount,
                other.dscp);
    }
}
