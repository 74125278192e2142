package org.gatun.engine.config.model;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;

/** The address family preference for resolving host names ({@code totem.ip_version}). */
public enum IpVersion {
    /** Host names resolve to IPv4 addresses only. */
    IPV4,
    /** Host names resolve to IPv6 addresses only. */
    IPV6,
    /** Host names resolve to an IPv4 address, or to IPv6 if they have none. */
    IPV4_6,
    /** Host names resolve to an IPv6 address, or to IPv4 if they have none. The default for udpu and knet. */
    IPV6_4;

    /** Returns the value as written in the configuration file. */
    public String configValue() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the preferred address, or {@code null} if none is of an allowed family. */
    public InetAddress choose(final List<InetAddress> addresses) {
        final boolean prefersV4 = this == IPV4 || this == IPV4_6;
        final boolean allowsFallback = this == IPV4_6 || this == IPV6_4;
        return addresses.stream()
                .filter(address -> address instanceof Inet4Address == prefersV4)
                .findFirst()
                .orElse(allowsFallback && !addresses.isEmpty() ? addresses.getFirst() : null);
    }

    /** Returns the constant for a value that the parser has accepted. */
    public static IpVersion of(final String configValue) {
        return valueOf(configValue.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
