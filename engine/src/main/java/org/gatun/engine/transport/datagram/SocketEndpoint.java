package org.gatun.engine.transport.datagram;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.memory.SegmentView;

/** A {@code sockaddr} in memory. Its IP address is also kept in fields, for fast comparison. Not thread-safe. */
public final class SocketEndpoint implements UdpEndpoint {

    public final MemorySegment segment;
    /** The datagrams refused since the last one that was sent; see {@link SendFailureDetector}. */
    long refusals;

    long refusedSinceNs;
    long quietUntilNs = Long.MIN_VALUE;
    private final SegmentView view;
    private final int length;
    private boolean ipv6;
    private long high;
    private long low;

    SocketEndpoint(final MemorySegment segment) {
        this.segment = segment;
        view = new SegmentView(segment);
        length = (int) segment.byteSize();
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
        // The family is the first field of every sockaddr.
        ipv6 = view.getShort(0) == LinuxAbi.AF_INET6;
        high = ipv6 ? view.getLong(LinuxAbi.SOCKADDR_IN6_SIN6_ADDR) : 0;
        low = ipv6
                ? view.getLong(LinuxAbi.SOCKADDR_IN6_SIN6_ADDR + Long.BYTES)
                : view.getInt(LinuxAbi.SOCKADDR_IN_SIN_ADDR);
    }

    /** Makes this the peer address of the {@code msghdr} at an offset. */
    void setAsName(final SegmentView vector, final long header) {
        MsghdrLayout.setName(vector, header, view.address(0, length), length);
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
