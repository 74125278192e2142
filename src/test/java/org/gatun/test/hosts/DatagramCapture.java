package org.gatun.test.hosts;

import static org.gatun.test.hosts.Datagram.ETHERNET_HEADER;
import static org.gatun.test.hosts.Datagram.IPPROTO_UDP;
import static org.gatun.test.hosts.Datagram.IPV4_HEADER;
import static org.gatun.test.hosts.Datagram.IPV6_HEADER;
import static org.gatun.test.hosts.Datagram.UDP_HEADER;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The unicast UDP datagrams that the hosts of a {@link SwitchedNetwork} send, before any fault applies. IP fragments are
 * reassembled. The TAP devices have no segmentation offload, so the kernel has already split GSO batches. Thread-safe.
 */
public final class DatagramCapture {
    private static final byte IPPROTO_FRAGMENT = 44;
    private static final int FRAGMENT_HEADER = 8;

    private final List<Datagram> datagrams = new ArrayList<>();
    private final Map<PacketId, ByteArrayOutputStream> incomplete = new HashMap<>();

    private record PacketId(int from, int to, boolean ipv6, int identification) {}

    DatagramCapture() {}

    /** Removes and returns the datagrams captured so far, in order. */
    public synchronized List<Datagram> drain() {
        final List<Datagram> drained = List.copyOf(datagrams);
        datagrams.clear();
        return drained;
    }

    /** Adds an Ethernet frame between the hosts with these indices, if it carries UDP. */
    synchronized void add(final int from, final int to, final int etherType, final byte[] frame) {
        final ByteBuffer ip = ByteBuffer.wrap(frame).position(ETHERNET_HEADER).slice();
        if (etherType == LinkFaults.IPV4 && ip.get(9) == IPPROTO_UDP) {
            final int fragment = ip.getShort(6);
            final PacketId id = new PacketId(from, to, false, ip.getShort(4));
            addFragment(id, (fragment & 0x1fff) * 8, (fragment & 0x2000) != 0, ip.position(IPV4_HEADER));
        } else if (etherType == LinkFaults.IPV6 && ip.get(6) == IPPROTO_UDP) {
            addFragment(new PacketId(from, to, true, 0), 0, false, ip.position(IPV6_HEADER));
        } else if (etherType == LinkFaults.IPV6
                && ip.get(6) == IPPROTO_FRAGMENT
                && ip.get(IPV6_HEADER) == IPPROTO_UDP) {
            final int fragment = ip.getShort(IPV6_HEADER + 2);
            final PacketId id = new PacketId(from, to, true, ip.getInt(IPV6_HEADER + 4));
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
