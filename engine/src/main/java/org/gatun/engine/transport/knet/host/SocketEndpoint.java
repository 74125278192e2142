package org.gatun.engine.transport.knet.host;

import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import org.gatun.engine.transport.knet.port.UdpEndpoint;
import org.gatun.natives.linux.SocketAddresses;

/** A {@code sockaddr} in native memory. Not thread-safe. */
final class SocketEndpoint implements UdpEndpoint {
    final MemorySegment segment;
    /**
     * Offset of the address in the segment. Changes only for the endpoint that is reused as the source of each received
     * datagram.
     */
    long offset;

    SocketEndpoint(final MemorySegment segment) {
        this.segment = segment;
    }

    /** Returns the native address of an endpoint that {@link UdpPort} has created. */
    static long pointer(final UdpEndpoint endpoint) {
        return ((SocketEndpoint) endpoint).segment.address();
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
