package org.gatun.engine.config.model;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An entry of the nodelist. Immutable.
 *
 * @param position the N in {@code nodelist.node.N}
 * @param nodeId the unsigned node id, or 0 for none. With udp and udpu, it defaults to the IPv4 address
 * @param name the node name, or {@code null}
 * @param ringAddresses the configured addresses of all 8 links, with {@code null} where the node is not on a link
 * @param addresses the same addresses, resolved. In an embedded engine, a peer's address is also {@code null} until
 *     its name resolves
 * @param quorumVotes the node's quorum votes
 */
public record NodeEntry(
        int position,
        int nodeId,
        String name,
        List<String> ringAddresses,
        List<InetAddress> addresses,
        int quorumVotes) {
    /** Also matches malformed literals, which will never resolve. */
    private static final Pattern ADDRESS_LITERAL = Pattern.compile("[0-9.]*|.*:.*");

    /** Returns whether the node has an address on the link. */
    public boolean isOnLink(final int link) {
        return ringAddresses.get(link) != null;
    }

    /** Returns whether the node is configured on the link with a host name rather than an address literal. */
    public boolean hasHostName(final int link) {
        return isOnLink(link)
                && !ADDRESS_LITERAL.matcher(ringAddresses.get(link)).matches();
    }

    /** Returns a copy with a different resolved address on one link. */
    public NodeEntry withAddress(final int link, final InetAddress address) {
        final List<InetAddress> changed = new ArrayList<>(addresses);
        changed.set(link, address);
        return new NodeEntry(position, nodeId, name, ringAddresses, Collections.unmodifiableList(changed), quorumVotes);
    }

    /** Returns the full name of one of this node's keys. */
    public String key(final String keyName) {
        return "nodelist.node." + position + '.' + keyName;
    }

    /** Returns the full name of the key that sets this node's address on a link. */
    public String addressKey(final int link) {
        return key("ring" + link + "_addr");
    }
}
