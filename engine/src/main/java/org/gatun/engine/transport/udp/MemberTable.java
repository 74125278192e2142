package org.gatun.engine.transport.udp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.SocketAddresses;

/**
 * The configured nodes in nodelist order, with their socket addresses in native memory. Supports allocation-free lookup
 * by node id and by binary source address. Confined to the ring thread.
 */
final class MemberTable {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;

    /** A member, its {@code sockaddr}, and its IP address as two native-order words. IPv4 uses only the low word. */
    private record Entry(int nodeId, InetAddress ip, SocketEndpoint endpoint, long high, long low) {}

    private Entry[] entries = {};
    private int port;
    private int scopeId;

    int count() {
        return entries.length;
    }

    int nodeId(final int index) {
        return entries[index].nodeId;
    }

    SocketEndpoint endpoint(final int index) {
        return entries[index].endpoint;
    }

    /** Returns the index of a node, or -1 if it is not in the table. */
    int indexOf(final int nodeId) {
        for (int i = 0; i < entries.length; i++) {
            if (nodeId(i) == nodeId) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the index of the member with the IP of the socket address at {@code offset}, or -1. */
    int indexOf(final MemorySegment segment, final long offset) {
        final boolean ipv6 = SocketAddresses.family(segment, offset) == LinuxAbi.AF_INET6;
        final long high = highWord(segment, offset, ipv6);
        final long low = lowWord(segment, offset, ipv6);
        for (int i = 0; i < entries.length; i++) {
            if (entries[i].low == low && entries[i].high == high) {
                return i;
            }
        }
        return -1;
    }

    /** Returns whether the socket address at {@code offset} has the IP address of a member. The port is ignored. */
    boolean isListed(final MemorySegment segment, final long offset) {
        return indexOf(segment, offset) >= 0;
    }

    /** Returns the IP address of a node, or {@code null} if it is not in the table. */
    InetAddress addressOf(final int nodeId) {
        final int index = indexOf(nodeId);
        return index < 0 ? null : entries[index].ip;
    }

    /** Appends a member, or updates the address of an existing one. */
    void put(final int nodeId, final InetAddress ip) {
        int index = indexOf(nodeId);
        if (index < 0) {
            index = entries.length;
            entries = Arrays.copyOf(entries, index + 1);
        }
        entries[index] = entry(nodeId, ip);
    }

    void remove(final int nodeId) {
        entries = Arrays.stream(entries).filter(entry -> entry.nodeId != nodeId).toArray(Entry[]::new);
    }

    /** Sets the UDP port on which all members receive, and the interface index for link-local addresses. */
    void setPortAndScope(final int newPort, final int newScopeId) {
        port = newPort;
        scopeId = newScopeId;
        for (final Entry entry : entries) {
            put(entry.nodeId, entry.ip);
        }
    }

    private Entry entry(final int nodeId, final InetAddress ip) {
        final boolean ipv6 = ip instanceof Inet6Address;
        final SocketEndpoint to = SocketEndpoint.of(ip, port, ip.isLinkLocalAddress() ? scopeId : 0);
        return new Entry(nodeId, ip, to, highWord(to.segment, 0, ipv6), lowWord(to.segment, 0, ipv6));
    }

    private static long highWord(final MemorySegment segment, final long offset, final boolean ipv6) {
        return ipv6 ? segment.get(LONG, offset + LinuxAbi.SOCKADDR_IN6_SIN6_ADDR) : 0;
    }

    private static long lowWord(final MemorySegment segment, final long offset, final boolean ipv6) {
        return ipv6
                ? segment.get(LONG, offset + LinuxAbi.SOCKADDR_IN6_SIN6_ADDR + Long.BYTES)
                : segment.get(INT, offset + LinuxAbi.SOCKADDR_IN_SIN_ADDR);
    }
}
