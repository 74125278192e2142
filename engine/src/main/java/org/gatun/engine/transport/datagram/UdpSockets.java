package org.gatun.engine.transport.datagram;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * Creates and configures the UDP sockets of the transports. Methods that create a socket return a file descriptor or
 * -errno. Stateless.
 */
public final class UdpSockets {
    private static final int DISCARD_MAX = 65_536;
    /** Scratch buffer that receives the first bytes of discarded datagrams. */
    private static final MemorySegment DISCARDED = Arena.global().allocate(Long.BYTES);

    private UdpSockets() {}

    /**
     * Creates an unbound, non-blocking UDP socket.
     *
     * @param bufferBytes the size of the send and receive buffers. A privileged process may exceed the system limit;
     *     otherwise the kernel caps the size at that limit
     */
    public static int open(final boolean ipv6, final int bufferBytes) {
        final int fd = Sockets.socket(
                ipv6 ? Sockets.AF_INET6 : Sockets.AF_INET,
                Sockets.SOCK_DGRAM | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC,
                LinuxAbi.IPPROTO_UDP);
        if (fd >= 0) {
            setBufferSizes(fd, bufferBytes);
        }
        return fd;
    }

    /** Returns whether the address is a link-local IPv6 address, which is usable only with an interface index. */
    public static boolean needsScope(final InetAddress address) {
        return address instanceof Inet6Address && address.isLinkLocalAddress();
    }

    /**
     * Binds a socket, and closes it on failure.
     *
     * @return the file descriptor, or -errno
     */
    public static int bind(final int fd, final InetAddress address, final int port, final int scopeId) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment name = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final boolean scoped = address.isLinkLocalAddress() || address.isMCLinkLocal();
            final int length = SocketAddresses.setInet(name, 0, address, port, scoped ? scopeId : 0);
            final int rc = Sockets.bind(fd, name, length);
            return rc < 0 ? closeOnError(fd, rc) : fd;
        }
    }

    private static void setBufferSizes(final int fd, final int bytes) {
        if (Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_RCVBUFFORCE, bytes) < 0) {
            Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_RCVBUF, bytes);
        }
        if (Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_SNDBUFFORCE, bytes) < 0) {
            Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_SNDBUF, bytes);
        }
    }

    /** Raises the socket's priority in the host's queueing disciplines. Failure is ignored. */
    public static void setPriority(final int fd) {
        Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PRIORITY, LinuxAbi.TC_PRIO_INTERACTIVE);
    }

    /**
     * Marks outgoing IPv4 packets as low-delay, as libknet does, so that switches can prioritize them. C corosync marks
     * neither IPv6 packets nor those of the udp and udpu transports.
     */
    public static void setLowDelay(final int fd) {
        Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_TOS, LinuxAbi.IPTOS_LOWDELAY);
    }

    /**
     * Marks outgoing packets with a differentiated services code point (RFC 2474), unless it is 0. Must precede
     * {@link #setPriority}, because Linux derives a new priority from the mark. Failure is ignored.
     */
    public static void setDscp(final int fd, final boolean ipv6, final int dscp) {
        if (dscp != 0) {
            Sockets.setsockopt(
                    fd,
                    ipv6 ? LinuxAbi.IPPROTO_IPV6 : LinuxAbi.IPPROTO_IP,
                    ipv6 ? LinuxAbi.IPV6_TCLASS : LinuxAbi.IP_TOS,
                    dscp << 2);
        }
    }

    /**
     * Enables {@code UDP_GRO}, so that one receive can return several datagrams from the same sender. Failure is
     * ignored.
     */
    public static void enableGro(final int fd) {
        Sockets.setsockopt(fd, LinuxAbi.IPPROTO_UDP, LinuxAbi.UDP_GRO, 1);
    }

    /** Disables IP fragmentation, ignores the known path MTU, and allows binding to an address that the host does not have yet. */
    public static void setDontFragmentAndFreeBind(final int fd, final boolean ipv6) {
        if (ipv6) {
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_V6ONLY, 1);
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_FREEBIND, 1);
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_MTU_DISCOVER, LinuxAbi.IP_PMTUDISC_PROBE);
        } else {
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_FREEBIND, 1);
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_MTU_DISCOVER, LinuxAbi.IP_PMTUDISC_PROBE);
        }
    }

    /**
     * Makes sends fail with ENOBUFS when the interface queue is full ({@code IP_RECVERR}). Network errors are then queued
     * too, so the caller must drain the {@link SocketErrors}.
     */
    public static void enableErrorQueue(final int fd, final boolean ipv6) {
        if (ipv6) {
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_RECVERR, 1);
        } else {
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_RECVERR, 1);
        }
    }

    public static int reuseAddress(final int fd) {
        return Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_REUSEADDR, 1);
    }

    public static int broadcast(final int fd) {
        return Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_BROADCAST, 1);
    }

    /**
     * Joins a multicast group on an interface.
     *
     * @return 0, or -errno
     */
    public static int join(final int fd, final InetAddress group, final InetAddress local, final int index) {
        try (Arena arena = Arena.ofConfined()) {
            final byte[] bytes = group.getAddress();
            final boolean ipv6 = group instanceof Inet6Address;
            final MemorySegment request = arena.allocate(ipv6 ? LinuxAbi.SIZEOF_IPV6_MREQ : LinuxAbi.SIZEOF_IP_MREQ, 4);
            MemorySegment.copy(bytes, 0, request, ValueLayout.JAVA_BYTE, 0, bytes.length);
            if (ipv6) {
                request.set(ValueLayout.JAVA_INT, LinuxAbi.IPV6_MREQ_IPV6MR_INTERFACE, index);
                return Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_ADD_MEMBERSHIP, request);
            }
            MemorySegment.copy(
                    local.getAddress(), 0, request, ValueLayout.JAVA_BYTE, LinuxAbi.IP_MREQ_IMR_INTERFACE, 4);
            return Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_ADD_MEMBERSHIP, request);
        }
    }

    /**
     * Sets the interface and TTL for outgoing multicast, and disables multicast loopback.
     *
     * @return 0, or -errno
     */
    public static int configureMulticastSend(final int fd, final InetAddress local, final int index, final int ttl) {
        if (local instanceof Inet6Address) {
            return firstError(
                    Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_MULTICAST_IF, index),
                    Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_MULTICAST_HOPS, ttl),
                    Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_MULTICAST_LOOP, 0));
        }
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocateFrom(ValueLayout.JAVA_BYTE, local.getAddress());
            return firstError(
                    Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_MULTICAST_IF, address),
                    Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_MULTICAST_TTL, ttl),
                    Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_MULTICAST_LOOP, 0));
        }
    }

    /**
     * Discards pending received messages, up to a limit so that a flood cannot stall the thread.
     *
     * @return the number of messages discarded
     */
    public static int discard(final int fd) {
        int discarded = 0;
        int errors = 0;
        for (int i = 0; i < DISCARD_MAX && errors < SocketErrors.ERRORS_MAX; i++) {
            final long n = Sockets.recv(fd, DISCARDED, 0, DISCARDED.byteSize(), Sockets.MSG_DONTWAIT);
            if (n == -Errno.EAGAIN) {
                break;
            }
            discarded += n < 0 ? 0 : 1;
            errors = n < 0 ? errors + 1 : 0;
        }
        return discarded;
    }

    /** Returns whether a send result means that the socket buffer or the interface queue is full. */
    public static boolean isBackPressure(final long sent) {
        return sent == -Errno.EAGAIN || sent == -Errno.ENOBUFS;
    }

    /** Closes a descriptor unless it is negative, and returns -1 to assign to its field. */
    public static int closeIfOpen(final int fd) {
        return fd < 0 ? -1 : closeOnError(fd, -1);
    }

    /** Closes a socket whose setup failed, and returns the given error. */
    public static int closeOnError(final int fd, final int error) {
        FileSyscalls.close(fd);
        return error;
    }

    private static int firstError(final int a, final int b, final int c) {
        return a < 0 ? a : b < 0 ? b : c;
    }
}
