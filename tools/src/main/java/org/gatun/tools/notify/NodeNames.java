package org.gatun.tools.notify;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Looks up the local host name and the names of node addresses. Stateless. */
public final class NodeNames {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private NodeNames() {}

    /** Returns the local host name. */
    public static String local() throws IOException {
        return Files.readString(HOST_NAME).strip();
    }

    /**
     * Extracts the last link's address from text such as {@code r(0) ip(10.0.0.1) r(1) ip(10.0.1.1)}. Returns an empty
     * string if there is none.
     */
    static String address(final String links) {
        final int open = links.lastIndexOf('(');
        final int close = links.lastIndexOf(')');
        return open >= 0 && close > open ? links.substring(open + 1, close) : "";
    }

    /** Returns the host name of an address, or the address itself if it has none. May block on DNS. */
    static String of(final String address) {
        try {
            return InetAddress.ofLiteral(address).getCanonicalHostName();
        } catch (final IllegalArgumentException e) {
            return address;
        }
    }
}
