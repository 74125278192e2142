package org.gatun.engine.transport.udp;

import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.gatun.engine.transport.datagram.SendBatch;
import org.gatun.engine.transport.datagram.UdpSockets;

/**
 * {@code transport: udpu}: sends a unicast copy of each multicast to every member, in nodelist order. One socket, bound
 * to this node's address and {@code mcastport}, sends and receives all frames and tokens.
 *
 * <p>C corosync sends multicasts from a separate socket per member, but receivers ignore the source port. With a single
 * socket the kernel keeps a token in order after the multicasts that precede it.
 */
final class UnicastTransport extends SocketTransport {
    private static final int BUFFER = 16 * 136_192;

    private final ReceiveBatch receiving = new ReceiveBatch(arena);
    private int fd = -1;

    UnicastTransport(final UdpTransportParameters parameters) {
        super(parameters);
    }

    @Override
    void setDestinations(final SendBatch batch) {
        batch.begin(members.addressLength(), false);
        for (int i = 0; i < members.count(); i++) {
            if (members.nodeId(i) != parameters.nodeId()) {
                batch.addDestination(members.address(i));
            }
        }
    }

    @Override
    public boolean discardPending() {
        return isOpen() && discard(receiving, fd);
    }

    @Override
    int receiveAll(final long nowNs) {
        final int received = receiveBatch(receiving, fd, nowNs);
        if (received == 0) {
            errors.read(fd);
        }
        return received;
    }

    @Override
    boolean accepts(final ReceiveBatch batch, final int index, final long nowNs) {
        final boolean listed = !blocksUnlistedIps() || members.isListed(batch.names(), batch.nameOffset(index));
        if (!listed) {
            onUnlisted(batch, index, nowNs);
        }
        return listed;
    }

    @Override
    int openSockets(final LocalInterface local) {
        final boolean ipv6 = UdpTransportParameters.isIpv6(local.address());
        final int opened = UdpSockets.open(ipv6, BUFFER);
        if (opened < 0) {
            return opened;
        }
        UdpSockets.setDscp(opened, ipv6, parameters.dscp());
        UdpSockets.setPriority(opened);
        UdpSockets.enableGro(opened);
        UdpSockets.enableErrorQueue(opened, ipv6);
        fd = UdpSockets.bind(opened, local.address(), port(), local.index());
        final int rc = fd < 0 ? fd : registerSocket(fd);
        if (rc < 0) {
            closeSockets();
        }
        return rc;
    }

    @Override
    void closeSockets() {
        fd = UdpSockets.closeIfOpen(fd);
    }

    @Override
    int sendingSocket() {
        return fd;
    }
}
