package org.gatun.engine.config;

import java.net.InetAddress;
import java.util.List;

/**
 * Resolves host names and addresses, and lists the local ones. May block on a name service, so the ring thread must
 * not call it.
 */
public interface HostResolver {
    /** Returns the kernel's node name ({@code uname -n}). */
    String nodeName();

    /**
     * Returns the IPv4 and IPv6 addresses of all local interfaces, including those that are down or have no carrier.
     */
    List<InetAddress> interfaceAddresses();

    /**
     * Returns all addresses of a host name or address literal in resolver order, or an empty list if there are none.
     */
    List<InetAddress> resolve(String name);

    /** Returns the host name of an address, or {@code null} if it has none. */
    String nameOf(InetAddress address);

    /** Returns the resolver of the local system. */
    static HostResolver ofSystem() {
        return new SystemHostResolver();
    }
}
