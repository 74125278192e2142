package org.gatun.engine.transport;

/**
 * A snapshot of a link from the local node to a node, which may be the local node itself.
 *
 * @param dynamic whether the link was brought up by a packet from a previously unknown address
 * @param mtu the MTU in bytes of message payload
 */
public record LinkState(
        int link, boolean enabled, boolean up, boolean dynamic, int mtu, String source, String destination) {}
