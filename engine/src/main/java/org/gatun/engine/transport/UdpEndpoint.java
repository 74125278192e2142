package org.gatun.engine.transport;

import java.net.InetSocketAddress;

/** A UDP address in the representation of the network, real or simulated, that created it. */
public interface UdpEndpoint {
    /** Returns the address. May allocate. */
    InetSocketAddress address();

    /** Compares the IP addresses, but not the ports, without allocating. */
    boolean hasSameIp(UdpEndpoint other);
}
