package org.gatun.test.hosts;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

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
    static final int FRAGMENT_HEADER = 8;
    static final byte IPPROTO_UDP = 17;
    static final byte IPPROTO_FRAGMENT = 44;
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

    /** Encodes Ethernet frames with valid checksums. The datagram is fragmented if it exceeds the MTU. */
    List<byte[]> toFrames(final Host source, final Host destination, final int mtu, final int packetId) {
        final byte[] addresses = ByteBuffer.allocate(ipv6 ? 32 : 8)
                .put(address(source))
                .put(address(destination))
                .array();
        final int udpLength = UDP_HEADER + payload.length;
        final ByteBuffer udp = ByteBuffer.allocate(addresses.length + udpLength).put(addresses);
        udp.putShort((short) sourcePort).putShort((short) destinationPort);
        udp.putShort((short) udpLength).putShort((short) 0).put(payload);
        // The pseudo-header consists of the addresses, the protocol and the length.
        udp.putShort(addresses.length + UDP_HEADER - Short.BYTES, checksum(udp, 0, IPPROTO_UDP + udpLength));

        final boolean fragmented = (ipv6 ? IPV6_HEADER : IPV4_HEADER) + udpLength > mtu;
        final int header = ipv6 ? IPV6_HEADER + (fragmented ? FRAGMENT_HEADER : 0) : IPV4_HEADER;
        final int step = fragmented ? (mtu - header) / 8 * 8 : udpLength;
        final List<byte[]> frames = new ArrayList<>();
        for (int offset = 0; offset < udpLength; offset += step) {
            final int length = Math.min(step, udpLength - offset);
            final int more = offset + length < udpLength ? 1 : 0;
            final ByteBuffer frame = ByteBuffer.allocate(ETHERNET_HEADER + header + length);
            frame.put(HexFormat.ofDelimiter(":")
                    .parseHex(destination.hardwareAddress() + ":" + source.hardwareAddress()));
            if (ipv6) {
                frame.putShort((short) LinkFaults.IPV6).putInt(6 << 28).putShort((short)
                        (header - IPV6_HEADER + length));
                frame.put(fragmented ? IPPROTO_FRAGMENT : IPPROTO_UDP)
                        .put(HOP_LIMIT)
                        .put(addresses);
                if (fragmented) {
                    frame.put(IPPROTO_UDP)
                            .put((byte) 0)
                            .putShort((short) (offset | more))
                            .putInt(packetId);
                }
            } else {
                frame.putShort((short) LinkFaults.IPV4).putShort((short) 0x4500).putShort((short) (header + length));
                frame.putShort((short) packetId).putShort((short) (more << 13 | offset / 8));
                frame.put(HOP_LIMIT).put(IPPROTO_UDP).putShort((short) 0).put(addresses);
                frame.putShort(frame.position() - addresses.length - Short.BYTES, checksum(frame, ETHERNET_HEADER, 0));
            }
            frames.add(frame.put(udp.array(), addresses.length + offset, length).array());
        }
        return frames;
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
