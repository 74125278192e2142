package org.gatun.engine.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.NodeEntry;

/** Checks that this host matches its entry of a nodelist. Stateless; may block on a name server. */
public final class HostCheck {
    private HostCheck() {}

    /**
     * Returns a description of each address that the host lacks, or else of why a daemon would not start as this node.
     *
     * @param nodeId the id of the running engine, or 0 to check the entry that matches this host, if there is one
     * @param isIdFixed whether the engine is given its id, and does not search the nodelist for it
     */
    public static List<String> problems(
            final List<NodeEntry> nodes, final int nodeId, final boolean isIdFixed, final HostResolver host) {
        final LocalNodeFinder finder = new LocalNodeFinder(host, nodes);
        final List<InetAddress> assigned = host.interfaceAddresses();
        final NodeEntry local = (nodeId == 0
                        ? finder.find()
                        : nodes.stream().filter(node -> node.nodeId() == nodeId).findFirst())
                .orElse(null);
        // Every host has a loopback address, so an empty list is a failed query.
        if (local == null || assigned.isEmpty()) {
            return List.of();
        }
        final List<String> problems = new ArrayList<>();
        boolean mayShareHost = false;
        for (int link = 0; link < local.addresses().size(); link++) {
            final InetAddress address = local.addresses().get(link);
            if (address != null && address.isLoopbackAddress()) {
                mayShareHost = true;
            } else if (address != null && !assigned.contains(address)) {
                problems.add("no interface has " + IpAddressFormatter.of(address) + ", the ring" + link
                        + "_addr of node " + Integer.toUnsignedString(local.nodeId()));
            }
        }
        if (problems.isEmpty() && nodeId != 0 && !isIdFixed && !mayShareHost) {
            final int found = finder.find().map(NodeEntry::nodeId).orElse(0);
            if (found != nodeId) {
                problems.add("at a restart, the host name " + host.nodeName() + " and its addresses would match "
                        + (found == 0 ? "no node" : "node " + Integer.toUnsignedString(found)));
            }
        }
        return List.copyOf(problems);
    }
}
