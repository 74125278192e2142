package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;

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

    static CfgNodeStatus of(final MemorySegment response) {
        final List<Link> links = new ArrayList<>(CfgMessages.LINKS_MAX);
        for (int i = 0; i < CfgMessages.LINKS_MAX; i++) {
            final long at = CfgMessages.STATUS_LINKS + (long) i * CfgMessages.LINK_LENGTH;
            links.add(new Link(
                    is(response, at + CfgMessages.LINK_ENABLED),
                    is(response, at + CfgMessages.LINK_CONNECTED),
                    is(response, at + CfgMessages.LINK_DYNAMICALLY_CONNECTED),
                    Marshal.getInt(response, at + CfgMessages.LINK_MTU),
                    Marshal.getText(response, at + CfgMessages.LINK_SOURCE, CfgMessages.LINK_ADDRESS_CAPACITY),
                    Marshal.getText(response, at + CfgMessages.LINK_DESTINATION, CfgMessages.LINK_ADDRESS_CAPACITY)));
        }
        return new CfgNodeStatus(
                Marshal.getInt(response, CfgMessages.STATUS_NODE_ID),
                is(response, CfgMessages.STATUS_REACHABLE),
                is(response, CfgMessages.STATUS_REMOTE),
                is(response, CfgMessages.STATUS_EXTERNAL),
                Marshal.getU8(response, CfgMessages.STATUS_ONWIRE_MIN),
                Marshal.getU8(response, CfgMessages.STATUS_ONWIRE_MAX),
                Marshal.getU8(response, CfgMessages.STATUS_ONWIRE_VERSION),
                List.copyOf(links));
    }

    private static boolean is(final MemorySegment segment, final long offset) {
        return Marshal.getU8(segment, offset) != 0;
    }
}
