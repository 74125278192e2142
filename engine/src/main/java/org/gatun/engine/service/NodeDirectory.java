package org.gatun.engine.service;

import java.net.InetAddress;
import java.util.List;

/** The transport's view of nodes and links. Confined to the ring thread. */
public interface NodeDirectory {
    /**
     * A local interface or link.
     *
     * @param name the link number and address, such as {@code 0 10.77.0.1}; at most 127 bytes
     * @param status {@code OK}, or one character per known host; at most 511 bytes
     */
    record Interface(String name, String status) {}

    /**
     * A link to a node.
     *
     * @param mtu the MTU in bytes
     * @param source the source address, at most 255 bytes
     * @param destination the destination address, at most 255 bytes
     */
    record Link(
            int number,
            boolean enabled,
            boolean connected,
            boolean dynamicallyConnected,
            int mtu,
            String source,
            String destination) {}

    /**
     * The status of a node.
     *
     * @param links at most 8 links
     */
    record Status(boolean reachable, List<Link> links) {}

    /**
     * Formats a node's addresses by link, such as {@code r(0) ip(10.77.0.1) } with a trailing space. Returns an empty
     * string for an unknown node.
     */
    String describe(int nodeId);

    /** Returns a node's addresses in link order, at most 8, or an empty list for an unknown node. */
    List<InetAddress> addresses(int nodeId);

    /** Returns the local node's interfaces, at most 16. */
    List<Interface> interfaces();

    /**
     * Returns the status of a node, or {@code null} if the transport does not know it.
     *
     * @param isMember whether the node is in the ring, which is the only status that some transports can report
     */
    Status status(int nodeId, boolean isMember);
}
