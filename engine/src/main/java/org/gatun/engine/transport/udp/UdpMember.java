package org.gatun.engine.transport.udp;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;

/** A node from the nodelist and its IP address on the link. */
public record UdpMember(int nodeId, InetAddress address) {
    /** Returns all nodes that have an address on the link, in nodelist order. */
    public static List<UdpMember> of(final TotemSettings settings) {
        final List<UdpMember> members = new ArrayList<>();
        for (final NodeEntry node : settings.nodes()) {
            final InetAddress address = node.addresses().getFirst();
            if (address != null) {
                members.add(new UdpMember(node.nodeId(), address));
            }
        }
        return members;
    }
}
