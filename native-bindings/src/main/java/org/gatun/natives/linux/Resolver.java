package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Resolves host names and addresses through libc, using the current {@code nsswitch.conf}, hosts file and name servers.
 * The JDK's resolver, by contrast, caches results for 30 s and failures for 10 s. Calls allocate, and may block on a
 * name server for half a minute. Thread-safe.
 */
public final class Resolver {

    private static final CFunction GETADDRINFO = Libc.function("getaddrinfo");
    private static final CFunction FREEADDRINFO = Libc.function("freeaddrinfo");
    private static final CFunction GETNAMEINFO = Libc.function("getnameinfo");

    private Resolver() {}

    /**
     * Resolves a host name or numeric address for UDP with {@code getaddrinfo(3)}.
     *
     * @return the addresses in libc's order, or an empty list on any failure
     */
    public static List<InetAddress> getaddrinfo(final String name) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment hints = arena.allocate(LinuxAbi.SIZEOF_ADDRINFO, 8);
            hints.set(C_INT, LinuxAbi.ADDRINFO_AI_SOCKTYPE, LinuxAbi.SOCK_DGRAM);
            hints.set(C_INT, LinuxAbi.ADDRINFO_AI_PROTOCOL, LinuxAbi.IPPROTO_UDP);
            final MemorySegment head = arena.allocate(ValueLayout.ADDRESS);
            final long node = Libc.address(arena.allocateFrom(name));
            if ((int) GETADDRINFO.call(node, 0, Libc.address(hints), Libc.address(head)) != 0) {
                return List.of();
            }
            final MemorySegment first = head.get(ValueLayout.ADDRESS, 0);
            try {
                return list(first);
            } finally {
                FREEADDRINFO.call(first.address());
            }
        }
    }

    /** Returns the host name of an address from {@code getnameinfo(3)}, or {@code null} on any failure. */
    public static String getnameinfo(final InetAddress address) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment socketAddress = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = SocketAddresses.setInet(socketAddress, 0, address, 0, 0);
            final MemorySegment name = arena.allocate(LinuxAbi.NI_MAXHOST);
            final int rc = (int) GETNAMEINFO.call(
                    socketAddress.address(), length, name.address(), name.byteSize(), 0, 0, LinuxAbi.NI_NAMEREQD);
            return rc == 0 ? name.getString(0) : null;
        }
    }

    private static List<InetAddress> list(final MemorySegment first) {
        final List<InetAddress> found = new ArrayList<>();
        MemorySegment next = first;
        while (next.address() != 0) {
            final MemorySegment entry = Libc.sized(next, LinuxAbi.SIZEOF_ADDRINFO);
            final MemorySegment pointer = entry.get(ValueLayout.ADDRESS, LinuxAbi.ADDRINFO_AI_ADDR);
            final MemorySegment socketAddress = Libc.sized(pointer, entry.get(C_INT, LinuxAbi.ADDRINFO_AI_ADDRLEN));
            if (SocketAddresses.isInet(socketAddress, 0)) {
                found.add(address(socketAddress));
            }
            next = entry.get(ValueLayout.ADDRESS, LinuxAbi.ADDRINFO_AI_NEXT);
        }
        return found;
    }

    private static InetAddress address(final MemorySegment socketAddress) {
        final InetAddress address = SocketAddresses.inet(socketAddress, 0);
        final int scope = address instanceof Inet6Address
                ? socketAddress.get(ValueLayout.JAVA_INT_UNALIGNED, LinuxAbi.SOCKADDR_IN6_SIN6_SCOPE_ID)
                : 0;
        try {
            return scope == 0 ? address : Inet6Address.getByAddress(null, address.getAddress(), scope);
        } catch (final UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
