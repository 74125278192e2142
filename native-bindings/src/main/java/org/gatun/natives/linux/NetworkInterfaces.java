package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.util.ArrayList;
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
            final MemorySegment address = entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_ADDR);
            if (address.address() != 0 && ipBytes(address).length != 0) {
                found.add(new InterfaceAddress(
                        Libc.string(entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_NAME)),
                        entry.get(C_INT, LinuxAbi.IFADDRS_IFA_FLAGS),
                        ip(address),
                        prefixLength(entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_NETMASK))));
            }
            next = entry.get(ValueLayout.ADDRESS, LinuxAbi.IFADDRS_IFA_NEXT);
        }
        return found;
    }

    private static InetAddress ip(final MemorySegment pointer) {
        return SocketAddresses.inet(Libc.sized(pointer, SocketAddresses.SOCKADDR_IN6_SIZE), 0);
    }

    private static byte[] ipBytes(final MemorySegment pointer) {
        final MemorySegment family = Libc.sized(pointer, Short.BYTES);
        return switch (SocketAddresses.family(family, 0)) {
            case Sockets.AF_INET ->
                Libc.sized(pointer, SocketAddresses.SOCKADDR_IN_SIZE)
                        .asSlice(SocketAddresses.IN_ADDRESS_OFFSET, 4)
                        .toArray(ValueLayout.JAVA_BYTE);
            case Sockets.AF_INET6 ->
                Libc.sized(pointer, SocketAddresses.SOCKADDR_IN6_SIZE)
                        .asSlice(SocketAddresses.IN6_ADDRESS_OFFSET, 16)
                        .toArray(ValueLayout.JAVA_BYTE);
            default -> new byte[0];
        };
    }

    private static int prefixLength(final MemorySegment mask) {
        int bits = 0;
        if (mask.address() != 0) {
            for (final byte b : ipBytes(mask)) {
                bits += Integer.bitCount(b & 0xff);
            }
        }
        return bits;
    }
}
