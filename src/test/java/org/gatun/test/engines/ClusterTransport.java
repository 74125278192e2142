package org.gatun.test.engines;

import static java.net.StandardProtocolFamily.INET;
import static java.net.StandardProtocolFamily.INET6;

import java.net.ProtocolFamily;

/** The transport and IP version of a test cluster. */
public enum ClusterTransport {
    UDPU_IPV4("udpu", INET),
    UDPU_IPV6("udpu", INET6),
    UDP_MULTICAST_IPV4("udp", INET),
    UDP_MULTICAST_IPV6("udp", INET6),
    UDP_BROADCAST("udp", INET),
    KNET_IPV4("knet", INET),
    KNET_IPV6("knet", INET6),
    /** Link 0 over IPv4, link 1 over IPv6. */
    KNET_TWO_LINKS("knet", INET);

    private final String configValue;
    private final ProtocolFamily family;

    ClusterTransport(final String configValue, final ProtocolFamily family) {
        this.configValue = configValue;
        this.family = family;
    }

    /** Returns the value of {@code totem.transport}. */
    String configValue() {
        return configValue;
    }

    boolean isIpv6() {
        return family == INET6;
    }
}
