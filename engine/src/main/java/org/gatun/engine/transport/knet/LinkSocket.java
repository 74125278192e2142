package org.gatun.engine.transport.knet;

import java.lang.foreign.Arena;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.gatun.engine.config.LinkSettings;
import org.gatun.engine.transport.datagram.SendBatch;
import org.gatun.engine.transport.datagram.SendCounters;
import org.gatun.engine.transport.datagram.SocketErrors;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.natives.linux.Files;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.SocketOptions;
import org.gatun.natives.linux.Sockets;

/**
 * The socket of one link to all nodes: it receives what comes by the link, and sends from the port that the other ends
 * know. The ring's thread only.
 */
final class LinkSocket {
    /** As libknet asks for. */
    static final int BUFFER = 8 << 20;

    final int link;
    final SendCounters counters;
    final SendBatch sending;
    private final SocketErrors errors;
    private final InetAddress address;
    private final int port;
    private int fd = -1;
    private boolean failed;

    /**
     * Not open.
     *
     * @param before the link's last one, which is closed: its room, which only the end of the arena frees, is this
     *     one's; {@code null} = none
     */
    LinkSocket(final LinkSettings settings, final LinkSocket before, final Arena arena,
        final SendBatch.Refusals refusals, final SocketErrors errors) {
        this.link = settings.link();
        this.address = settings.bindAddress();
        this.port = settings.port();
        this.errors = errors;
        this.counters = before == null ? new SendCounters() : before.counters;
        this.sending = before == null ? new SendBatch(arena, counters, refusals, errors) : before.sending;
    }

    /** Bytes of its buffer for what comes; the kernel needs as much again for its records, and tells both. */
    int buffer() {
        return Sockets.getsockoptInt(fd, SocketOptions.SOL_SOCKET, SocketOptions.SO_RCVBUF) / 2;
    }

    /** Opens it; 0 or -errno. The host need not have the address yet. */
    int open() {
        final boolean ipv6 = address instanceof Inet6Address;
        final int opened = UdpSockets.open(ipv6);
        if (opened < 0) {
            return opened;
        }
        UdpSockets.buffers(opened, BUFFER);
        UdpSockets.priority(opened);
        UdpSockets.lowDelay(opened);
        UdpSockets.coalesce(opened);
        UdpSockets.wholePackets(opened, ipv6);
        UdpSockets.tellDrops(opened, ipv6);
        fd = UdpSockets.bind(opened, address, port, scopeId());
        return Math.min(0, fd);
    }

    /**
     * Sends what was added to {@link #sending}, or goes on with it: a rest waits for room, since nobody else would
     * notice soon that a token is missing.
     */
    void send() {
        if (sending.isStalled()) {
            sending.resume(fd);
        } else {
            sending.flush(fd);
        }
    }

    /** Whether nobody has been told yet that it cannot be opened. */
    boolean isFirstFailure() {
        final boolean first = !failed;
        failed = true;
        return first;
    }

    /** Reads what the network tells of datagrams that left. */
    void readErrors() {
        errors.read(fd);
    }

    /** Throws away what waits to be received; whether there was anything. */
    boolean discard() {
        return UdpSockets.discard(fd) > 0;
    }

    boolean isOpen() {
        return fd >= 0;
    }

    int descriptor() {
        return fd;
    }

    InetAddress address() {
        return address;
    }

    int port() {
        return port;
    }

    boolean isOf(final LinkSettings settings) {
        return settings.link() == link && settings.port() == port && address.equals(settings.bindAddress());
    }

    int scopeId() {
        return UdpSockets.scopeId(address);
    }

    int addressLength() {
        return address instanceof Inet6Address ? SocketAddresses.SOCKADDR_IN6_SIZE : SocketAddresses.SOCKADDR_IN_SIZE;
    }

    void close() {
        sending.clear();
        if (fd >= 0) {
            Files.close(fd);
            fd = -1;
        }
    }
}
