package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Lists the network interfaces in the calling thread's network namespace. Every call queries the kernel and allocates.
 * Thread-safe.
 */
public final class NetworkInterfaces {

    private static final CFunction GETIFADDRS = Libc.function("getifaddrs");
    private static final CFunction FREEIFADDRS = Libc.function("freeifaddrs");
    private static final CFunction IF_NAMETOINDEX = Libc.function("if_nametoindex");

    private NetworkInterfaces() {}

    /**
     * One IP address of a network interface.
     *
     * @param flags IFF_* bits
     * @param prefixLength the length of the network mask in bits
     */
    public record InterfaceAddress(String name, int flags, InetAddress address, int prefixLength) {
        /** Returns whether the interface is administratively up. */
        public boolean isUp() {
            return (flags & LinuxAbi.IFF_UP) != 0;
        }
    }

    /**
     * Returns the IPv4 and IPv6 addresses from {@code getifaddrs(3)}, in the kernel's order.
     *
     * @throws LinuxException if the call fails
     */
    public static List<InterfaceAddress> getifaddrs() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment head = arena.allocate(ValueLayout.ADDRESS);
            Errno.check("getifaddrs", Libc.result((int) GETIFADDRS.call(Libc.address(head))));
            final MemorySegment first = head.get(ValueLayout.ADDRESS, 0);
            try {
                return list(first);
            } finally {
                FREEIFADDRS.call(first.address());
            }
        }
    }

    /** Calls {@code if_nametoindex(3)}. Returns the interface index, which is greater than 0, or -errno (ENODEV). */
    public static int ifNametoindex(final String name) {
        try (Arena arena = Arena.ofConfined()) {
            final int index = (int) IF_NAMETOINDEX.call(Libc.address(arena.allocateFrom(name)));
            return Libc.result(index == 0 ? -1 : index);
        }
    }

    private static List<InterfaceAddress> list(final MemorySegment first) {
        final List<InterfaceAddress> found = new ArrayList<>();
        MemorySegment next = first;
        while (next.address() != 0) {
            final MemorySegment entry = Libc.sized(next, LinuxAbi.SIZEOF_IFADDRS);
            final InetAddress address = ip(entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_ADDR));
            if (address != null) {
                final InetAddress mask = ip(entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_NETMASK));
                found.add(new InterfaceAddress(
                        Libc.string(entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_NAME)),
                        entry.get(C_INT, LinuxAbi.IFADDRS_IFA_FLAGS),
                        address,
                        mask == null ? 0 : BitSet.valueOf(mask.getAddress()).cardinality()));
            }
            next = entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_NEXT);
        }
        return found;
    }

    /** Returns the IP address at a {@code sockaddr} pointer, or {@code null} if there is none. */
    private static InetAddress ip(final MemorySegment pointer) {
        final MemorySegment address = Libc.sized(pointer, LinuxAbi.SIZEOF_SOCKADDR_IN6);
        return pointer.address() != 0 && SocketAddresses.isInet(address, 0) ? SocketAddresses.inet(address, 0) : null;
    }
}
