package org.gatun.test.hosts;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A unicast UDP datagram between two test hosts. The payload is shared and must not be modified.
 *
 * @param from the index of the host whose address is the source
 * @param to the index of the destination host
 */
@SuppressWarnings("ArrayRecordComponent")
public record Datagram(int from, int to, boolean ipv6, int sourcePort, int destinationPort, byte[] payload) {
    static final int ETHERNET_HEADER = 14;
    static final int IPV4_HEADER = 20;
    static final int IPV6_HEADER = 40;
    static final int UDP_HEADER = 8;
    static final byte IPPROTO_UDP = 17;
    private static final byte HOP_LIMIT = 64;

    /** Returns a copy with the addresses of other hosts. */
    public Datagram between(final int source, final int destination) {
        return new Datagram(source, destination, ipv6, sourcePort, destinationPort, payload);
    }

    /** Returns a copy with another payload. */
    public Datagram withPayload(final byte[] bytes) {
        return new Datagram(from, to, ipv6, sourcePort, destinationPort, bytes);
    }

    /** Returns a copy with only the first {@code length} bytes of the payload. */
    public Datagram truncated(final int length) {
        return withPayload(Arrays.copyOf(payload, length));
    }

    /** Encodes one unfragmented Ethernet frame with valid checksums. */
    byte[] toFrame(final Host source, final Host destination) {
        final int udp = ETHERNET_HEADER + (ipv6 ? IPV6_HEADER : IPV4_HEADER);
        final int udpLength = UDP_HEADER + payload.length;
        final ByteBuffer frame = ByteBuffer.allocate(udp + udpLength);
        frame.put(HexFormat.ofDelimiter(":").parseHex(destination.hardwareAddress() + ":" + source.hardwareAddress()));
        if (ipv6) {
            frame.putShort((short) LinkFaults.IPV6).putInt(6 << 28).putShort((short) udpLength);
            frame.put(IPPROTO_UDP).put(HOP_LIMIT);
        } else {
            frame.putShort((short) LinkFaults.IPV4).putShort((short) 0x4500);
            frame.putShort((short) (IPV4_HEADER + udpLength)).putInt(0);
            frame.put(HOP_LIMIT).put(IPPROTO_UDP).putShort((short) 0);
        }
        final int addresses = frame.position();
        frame.put(address(source)).put(address(destination));
        if (!ipv6) {
            frame.putShort(addresses - Short.BYTES, checksum(frame, ETHERNET_HEADER, 0));
        }
        frame.putShort((short) sourcePort).putShort((short) destinationPort);
        frame.putShort((short) udpLength).putShort((short) 0).put(payload);
        // The pseudo-header consists of the addresses, the protocol and the length.
        frame.putShort(udp + UDP_HEADER - Short.BYTES, checksum(frame, addresses, IPPROTO_UDP + udpLength));
        return frame.array();
    }

    private byte[] address(final Host host) {
        return InetAddress.ofLiteral(ipv6 ? host.ipv6() : host.ipv4()).getAddress();
    }

    /** Returns the RFC 1071 checksum of the bytes from an even offset to the position. It is never 0. */
    private static short checksum(final ByteBuffer frame, final int start, final int initial) {
        final byte[] bytes = frame.array();
        long sum = initial;
        for (int i = start; i < frame.position(); i++) {
            sum += (bytes[i] & 0xff) << ((i & 1) == 0 ? 8 : 0);
        }
        return (short) ~(sum % 0xffff);
    }
}
