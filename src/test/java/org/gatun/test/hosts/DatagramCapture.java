package org.gatun.test.hosts;

import static org.gatun.test.hosts.Datagram.ETHERNET_HEADER;
import static org.gatun.test.hosts.Datagram.FRAGMENT_HEADER;
import static org.gatun.test.hosts.Datagram.IPPROTO_FRAGMENT;
import static org.gatun.test.hosts.Datagram.IPPROTO_UDP;
import static org.gatun.test.hosts.Datagram.IPV4_HEADER;
import static org.gatun.test.hosts.Datagram.IPV6_HEADER;
import static org.gatun.test.hosts.Datagram.UDP_HEADER;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The unicast UDP datagrams that the hosts of a {@link SwitchedNetwork} send, before any fault applies. IP fragments are
 * reassembled. The interfaces have no segmentation offload, so the kernel has already split GSO batches. Thread-safe.
 */
public final class DatagramCapture {
    private static final int READ_BYTES = 1 << 18;

    private final FileChannel file;
    /** The bytes that have been read but not parsed. The switch may be in the middle of writing a frame. */
    private final ByteBuffer records = ByteBuffer.allocate(READ_BYTES).order(ByteOrder.nativeOrder());

    private final List<Datagram> datagrams = new ArrayList<>();
    private final Map<PacketId, ByteArrayOutputStream> incomplete = new HashMap<>();

    private record PacketId(int from, int to, boolean ipv6, int identification) {}

    DatagramCapture(final FileChannel file) {
        this.file = file;
    }

    /** Removes and returns the datagrams captured so far, in order. */
    public synchronized List<Datagram> drain() {
        try {
            final long end = file.size();
            while (file.position() < end && file.read(records) > 0) {
                records.flip();
                while (records.remaining() >= Integer.BYTES
                        && records.remaining() - Integer.BYTES >= records.getInt(records.position())) {
                    final byte[] frame = new byte[records.getInt()];
                    records.get(frame);
                    add(frame);
                }
                records.compact();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final List<Datagram> drained = List.copyOf(datagrams);
        datagrams.clear();
        return drained;
    }

    void close() {
        try {
            file.close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds an Ethernet frame if it carries UDP. Each MAC address ends in the index of its host. */
    private void add(final byte[] frame) {
        final int to = Byte.toUnsignedInt(frame[5]);
        final int from = Byte.toUnsignedInt(frame[11]);
        final int etherType = ByteBuffer.wrap(frame).getChar(12);
        final ByteBuffer ip = ByteBuffer.wrap(frame).position(ETHERNET_HEADER).slice();
        if (etherType == LinkFaults.IPV4 && ip.get(9) == IPPROTO_UDP) {
            final int fragment = ip.getShort(6);
            final PacketId id = new PacketId(from, to, /* ipv6= */ false, ip.getShort(4));
            addFragment(id, (fragment & 0x1fff) * 8, (fragment & 0x2000) != 0, ip.position(IPV4_HEADER));
        } else if (etherType == LinkFaults.IPV6 && ip.get(6) == IPPROTO_UDP) {
            addFragment(new PacketId(from, to, /* ipv6= */ true, 0), 0, /* hasMore= */ false, ip.position(IPV6_HEADER));
        } else if (etherType == LinkFaults.IPV6
                && ip.get(6) == IPPROTO_FRAGMENT
                && ip.get(IPV6_HEADER) == IPPROTO_UDP) {
            final int fragment = ip.getShort(IPV6_HEADER + 2);
            final PacketId id = new PacketId(from, to, /* ipv6= */ true, ip.getInt(IPV6_HEADER + 4));
            addFragment(id, fragment & 0xfff8, (fragment & 1) != 0, ip.position(IPV6_HEADER + FRAGMENT_HEADER));
        }
    }

    /** Linux sends fragments in order, so a gap means that the capture began in the middle of the datagram. */
    private void addFragment(final PacketId id, final int offset, final boolean hasMore, final ByteBuffer data) {
        final ByteArrayOutputStream packet = offset == 0 ? new ByteArrayOutputStream() : incomplete.remove(id);
        if (packet == null || packet.size() != offset) {
            return;
        }
        packet.write(data.array(), data.arrayOffset() + data.position(), data.remaining());
        if (hasMore) {
            incomplete.put(id, packet);
            return;
        }
        final ByteBuffer udp = ByteBuffer.wrap(packet.toByteArray());
        final byte[] payload = Arrays.copyOfRange(udp.array(), UDP_HEADER, udp.getChar(4));
        datagrams.add(new Datagram(id.from(), id.to(), id.ipv6(), udp.getChar(0), udp.getChar(2), payload));
    }
}
