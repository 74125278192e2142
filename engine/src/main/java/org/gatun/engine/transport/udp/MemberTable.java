package org.gatun.engine.transport.udp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * The configured nodes in nodelist order, with their socket addresses in native memory. Supports allocation-free lookup
 * by node id and by binary source address. Confined to the ring thread.
 */
final class MemberTable {
    static final int MEMBERS_MAX = 384;

    private static final int SLOT = SocketAddresses.SOCKADDR_MAX;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;

    private final UdpMember[] members = new UdpMember[MEMBERS_MAX];
    private final int[] nodeIds = new int[MEMBERS_MAX];
    /** The IP addresses as two native-order words each. IPv4 uses only the low word. */
    private final long[] high = new long[MEMBERS_MAX];

    private final long[] low = new long[MEMBERS_MAX];
    private final MemorySegment addresses;
    private int port;
    private int addressLength;
    private int scopeId;
    private int count;

    MemberTable(final SegmentAllocator allocator, final int port) {
        this.addresses = allocator.allocate((long) SLOT * MEMBERS_MAX, 8);
        this.port = port;
    }

    int count() {
        return count;
    }

    int nodeId(final int index) {
        return nodeIds[index];
    }

    /** Returns the native address of a member's {@code sockaddr}. */
    long address(final int index) {
        return addresses.address() + (long) SLOT * index;
    }

    int addressLength() {
        return addressLength;
    }

    /** Returns the index of a node, or -1 if it is not in the table. */
    int indexOf(final int nodeId) {
        for (int i = 0; i < count; i++) {
            if (nodeIds[i] == nodeId) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the IP address of a node, or {@code null} if it is not in the table. */
    InetAddress addressOf(final int nodeId) {
        final int index = indexOf(nodeId);
        return index < 0 ? null : members[index].address();
    }

    /**
     * Appends a member, or updates the address of an existing one.
     *
     * @return false if the table is full
     */
    boolean put(final UdpMember member) {
        int index = indexOf(member.nodeId());
        if (index < 0) {
            if (count == MEMBERS_MAX) {
                return false;
            }
            index = count++;
        }
        set(index, member);
        return true;
    }

    /**
     * Removes a member.
     *
     * @return false if it was not in the table
     */
    boolean remove(final int nodeId) {
        final int index = indexOf(nodeId);
        if (index < 0) {
            return false;
        }
        count--;
        for (int i = index; i < count; i++) {
            set(i, members[i + 1]);
        }
        members[count] = null;
        return true;
    }

    /** Sets the UDP port on which all members receive. */
    void port(final int newPort) {
        port = newPort;
        for (int i = 0; i < count; i++) {
            set(i, members[i]);
        }
    }

    /** Sets the interface index for link-local addresses. */
    void scope(final int newScopeId) {
        if (newScopeId != scopeId) {
            scopeId = newScopeId;
            for (int i = 0; i < count; i++) {
                set(i, members[i]);
            }
        }
    }

    /** Returns whether the socket address at {@code offset} has the IP address of a member. The port is ignored. */
    boolean isListed(final MemorySegment segment, final long offset) {
        return indexOf(segment, offset) >= 0;
    }

    /** Returns the index of the member with the IP of the socket address at {@code offset}, or -1. */
    int indexOf(final MemorySegment segment, final long offset) {
        final long keyHigh;
        final long keyLow;
        switch (SocketAddresses.family(segment, offset)) {
            case Sockets.AF_INET -> {
                keyHigh = 0;
                keyLow = segment.get(INT, offset + SocketAddresses.IN_ADDRESS_OFFSET);
            }
            case Sockets.AF_INET6 -> {
                keyHigh = segment.get(LONG, offset + SocketAddresses.IN6_ADDRESS_OFFSET);
                keyLow = segment.get(LONG, offset + SocketAddresses.IN6_ADDRESS_OFFSET + 8);
            }
            default -> {
                return -1;
            }
        }
        for (int i = 0; i < count; i++) {
            if (low[i] == keyLow && high[i] == keyHigh) {
                return i;
            }
        }
        return -1;
    }

    private void set(final int index, final UdpMember member) {
        final long offset = (long) SLOT * index;
        final InetAddress ip = member.address();
        addressLength = SocketAddresses.setInet(addresses, offset, ip, port, ip.isLinkLocalAddress() ? scopeId : 0);
        members[index] = member;
        nodeIds[index] = member.nodeId();
        if (UdpTransportParameters.isIpv6(ip)) {
            high[index] = addresses.get(LONG, offset + SocketAddresses.IN6_ADDRESS_OFFSET);
            low[index] = addresses.get(LONG, offset + SocketAddresses.IN6_ADDRESS_OFFSET + 8);
        } else {
            high[index] = 0;
            low[index] = addresses.get(INT, offset + SocketAddresses.IN_ADDRESS_OFFSET);
        }
    }
}
