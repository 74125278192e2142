package org.gatun.engine.transport.datagram;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.SocketAddresses;

/** A {@code sockaddr} in memory. Its IP address is also kept in fields, for fast comparison. Not thread-safe. */
public final class SocketEndpoint implements UdpEndpoint {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;

    public final MemorySegment segment;
    private boolean ipv6;
    private long high;
    private long low;

    SocketEndpoint(final MemorySegment segment) {
        this.segment = segment;
        readIp();
    }

    /** Returns a destination. The interface index {@code scopeId} is for link-local addresses, and otherwise 0. */
    public static SocketEndpoint of(final InetAddress ip, final int port, final int scopeId) {
        final MemorySegment segment = Arena.ofAuto().allocate(SocketAddresses.SOCKADDR_MAX, Long.BYTES);
        return new SocketEndpoint(segment.asSlice(0, SocketAddresses.setInet(segment, 0, ip, port, scopeId)));
    }

    /** Returns a copy on the heap, which can be compared but not sent to. */
    public SocketEndpoint copy() {
        return new SocketEndpoint(MemorySegment.ofArray(segment.toArray(ValueLayout.JAVA_BYTE)));
    }

    /** Reads the IP address from the segment, which the kernel may have overwritten. */
    void readIp() {
        ipv6 = SocketAddresses.family(segment, 0) == LinuxAbi.AF_INET6;
        high = ipv6 ? segment.get(LONG, LinuxAbi.SOCKADDR_IN6_SIN6_ADDR) : 0;
        low = ipv6
                ? segment.get(LONG, LinuxAbi.SOCKADDR_IN6_SIN6_ADDR + Long.BYTES)
                : segment.get(ValueLayout.JAVA_INT_UNALIGNED, LinuxAbi.SOCKADDR_IN_SIN_ADDR);
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(SocketAddresses.inet(segment, 0), SocketAddresses.port(segment, 0));
    }

    @Override
    public boolean hasSameIp(final UdpEndpoint other) {
        final SocketEndpoint that = (SocketEndpoint) other;
        return low == that.low && high == that.high && ipv6 == that.ipv6;
    }
}
