package org.gatun.engine.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;

/** The address family preference for resolving host names ({@code totem.ip_version}). */
public enum IpVersion {
    /** IPv4 only. */
    IPV4("ipv4", true, false),
    /** IPv6 only. */
    IPV6("ipv6", false, false),
    /** IPv4, falling back to IPv6. */
    IPV4_6("ipv4-6", true, true),
    /** IPv6, falling back to IPv4. The default for udpu and knet. */
    IPV6_4("ipv6-4", false, true);

    private final String configValue;
    private final boolean prefersV4;
    private final boolean allowsFallback;

    IpVersion(final String configValue, final boolean prefersV4, final boolean allowsFallback) {
        this.configValue = configValue;
        this.prefersV4 = prefersV4;
        this.allowsFallback = allowsFallback;
    }

    /** Returns the value as written in the configuration file. */
    public String configValue() {
        return configValue;
    }

    /** Returns the preferred address, or {@code null} if none is of an allowed family. */
    public InetAddress choose(final List<InetAddress> addresses) {
        InetAddress other = null;
        for (final InetAddress address : addresses) {
            if (address instanceof Inet4Address == prefersV4) {
                return address;
            }
            if (other == null && allowsFallback) {
                other = address;
            }
        }
        return other;
    }

    static IpVersion of(final String configValue) {
        for (final IpVersion version : values()) {
            if (version.configValue.equals(configValue)) {
                return version;
            }
        }
        throw new IllegalArgumentException("unknown ip_version: " + configValue);
    }
}
