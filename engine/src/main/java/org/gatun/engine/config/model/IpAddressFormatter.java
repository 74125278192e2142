package org.gatun.engine.config.model;

import java.net.Inet6Address;
import java.net.InetAddress;

/** Formats IP addresses like {@code inet_ntop(3)}, for tools and logs. Thread-safe. */
public final class IpAddressFormatter {
    private static final int GROUPS = 8;

    private IpAddressFormatter() {}

    /**
     * Returns dotted decimal for IPv4. For IPv6, compresses the longest run of two or more zero groups and omits the
     * scope.
     */
    public static String of(final InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return address.getHostAddress();
        }
        // The JDK omits leading zeros, but compresses nothing.
        final String text = address.getHostAddress().split("%", 2)[0];
        for (int zeros = GROUPS; zeros > 1; zeros--) {
            final String run = ":0".repeat(zeros) + ':';
            final int start = (':' + text + ':').indexOf(run);
            if (start >= 0) {
                final int end = Math.min(text.length(), start + run.length() - 1);
                return text.substring(0, Math.max(0, start - 1)) + "::" + text.substring(end);
            }
        }
        return text;
    }
}
