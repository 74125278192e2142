package org.gatun;

import java.util.List;

/**
 * The status of a node as seen by the local node. Immutable.
 *
 * @param nodeId the node id, unsigned
 * @param links the links to the node, ordered by link number
 */
public record NodeState(int nodeId, boolean isReachable, List<Link> links) {
    /** Creates a node status with an immutable copy of the links. */
    public NodeState {
        links = List.copyOf(links);
    }

    /**
     * A network link to the node.
     *
     * @param address the node's address on this link
     * @param mtu the maximum packet size in bytes
     */
    public record Link(int number, String address, boolean isConnected, int mtu) {}
}
