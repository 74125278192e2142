package org.gatun.client;

import java.util.List;

/**
 * The status of a node as seen by the local node.
 *
 * @param nodeId the node id, unsigned
 * @param onwireMin the lowest knet protocol version that both nodes support, or 0 without knet
 * @param onwireMax the highest such version
 * @param onwireVersion the version in use
 * @param links every possible link, indexed by link number
 */
public record CfgNodeStatus(
        int nodeId,
        boolean isReachable,
        boolean isRemote,
        boolean isExternal,
        int onwireMin,
        int onwireMax,
        int onwireVersion,
        List<Link> links) {
    /**
     * A network link to the node.
     *
     * @param mtu the MTU in bytes
     * @param source the source address; undefined if the link is disabled
     * @param destination the destination address; empty without knet, and undefined if the link is disabled
     */
    public record Link(
            boolean isEnabled,
            boolean isConnected,
            boolean isDynamicallyConnected,
            int mtu,
            String source,
            String destination) {}
}
