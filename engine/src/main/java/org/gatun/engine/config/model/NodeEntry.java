package org.gatun.engine.config.model;

import java.net.InetAddress;
import java.util.List;

/**
 * An entry of the nodelist. Immutable.
 *
 * @param position the N in {@code nodelist.node.N}
 * @param nodeId the unsigned node id, or 0 for none. With udp and udpu, it defaults to the IPv4 address
 * @param name the node name, or {@code null}
 * @param ringAddresses the configured addresses of all 8 links, with {@code null} where the node is not on a link
 * @param addresses the same addresses, resolved
 * @param quorumVotes the node's quorum votes
 */
public record NodeEntry(
        int position,
        int nodeId,
        String name,
        List<String> ringAddresses,
        List<InetAddress> addresses,
        int quorumVotes) {

    /** Returns whether the node has an address on the link. */
    public boolean isOnLink(final int link) {
        return ringAddresses.get(link) != null;
    }
}
