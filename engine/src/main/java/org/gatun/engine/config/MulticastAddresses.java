package org.gatun.engine.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import org.gatun.engine.config.cmap.ConfigValue;

/** Derives the default multicast address from the cluster name. */
final class MulticastAddresses {
    private MulticastAddresses() {}

    /**
     * Returns 239.192.x.y or ff15::x, depending on the family of the local address. The result is the same on every
     * node.
     */
    static String derive(final ConfigValue clusterName, final int link, final InetAddress bindAddress) {
        int hash = 0;
        // Hash the raw bytes, which need not be UTF-8, without the terminating NUL.
        final byte[] bytes = clusterName.toBytes();
        for (int i = 0; i < bytes.length - 1; i++) {
            hash = 2 * hash + bytes[i];
        }
        final int id = hash + link & 0xffff;
        // The last byte is taken modulo 255, not 256: the C engine does so, and all nodes must agree.
        return bindAddress instanceof Inet4Address
                ? "239.192." + id / 256 + '.' + id % 255
                : "ff15::" + Integer.toHexString(id);
    }
}
