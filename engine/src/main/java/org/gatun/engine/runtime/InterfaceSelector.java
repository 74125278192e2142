package org.gatun.engine.runtime;

import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.natives.linux.NetworkInterfaces.InterfaceAddress;

/**
 * Selects the interface of one link, and follows it when it is re-created or renamed. Immutable.
 *
 * <p>Of the interfaces with the link's address, one that is up is preferred, then the one with the expected name, then
 * the one with the previous index. An address with a zone, as in {@code fe80::1%eth0}, must be on one of the last two.
 * With udp and udpu, another address in the same subnet is the last resort, as in C corosync.
 *
 * @param address the configured address
 * @param zone the text after {@code %}, or {@code null}
 * @param group the multicast group, or {@code null}
 * @param knet whether the transport is knet
 * @param name the name of the first interface that had the address, initially the zone; or {@code null}
 * @param index the index of the last interface that had it, initially the scope id; or 0
 * @param selected the current interface, or {@code null} if there is none
 */
record InterfaceSelector(
        InetAddress address,
        String zone,
        InetAddress group,
        boolean knet,
        String name,
        int index,
        LocalInterface selected) {
    /** Returns a selector that has not selected anything yet, for a link that has a local address. */
    static InterfaceSelector of(final TotemSettings settings, final LinkSettings link) {
        final String text = settings.localNode().ringAddresses().get(link.link());
        final String zone = UdpSockets.needsScope(link.bindAddress()) && text.contains("%")
                ? text.substring(text.indexOf('%') + 1)
                : null;
        return new InterfaceSelector(
                link.bindAddress(),
                zone,
                link.multicastAddress(),
                settings.transport() == TransportKind.KNET,
                zone == null || zone.chars().allMatch(Character::isDigit) ? null : zone,
                link.bindAddress() instanceof final Inet6Address ipv6 ? ipv6.getScopeId() : 0,
                null);
    }

    boolean hasSameConfiguration(final InterfaceSelector other) {
        return address.equals(other.address) && Objects.equals(zone, other.zone);
    }

    /** Returns whether the link's sockets depend on the interface. Those of knet bind freely to a global address. */
    boolean dependsOnInterface() {
        return !knet || UdpSockets.needsScope(address);
    }

    /** Returns a selector with the interface that the link should use now. */
    InterfaceSelector select(final HostInterfaces host, final List<InterfaceAddress> all) {
        final List<InterfaceAddress> exact = all.stream()
                .filter(candidate -> address.equals(candidate.address()) || isInLoopbackSubnet(candidate))
                .toList();
        if (exact.isEmpty() && !knet && !UdpSockets.needsScope(address)) {
            for (final InterfaceAddress candidate : all) {
                if (isInSubnet(candidate)) {
                    final int found = host.indexOf(candidate.name());
                    return with(name, index, describe(host, candidate.address(), found, candidate.isUp()));
                }
            }
        }
        InterfaceSelector best = with(name, index, null);
        int bestRank = -1;
        for (final InterfaceAddress candidate : exact) {
            final int found = host.indexOf(candidate.name());
            final int identity = (candidate.name().equals(name) ? 2 : 0) + (found == index ? 1 : 0);
            final int rank = (candidate.isUp() ? 4 : 0) + identity;
            if ((zone == null || identity > 0) && rank > bestRank) {
                bestRank = rank;
                best = with(
                        name == null ? candidate.name() : name,
                        found,
                        describe(host, address, found, candidate.isUp()));
            }
        }
        return best;
    }

    private LocalInterface describe(
            final HostInterfaces host, final InetAddress local, final int found, final boolean up) {
        return new LocalInterface(local, found, up, up && group != null && host.lacksGroup(found, group));
    }

    private InterfaceSelector with(final String newName, final int newIndex, final LocalInterface local) {
        return new InterfaceSelector(address, zone, group, knet, newName, newIndex, local);
    }

    /**
     * Returns whether the address is a host address in the IPv4 subnet of a loopback interface. All such addresses are
     * local, although the interface lists only one. Corosync binds to the listed address; Gatun binds to the requested
     * one, so that several nodes can share a host without extra addresses.
     */
    private boolean isInLoopbackSubnet(final InterfaceAddress candidate) {
        return candidate.address().isLoopbackAddress()
                && candidate.prefixLength() < Integer.SIZE
                && isInSubnet(candidate)
                && ByteBuffer.wrap(address.getAddress()).getInt() << candidate.prefixLength() != 0;
    }

    private boolean isInSubnet(final InterfaceAddress candidate) {
        final byte[] a = candidate.address().getAddress();
        final byte[] b = address.getAddress();
        final int hostBits = a.length * Byte.SIZE - candidate.prefixLength();
        return a.length == b.length
                && new BigInteger(1, a).xor(new BigInteger(1, b)).bitLength() <= hostBits;
    }
}
