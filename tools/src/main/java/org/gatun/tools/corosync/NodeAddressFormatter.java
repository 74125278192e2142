package org.gatun.tools.corosync;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.gatun.client.Cfg;
import org.gatun.client.CsException;

/** Formats node addresses. */
final class NodeAddressFormatter {
    private NodeAddressFormatter() {}

    static String text(final List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(" "));
    }

    /** Returns a node's addresses separated by spaces, or an empty string if there is no such node. */
    static String text(final Cfg cfg, final int nodeId) {
        try {
            return text(cfg.nodeAddresses(nodeId));
        } catch (final CsException e) {
            return "";
        }
    }
}
