package org.gatun.engine.transport.datagram;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.natives.linux.SocketAddresses;

/** A {@code sockaddr} in native memory. Not thread-safe. */
public final class SocketEndpoint implements UdpEndpoint {
    public final MemorySegment segment;
    /**
     * Offset of the address in the segment. Changes only for the endpoint that is reused as the source of each received
     * datagram.
     */
    public long offset;

    public SocketEndpoint(final MemorySegment segment) {
        this.segment = segment;
    }

    /** Returns a destination. The interface index {@code scopeId} is for link-local addresses, and otherwise 0. */
    public static SocketEndpoint of(final InetAddress ip, final int port, final int scopeId) {
        final MemorySegment segment = Arena.ofAuto().allocate(SocketAddresses.SOCKADDR_MAX, Long.BYTES);
        return new SocketEndpoint(segment.asSlice(0, SocketAddresses.setInet(segment, 0, ip, port, scopeId)));
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(SocketAddresses.inet(segment, offset), SocketAddresses.port(segment, offset));
    }

    @Override
    public boolean hasSameIp(final UdpEndpoint other) {
        final SocketEndpoint that = (SocketEndpoint) other;
        return SocketAddresses.haveSameIp(segment, offset, that.segment, that.offset);
    }
}
