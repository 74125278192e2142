package org.gatun.test.engines;

/** The transport and IP version of a test cluster. */
public enum ClusterTransport {
    UDPU_IPV4("udpu", false),
    UDPU_IPV6("udpu", true),
    UDP_MULTICAST_IPV4("udp", false),
    UDP_MULTICAST_IPV6("udp", true),
    UDP_BROADCAST("udp", false),
    KNET_IPV4("knet", false),
    KNET_IPV6("knet", true),
    /** Link 0 over IPv4, link 1 over IPv6. */
    KNET_TWO_LINKS("knet", false);

    private final String configValue;
    private final boolean ipv6;

    ClusterTransport(final String configValue, final boolean ipv6) {
        this.configValue = configValue;
        this.ipv6 = ipv6;
    }

    /** Returns the value of {@code totem.transport}. */
    String configValue() {
        return configValue;
    }

    boolean isIpv6() {
        return ipv6;
    }
}
