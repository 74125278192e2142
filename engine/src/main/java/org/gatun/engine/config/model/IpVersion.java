package org.gatun.engine.config.model;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;

/** The address family preference for resolving host names ({@code totem.ip_version}). */
public enum IpVersion {
    /** Host names resolve to IPv4 addresses only. */
    IPV4("ipv4", true, false),
    /** Host names resolve to IPv6 addresses only. */
    IPV6("ipv6", false, false),
    /** Host names resolve to an IPv4 address, or to IPv6 if they have none. */
    IPV4_6("ipv4-6", true, true),
    /** Host names resolve to an IPv6 address, or to IPv4 if they have none. The default for udpu and knet. */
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

    public static IpVersion of(final String configValue) {
        for (final IpVersion version : values()) {
            if (version.configValue.equals(configValue)) {
                return version;
            }
        }
        throw new IllegalArgumentException("unknown ip_version: " + configValue);
    }
}
