package org.gatun.engine.transport.udp;

import java.net.Inet6Address;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.datagram.ReceiveBatch;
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

    UnicastTransport(final TotemSettings settings) {
        super(settings);
    }

    @Override
    void addDestinations(final DatagramBatch batch) {
        for (int i = 0; i < members.all().size(); i++) {
            final MemberTable.Member member = members.all().get(i);
            if (member.nodeId() != localNodeId) {
                batch.addDestination(member.endpoint());
            }
        }
    }

    @Override
    public boolean discardPending() {
        return isOpen() && receiving.discard(fd);
    }

    @Override
    int receiveAll(final long nowNs) {
        final int received = receiving.receive(fd);
        deliver(receiving, nowNs);
        if (received == 0) {
            UdpSockets.drainErrors(fd);
        }
        return received;
    }

    @Override
    boolean accepts(final ReceiveBatch batch, final long nowNs) {
        final boolean listed = !blocksUnlistedIps() || members.find(batch.source()) != null;
        if (!listed) {
            onUnlisted(batch, nowNs);
        }
        return listed;
    }

    @Override
    void openSockets(final LocalInterface local) {
        final boolean ipv6 = local.address() instanceof Inet6Address;
        fd = UdpSockets.open(ipv6, BUFFER);
        UdpSockets.tuneForUnicast(fd, ipv6, link.dscp());
        UdpSockets.bind(fd, local.address(), port(), local.index());
        registerSocket(fd);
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
