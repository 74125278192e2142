package org.gatun.engine.transport.datagram;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.gatun.engine.transport.SendResult;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.Sockets;

/**
 * Creates and configures the UDP sockets of the transports. A step that a socket needs throws {@link LinuxException} if
 * it fails, and the caller must then close the socket. Failures of mere tuning are ignored. Stateless.
 */
public final class UdpSockets {
    /**
     * Maximum number of consecutive errors to tolerate. Each earlier packet can queue one, but an unreadable socket
     * fails forever.
     */
    static final int ERRORS_MAX = 16;

    private static final int ERROR_READS_MAX = 64;
    private static final int DISCARD_MAX = 65_536;
    /** Scratch buffer that receives the first bytes of discarded datagrams. */
    private static final MemorySegment DISCARDED = Arena.global().allocate(Long.BYTES);
    /** A {@code msghdr} without any buffers, whose flags are never read. */
    private static final MemorySegment EMPTY_HEADER = Arena.global().allocate(LinuxAbi.SIZEOF_MSGHDR, Long.BYTES);

    private UdpSockets() {}

    /**
     * Creates an unbound, non-blocking UDP socket, and returns its file descriptor.
     *
     * @param bufferBytes the size of the send and receive buffers. A privileged process may exceed the system limit;
     *     otherwise the kernel caps the size at that limit
     */
    public static int open(final boolean ipv6, final int bufferBytes) {
        final int type = LinuxAbi.SOCK_DGRAM | LinuxAbi.SOCK_NONBLOCK | LinuxAbi.SOCK_CLOEXEC;
        final int family = ipv6 ? LinuxAbi.AF_INET6 : LinuxAbi.AF_INET;
        final int fd = Errno.check("socket", Sockets.socket(family, type, LinuxAbi.IPPROTO_UDP));
        if (Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_RCVBUFFORCE, bufferBytes) < 0) {
            Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_RCVBUF, bufferBytes);
        }
        if (Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_SNDBUFFORCE, bufferBytes) < 0) {
            Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_SNDBUF, bufferBytes);
        }
        return fd;
    }

    /** Returns whether the address is a link-local IPv6 address, which is usable only with an interface index. */
    public static boolean needsScope(final InetAddress address) {
        return address instanceof Inet6Address && address.isLinkLocalAddress();
    }

    /** Returns 0 if an exclusive socket could be bound now, or else the errno, such as EADDRINUSE or EADDRNOTAVAIL. */
    public static int tryBind(final InetAddress address, final int port, final int scopeId) {
        int fd = -1;
        try {
            fd = open(address instanceof Inet6Address, 0);
            bind(fd, address, port, scopeId);
            return 0;
        } catch (final LinuxException e) {
            return e.errno();
        } finally {
            closeIfOpen(fd);
        }
    }

    /** Binds a socket. The interface index {@code scopeId} applies only to a link-local address. */
    public static void bind(final int fd, final InetAddress address, final int port, final int scopeId) {
        final boolean scoped = address.isLinkLocalAddress() || address.isMCLinkLocal();
        final MemorySegment name = SocketEndpoint.of(address, port, scoped ? scopeId : 0).segment;
        Errno.check("bind", Sockets.bind(fd, name, (int) name.byteSize()));
    }

    /** Adds a socket to an epoll instance for reading, unless {@code epollFd} is -1. */
    public static void register(final int fd, final int epollFd, final long epollData) {
        if (epollFd >= 0) {
            Errno.check("epoll_ctl", Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, fd, LinuxAbi.EPOLLIN, epollData));
        }
    }

    /** Raises the socket's priority in the host's queueing disciplines. */
    public static void setPriority(final int fd) {
        Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PRIORITY, LinuxAbi.TC_PRIO_INTERACTIVE);
    }

    /**
     * Marks outgoing packets with a differentiated services code point (RFC 2474), unless it is 0. Must precede
     * {@link #setPriority}, because Linux derives a new priority from the mark.
     */
    public static void setDscp(final int fd, final boolean ipv6, final int dscp) {
        if (dscp != 0) {
            setIpOption(fd, ipv6, ipv6 ? LinuxAbi.IPV6_TCLASS : LinuxAbi.IP_TOS, dscp << 2);
        }
    }

    /**
     * Tunes a socket that both sends and receives unicasts. One receive can then return several datagrams from the same
     * sender, and sends fail with ENOBUFS when the interface queue is full. Network errors are queued too, so the
     * caller must call {@link #drainErrors}.
     */
    public static void tuneForUnicast(final int fd, final boolean ipv6, final int dscp) {
        setDscp(fd, ipv6, dscp);
        setPriority(fd);
        Sockets.setsockopt(fd, LinuxAbi.IPPROTO_UDP, LinuxAbi.UDP_GRO, 1);
        enableErrors(fd, ipv6);
    }

    /** Makes sends fail when the interface queue is full, and queues network errors for {@link #drainErrors}. */
    public static void enableErrors(final int fd, final boolean ipv6) {
        setIpOption(fd, ipv6, ipv6 ? LinuxAbi.IPV6_RECVERR : LinuxAbi.IP_RECVERR, 1);
    }

    /**
     * Like {@link #tuneForUnicast}, but also disables IP fragmentation, ignores the known path MTU, and allows binding
     * to an address that the host does not have yet. IPv4 packets without a code point are marked as low-delay, as
     * libknet does, so that switches can prioritize them. C corosync marks neither IPv6 packets nor those of udp and
     * udpu.
     */
    public static void tuneForKnet(final int fd, final boolean ipv6, final int dscp) {
        Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_TOS, LinuxAbi.IPTOS_LOWDELAY);
        tuneForUnicast(fd, ipv6, dscp);
        if (ipv6) {
            Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_V6ONLY, 1);
        }
        setIpOption(fd, ipv6, ipv6 ? LinuxAbi.IPV6_FREEBIND : LinuxAbi.IP_FREEBIND, 1);
        setIpOption(fd, ipv6, ipv6 ? LinuxAbi.IPV6_MTU_DISCOVER : LinuxAbi.IP_MTU_DISCOVER, LinuxAbi.IP_PMTUDISC_PROBE);
    }

    private static int setIpOption(final int fd, final boolean ipv6, final int option, final int value) {
        return Sockets.setsockopt(fd, ipv6 ? LinuxAbi.IPPROTO_IPV6 : LinuxAbi.IPPROTO_IP, option, value);
    }

    /** Turns on a socket-level option, such as {@code SO_BROADCAST}. */
    public static void enable(final int fd, final int option) {
        require(Sockets.setsockopt(fd, LinuxAbi.SOL_SOCKET, option, 1));
    }

    /** Joins a multicast group on an interface. */
    public static void join(final int fd, final InetAddress group, final InetAddress local, final int index) {
        try (Arena arena = Arena.ofConfined()) {
            final byte[] bytes = group.getAddress();
            final boolean ipv6 = group instanceof Inet6Address;
            final MemorySegment request = arena.allocate(ipv6 ? LinuxAbi.SIZEOF_IPV6_MREQ : LinuxAbi.SIZEOF_IP_MREQ, 4);
            MemorySegment.copy(bytes, 0, request, ValueLayout.JAVA_BYTE, 0, bytes.length);
            if (ipv6) {
                request.set(ValueLayout.JAVA_INT, LinuxAbi.IPV6_MREQ_IPV6MR_INTERFACE, index);
                require(Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_ADD_MEMBERSHIP, request));
            } else {
                MemorySegment.copy(
                        local.getAddress(), 0, request, ValueLayout.JAVA_BYTE, LinuxAbi.IP_MREQ_IMR_INTERFACE, 4);
                require(Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_ADD_MEMBERSHIP, request));
            }
        }
    }

    /** Sets the interface and TTL for outgoing multicast, and disables multicast loopback. */
    public static void configureMulticastSend(final int fd, final InetAddress local, final int index, final int ttl) {
        final boolean ipv6 = local instanceof Inet6Address;
        if (ipv6) {
            require(Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IPV6, LinuxAbi.IPV6_MULTICAST_IF, index));
        } else {
            try (Arena arena = Arena.ofConfined()) {
                final MemorySegment address = arena.allocateFrom(ValueLayout.JAVA_BYTE, local.getAddress());
                require(Sockets.setsockopt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_MULTICAST_IF, address));
            }
        }
        require(setIpOption(fd, ipv6, ipv6 ? LinuxAbi.IPV6_MULTICAST_HOPS : LinuxAbi.IP_MULTICAST_TTL, ttl));
        require(setIpOption(fd, ipv6, ipv6 ? LinuxAbi.IPV6_MULTICAST_LOOP : LinuxAbi.IP_MULTICAST_LOOP, 0));
    }

    /**
     * Discards a bounded number of entries from a socket's error queue, without allocating. While it is not empty,
     * epoll reports the socket as ready, and each entry makes one call fail. The entries are not inspected, because
     * anyone can forge ICMP errors.
     *
     * @return true if there were any
     */
    public static boolean drainErrors(final int fd) {
        boolean any = false;
        int failures = 0;
        for (int reads = 0; reads < ERROR_READS_MAX && failures < ERRORS_MAX; reads++) {
            final long length = Sockets.recvmsg(fd, EMPTY_HEADER, LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_ERRQUEUE);
            if (length == -LinuxAbi.EAGAIN) {
                break;
            }
            any |= length >= 0;
            failures = length < 0 ? failures + 1 : 0;
        }
        return any;
    }

    /**
     * Discards pending received messages, up to a limit so that a flood cannot stall the thread.
     *
     * @return the number of messages discarded
     */
    public static int discard(final int fd) {
        int discarded = 0;
        int errors = 0;
        for (int i = 0; i < DISCARD_MAX && errors < ERRORS_MAX; i++) {
            final long n = Sockets.recv(fd, DISCARDED, 0, DISCARDED.byteSize(), LinuxAbi.MSG_DONTWAIT);
            if (n == -LinuxAbi.EAGAIN) {
                break;
            }
            discarded += n < 0 ? 0 : 1;
            errors = n < 0 ? errors + 1 : 0;
        }
        return discarded;
    }

    /** Classifies the result of a send call, which is a count or -errno. */
    public static SendResult resultOf(final long sent) {
        return switch ((int) -sent) {
            case LinuxAbi.EAGAIN, LinuxAbi.ENOBUFS -> SendResult.BACK_PRESSURED;
            case LinuxAbi.EMSGSIZE -> SendResult.TOO_LONG;
            case LinuxAbi.EPERM -> SendResult.BLOCKED;
            default -> sent < 0 ? SendResult.FAILED : SendResult.SENT;
        };
    }

    /** Closes a descriptor unless it is negative, and returns -1 to assign to its field. */
    public static int closeIfOpen(final int fd) {
        if (fd >= 0) {
            FileSyscalls.close(fd);
        }
        return -1;
    }

    private static void require(final int result) {
        Errno.check("setsockopt", result);
    }
}
