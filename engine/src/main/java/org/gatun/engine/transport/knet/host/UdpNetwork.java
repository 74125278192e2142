package org.gatun.engine.transport.knet.host;

import java.lang.foreign.Arena;
import java.util.Arrays;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.gatun.engine.transport.datagram.SendFailureDetector;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.port.DatagramNetwork;
import org.gatun.engine.transport.knet.port.DatagramPort;
import org.slf4j.Logger;

/** The kernel's UDP sockets for all links of a node. Confined to the ring thread. */
final class UdpNetwork implements DatagramNetwork {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final long BIND_RETRY_NS = 1_000_000_000L;

    final SendFailureDetector sendFailures = new SendFailureDetector(System::nanoTime);
    private final Arena arena;
    private final ReceiveBatch receiving;
    /** The UDP ports, including closed ones, which are reused. */
    private UdpPort[] ports = {};
    /** The index of the last interface that had the address of each link, or 0. */
    private final int[] interfaces = new int[KnetFrame.LINKS];

    private int epollFd = -1;
    private long epollData;
    private boolean bindPending;
    private boolean reservesAddresses;
    private boolean awaitsAddress;
    private long bindRetryNs;
    private int receiveBufferBytes = UdpPort.BUFFER;
    private boolean smallBufferLogged;

    /**
     * Creates a network with no open sockets.
     *
     * @param arena must outlive the ports
     */
    UdpNetwork(final Arena arena) {
        this.arena = arena;
        this.receiving = new ReceiveBatch(arena);
    }

    /**
     * Sets the epoll instance to which sockets are added when they are bound, with the port's index in the low bits of
     * the event data.
     */
    void register(final int epollDescriptor, final long data) {
        epollFd = epollDescriptor;
        epollData = data;
    }

    @Override
    public DatagramPort open(final LinkSettings link) {
        int index = 0;
        while (index < ports.length && !ports[index].isClosed()) {
            index++;
        }
        if (index == ports.length) {
            ports = Arrays.copyOf(ports, index + 1);
            ports[index] = new UdpPort(arena, sendFailures);
        }
        ports[index].configure(link);
        ports[index].setInterface(interfaces[link.link()]);
        bindAll();
        return ports[index];
    }

    /** Moves a link to another interface. Without one, the socket stays as it is, and the link's pings time out. */
    void setInterface(final int link, final LocalInterface local) {
        if (local != null) {
            interfaces[link] = local.index();
            for (final UdpPort port : ports) {
                if (port.isFor(link, local.address())) {
                    port.setInterface(local.index());
                    bindAll();
                }
            }
        }
    }

    private void bindAll() {
        bindPending = false;
        receiveBufferBytes = UdpPort.BUFFER;
        for (int index = 0; index < ports.length; index++) {
            final UdpPort port = ports[index];
            if (port.needsBind()) {
                port.bind(epollFd, epollData | index);
                bindPending |= !port.isBound();
            }
            if (port.isBound()) {
                receiveBufferBytes = Math.min(receiveBufferBytes, port.receiveBufferBytes());
            }
        }
        if (receiveBufferBytes < UdpPort.BUFFER && !smallBufferLogged) {
            smallBufferLogged = true;
            LOG.warn(
                    "Socket buffers are smaller than requested, so large messages will be sent more slowly: bytes={}, requested={}",
                    receiveBufferBytes,
                    UdpPort.BUFFER);
        }
    }

    /** Retries binding the link sockets that could not be bound. */
    void doWork(final long nowNs) {
        if ((bindPending || awaitsAddress) && bindRetryNs - nowNs <= 0) {
            bindRetryNs = nowNs + BIND_RETRY_NS;
            bindAll();
            awaitsAddress = awaitsAddress
                    && (Arrays.stream(ports).anyMatch(UdpPort::isTaken)
                            || Arrays.stream(ports).noneMatch(UdpPort::isBoundLocally));
        }
    }

    /** See {@link org.gatun.engine.transport.RingTransport#requireOwnAddress}. */
    void requireOwnAddress() {
        reservesAddresses = true;
        awaitsAddress = true;
    }

    @Override
    public boolean reservesAddresses() {
        return reservesAddresses;
    }

    @Override
    public boolean mayStartRing() {
        return !awaitsAddress;
    }

    long nextDeadlineNs() {
        return bindPending || awaitsAddress ? bindRetryNs : Long.MAX_VALUE;
    }

    /** Reads one batch from a port's socket into the protocol and returns the number of messages read. */
    int receive(final int index, final KnetProtocol protocol, final long nowNs) {
        final UdpPort port = ports[index];
        if (!port.isBound()) {
            return 0;
        }
        final int received = receiving.receive(port.descriptor());
        if (received == 0) {
            // The socket stays ready until its error queue is empty.
            UdpSockets.drainErrors(port.descriptor());
        }
        while (receiving.next()) {
            if (receiving.length() > 0 && !receiving.isTruncated()) {
                protocol.onDatagram(
                        receiving.buffer(), receiving.offset(), receiving.length(), receiving.source(), nowNs);
            }
        }
        return received;
    }

    @Override
    public int receiveBufferBytes() {
        return receiveBufferBytes;
    }

    @Override
    public boolean discardReceived() {
        boolean any = false;
        for (final UdpPort port : ports) {
            any |= port.isBound() && receiving.discard(port.descriptor());
        }
        return any;
    }
}
