package org.gatun.natives.linux;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.gatun.natives.abi.LinuxAbi;

/** Reads and writes socket addresses in native memory that the caller owns. Stateless. */
public final class SocketAddresses {
    /** Buffer size in bytes that fits an IPv4, IPv6 or Unix socket address, rounded up to a multiple of 8. */
    public static final int SOCKADDR_MAX = (LinuxAbi.SIZEOF_SOCKADDR_UN + Long.BYTES - 1) & -Long.BYTES;

    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT_UNALIGNED;
    private static final ValueLayout.OfShort PORT = ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final int UNIX_PATH_OFFSET = LinuxAbi.SOCKADDR_UN_SUN_PATH;
    private static final int UNIX_PATH_MAX = LinuxAbi.SIZEOF_SUN_PATH;

    private SocketAddresses() {}

    /**
     * Writes a {@code sockaddr_in} or {@code sockaddr_in6} and returns its length.
     *
     * @param scopeId the interface index for a link-local IPv6 address, otherwise 0
     */
    public static int setInet(
            final MemorySegment segment,
            final long offset,
            final InetAddress address,
            final int port,
            final int scopeId) {
        final byte[] bytes = address.getAddress();
        if (address instanceof Inet4Address) {
            segment.asSlice(offset, LinuxAbi.SIZEOF_SOCKADDR_IN).fill((byte) 0);
            segment.set(SHORT, offset + LinuxAbi.SOCKADDR_SA_FAMILY, (short) LinuxAbi.AF_INET);
            segment.set(PORT, offset + LinuxAbi.SOCKADDR_IN_SIN_PORT, (short) port);
            MemorySegment.copy(
                    bytes, 0, segment, ValueLayout.JAVA_BYTE, offset + LinuxAbi.SOCKADDR_IN_SIN_ADDR, bytes.length);
            return LinuxAbi.SIZEOF_SOCKADDR_IN;
        }
        segment.asSlice(offset, LinuxAbi.SIZEOF_SOCKADDR_IN6).fill((byte) 0);
        segment.set(SHORT, offset + LinuxAbi.SOCKADDR_SA_FAMILY, (short) LinuxAbi.AF_INET6);
        segment.set(PORT, offset + LinuxAbi.SOCKADDR_IN6_SIN6_PORT, (short) port);
        MemorySegment.copy(
                bytes, 0, segment, ValueLayout.JAVA_BYTE, offset + LinuxAbi.SOCKADDR_IN6_SIN6_ADDR, bytes.length);
        segment.set(INT, offset + LinuxAbi.SOCKADDR_IN6_SIN6_SCOPE_ID, scopeId);
        return LinuxAbi.SIZEOF_SOCKADDR_IN6;
    }

    /** Returns the address family (AF_*). */
    public static int family(final MemorySegment segment, final long offset) {
        return Short.toUnsignedInt(segment.get(SHORT, offset + LinuxAbi.SOCKADDR_SA_FAMILY));
    }

    /** Returns whether this is an IPv4 or IPv6 socket address. Reads only the family. */
    public static boolean isInet(final MemorySegment segment, final long offset) {
        return family(segment, offset) == LinuxAbi.AF_INET || family(segment, offset) == LinuxAbi.AF_INET6;
    }

    /** Returns the port of an IPv4 or IPv6 socket address. */
    public static int port(final MemorySegment segment, final long offset) {
        return Short.toUnsignedInt(segment.get(PORT, offset + LinuxAbi.SOCKADDR_IN_SIN_PORT));
    }

    /**
     * Returns the IP address of an IPv4 or IPv6 socket address.
     *
     * @throws IllegalArgumentException for any other family
     */
    public static InetAddress inet(final MemorySegment segment, final long offset) {
        final MemorySegment ip = switch (family(segment, offset)) {
            case LinuxAbi.AF_INET -> segment.asSlice(offset + LinuxAbi.SOCKADDR_IN_SIN_ADDR, 4);
            case LinuxAbi.AF_INET6 -> segment.asSlice(offset + LinuxAbi.SOCKADDR_IN6_SIN6_ADDR, 16);
            default -> throw new IllegalArgumentException("not an IP address: family=" + family(segment, offset));
        };
        try {
            return InetAddress.getByAddress(ip.toArray(ValueLayout.JAVA_BYTE));
        } catch (final UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Writes the {@code sockaddr_un} for a socket path of at most 107 bytes. Returns its length, including the
     * terminating NUL.
     */
    public static int setUnixPath(final MemorySegment segment, final long offset, final String path) {
        return UNIX_PATH_OFFSET + setName(segment, offset, path, 0) + 1;
    }

    /**
     * Writes the {@code sockaddr_un} for an abstract name of at most 107 bytes. As in libqb, the name is padded with
     * zeros to the full struct size, and the padding is part of the name.
     *
     * @return the length, always 110
     */
    public static int setUnixAbstract(final MemorySegment segment, final long offset, final String name) {
        setName(segment, offset, name, 1);
        return LinuxAbi.SIZEOF_SOCKADDR_UN;
    }

    private static int setName(final MemorySegment segment, final long offset, final String name, final int at) {
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length >= UNIX_PATH_MAX) {
            throw new IllegalArgumentException("socket name too long: bytes=" + bytes.length + ", name=" + name);
        }
        segment.asSlice(offset, LinuxAbi.SIZEOF_SOCKADDR_UN).fill((byte) 0);
        segment.set(SHORT, offset + LinuxAbi.SOCKADDR_SA_FAMILY, (short) LinuxAbi.AF_UNIX);
        MemorySegment.copy(bytes, 0, segment, ValueLayout.JAVA_BYTE, offset + UNIX_PATH_OFFSET + at, bytes.length);
        return bytes.length;
    }
}
