package org.gatun.engine.transport.knet.host;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.datagram.BatchSender;
import org.gatun.engine.transport.datagram.SendFailureDetector;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.knet.port.DatagramPort;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.Sockets;
import org.slf4j.Logger;

/**
 * The UDP socket of one address of a link. It is reused after it has been closed, because its native memory lives as
 * long as the arena. Confined to the ring thread.
 */
final class UdpPort implements DatagramPort {
    /** The socket buffer size that libknet requests, in bytes. */
    static final int BUFFER = 8 << 20;

    private static final Logger LOG = Loggers.get("TOTEM");

    private final BatchSender sending;
    private final SendFailureDetector detector;
    /** The link's settings, or {@code null} after {@link #close}. */
    private LinkSettings link;

    private int fd = -1;
    private int interfaceIndex;
    private boolean failureLogged;
    /** The errno of the last failed {@link #bind}, or 0. */
    private int bindError;

    UdpPort(final Arena arena, final SendFailureDetector detector) {
        this.sending = new BatchSender(arena, detector);
        this.detector = detector;
    }

    boolean isClosed() {
        return link == null;
    }

    boolean isFor(final int number, final InetAddress address) {
        return link != null && link.link() == number && link.bindAddress().equals(address);
    }

    /** Assigns the address for {@link #bind}. */
    void configure(final LinkSettings settings) {
        link = settings;
        failureLogged = false;
        bindError = 0;
    }

    /** Sets the interface index, or 0 if it is unknown. Closes a socket that is bound to another interface. */
    void setInterface(final int index) {
        if (index != interfaceIndex && isBound() && UdpSockets.needsScope(link.bindAddress())) {
            sending.clear();
            fd = UdpSockets.closeIfOpen(fd);
        }
        interfaceIndex = index;
    }

    /** Returns whether the port is in use and can be bound, but has no socket yet. */
    boolean needsBind() {
        return link != null && fd < 0 && (interfaceIndex != 0 || !UdpSockets.needsScope(link.bindAddress()));
    }

    /**
     * Creates and binds the socket, and logs the first failure. The host need not have the address yet.
     *
     * @param epollFd the epoll instance to add the socket to, or -1
     */
    void bind(final int epollFd, final long epollData) {
        final boolean ipv6 = link.bindAddress() instanceof Inet6Address;
        try {
            fd = UdpSockets.open(ipv6, BUFFER);
            UdpSockets.tuneForKnet(fd, ipv6, link.dscp());
            UdpSockets.bind(fd, link.bindAddress(), link.port(), interfaceIndex);
            UdpSockets.register(fd, epollFd, epollData);
        } catch (final LinuxException e) {
            bindError = e.errno();
            fd = UdpSockets.closeIfOpen(fd);
            if (!failureLogged) {
                failureLogged = true;
                LOG.error(
                        "Cannot open the socket of link {}, will retry: {}: address={}, port={}",
                        link.link(),
                        Errno.describe("bind", -e.errno()),
                        IpAddressFormatter.of(link.bindAddress()),
                        link.port());
            }
        }
    }

    boolean isBound() {
        return fd >= 0;
    }

    /** Returns whether another socket had the address and port at the last {@link #bind}. */
    boolean isTaken() {
        return needsBind() && bindError == LinuxAbi.EADDRINUSE;
    }

    /** Returns whether the socket is bound, and to an address that this host has. */
    boolean isBoundLocally() {
        return isBound() && UdpSockets.tryBind(link.bindAddress(), 0, interfaceIndex) == 0;
    }

    int descriptor() {
        return fd;
    }

    /**
     * Returns the usable receive buffer size in bytes. The kernel reports twice that, to account for its own
     * bookkeeping.
     */
    int receiveBufferBytes() {
        return Sockets.getsockoptInt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_RCVBUF) / 2;
    }

    @Override
    public UdpEndpoint endpoint(final InetAddress peer) {
        // No scope: a socket with a link-local address is bound to its interface, which may change.
        return SocketEndpoint.of(peer, link.port(), 0);
    }

    @Override
    public SendResult send(final UdpEndpoint to, final MemorySegment bytes, final int length) {
        if (!isBound()) {
            return SendResult.FAILED;
        }
        final SendResult result = sendOnce(to, bytes, length);
        if (result == SendResult.SENT || result == SendResult.BACK_PRESSURED) {
            return result;
        }
        // The error may belong to an earlier datagram.
        UdpSockets.drainErrors(fd);
        return sendOnce(to, bytes, length);
    }

    private SendResult sendOnce(final UdpEndpoint to, final MemorySegment bytes, final int length) {
        final MemorySegment name = ((SocketEndpoint) to).segment;
        final int flags = LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL;
        final long result = Sockets.sendto(fd, bytes, 0, length, flags, name, (int) name.byteSize());
        detector.onResult((SocketEndpoint) to, result);
        return UdpSockets.resultOf(result);
    }

    @Override
    public int batchCapacity(final int destinations) {
        return BatchSender.capacity(destinations);
    }

    @Override
    public boolean send(final DatagramBatch batch) {
        return !isBound() || sending.send(fd, batch);
    }

    @Override
    public void discardBatch() {
        sending.discardPending();
    }

    @Override
    public void disableSegmentation() {
        sending.suspendSegmentation();
    }

    @Override
    public void close() {
        sending.clear();
        fd = UdpSockets.closeIfOpen(fd);
        link = null;
    }
}
