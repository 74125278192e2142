package org.gatun.engine.transport.udp;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.gatun.natives.linux.NetworkInterfaces;
import org.gatun.natives.linux.NetworkInterfaces.InterfaceAddress;

/** Looks up interfaces in the calling thread's network namespace. Stateless. Allocates, but is rarely called. */
final class KernelInterfaceLookup implements InterfaceLookup {
    @Override
    public LocalInterface find(final InetAddress bindAddress) {
        return choose(NetworkInterfaces.getifaddrs(), bindAddress);
    }

    static LocalInterface choose(final List<InterfaceAddress> interfaces, final InetAddress bindAddress) {
        final byte[] requested = bindAddress.getAddress();
        InterfaceAddress chosen = null;
        for (final InterfaceAddress candidate : interfaces) {
            final byte[] own = candidate.address().getAddress();
            if (own.length == requested.length) {
                if (samePrefix(own, requested, own.length * 8)) {
                    chosen = candidate;
                    break;
                }
                if (chosen == null && samePrefix(own, requested, candidate.prefixLength())) {
                    chosen = candidate;
                }
            }
        }
        if (chosen == null) {
            return null;
        }
        return new LocalInterface(
                isInLoopbackSubnet(chosen, requested) ? bindAddress : chosen.address(), chosen.index(), chosen.isUp());
    }

    /**
     * Returns whether the address is a host address in the IPv4 subnet of a loopback interface. All such addresses are
     * local, although the interface lists only one. Corosync binds to the listed address; Gatun binds to the requested
     * one, so that several nodes can share a host without extra addresses.
     */
    private static boolean isInLoopbackSubnet(final InterfaceAddress candidate, final byte[] requested) {
        return candidate.address().isLoopbackAddress()
                && candidate.prefixLength() < Integer.SIZE
                && ByteBuffer.wrap(requested).getInt() << candidate.prefixLength() != 0;
    }

    private static boolean samePrefix(final byte[] a, final byte[] b, final int bits) {
        for (int i = 0; i < a.length; i++) {
            final int left = Math.clamp(bits - 8 * i, 0, 8);
            final int mask = 0xff00 >> left & 0xff;
            if (((a[i] ^ b[i]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }
}
