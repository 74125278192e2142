package org.gatun.engine.transport.udp;

import java.net.Inet6Address;
import java.net.InetAddress;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.natives.abi.LinuxAbi;

/**
 * {@code transport: udp}: sends each multicast once to a multicast group (or to 255.255.255.255), and tokens by
 * unicast.
 * <pre>
 *  socket     bound to                       use
 *  multicast  group : mcastport              receives multicasts
 *  token      local address : mcastport      receives tokens
 *  send       local address : mcastport - 1  sends both
 * </pre>
 * A token can overtake earlier multicasts because it arrives on another socket, so pending multicasts are delivered to
 * the ring before the token. Multicast loopback is disabled. This node's own broadcasts do come back and are dropped
 * here, as are multicasts from another cluster; see {@link MulticastSourceFilter}.
 */
final class MulticastTransport extends SocketTransport {
    private static final int BUFFER = 16 * 65_536;
    /** Maximum number of multicast batches delivered before a token, so that a flood cannot starve it. */
    private static final int BATCHES_BEFORE_TOKEN = 64;

    private final ReceiveBatch multicasts = new ReceiveBatch(arena);
    private final ReceiveBatch tokens = new ReceiveBatch(arena);
    private final MulticastSourceFilter sources = new MulticastSourceFilter(
            localNodeId,
            members,
            nodeId -> input().isHealthyMember(nodeId),
            nodeId -> input().onIdConflict(NodeIdConflict.UNLISTED_ADDRESS, nodeId));
    private final InetAddress groupAddress;
    private SocketEndpoint group;
    private SocketEndpoint self;
    private int multicastFd = -1;
    private int tokenFd = -1;
    private int sendFd = -1;

    MulticastTransport(final TotemSettings settings) {
        super(settings);
        this.groupAddress = link.broadcast() ? InetAddress.ofLiteral("255.255.255.255") : link.multicastAddress();
    }

    @Override
    void addDestinations(final DatagramBatch batch) {
        batch.addDestination(group);
    }

    @Override
    public int continuousSendFailures() {
        return sender.continuousFailures();
    }

    @Override
    public boolean discardPending() {
        return isOpen() && multicasts.discard(multicastFd);
    }

    @Override
    int receiveAll(final long nowNs) {
        // Read tokens first: the multicasts sent before a token are then already pending on the other socket.
        int received = tokens.receive(tokenFd);
        int batches = received > 0 ? BATCHES_BEFORE_TOKEN : 1;
        int batch;
        do {
            batch = multicasts.receive(multicastFd);
            deliver(multicasts, nowNs);
            received += batch;
        } while (batch == BATCH && --batches > 0 && isOpen());
        if (isOpen()) {
            deliver(tokens, nowNs);
        }
        return received;
    }

    @Override
    boolean accepts(final ReceiveBatch batch, final long nowNs) {
        if (self.hasSameIp(batch.source())) {
            return false;
        }
        // Tokens are sent to this node's address, which only its own cluster knows.
        if (batch == tokens || !blocksUnlistedIps()) {
            return true;
        }
        final int nodeId = input().originatorOf(batch.buffer(), batch.offset(), batch.length());
        final boolean accepted = sources.accepts(batch.source(), nodeId, nowNs);
        if (!accepted) {
            onUnlisted(batch, nowNs);
        }
        return accepted;
    }

    @Override
    void onMemberChanged(final int nodeId) {
        sources.forget(nodeId);
    }

    @Override
    void openSockets(final LocalInterface local) {
        group = SocketEndpoint.of(groupAddress, link.port(), local.index());
        self = SocketEndpoint.of(local.address(), link.port(), 0);
        final boolean ipv6 = groupAddress instanceof Inet6Address;
        multicastFd = UdpSockets.open(ipv6, BUFFER);
        tokenFd = UdpSockets.open(ipv6, BUFFER);
        sendFd = UdpSockets.open(ipv6, BUFFER);
        for (final int fd : new int[] {multicastFd, tokenFd, sendFd}) {
            UdpSockets.setDscp(fd, ipv6, link.dscp());
            if (fd != tokenFd || !needsOwnAddress) {
                UdpSockets.enable(fd, LinuxAbi.SO_REUSEADDR);
            }
        }
        UdpSockets.setPriority(tokenFd);
        UdpSockets.enableErrors(sendFd, ipv6);
        UdpSockets.bind(multicastFd, groupAddress, link.port(), local.index());
        if (link.broadcast()) {
            UdpSockets.enable(multicastFd, LinuxAbi.SO_BROADCAST);
            UdpSockets.enable(sendFd, LinuxAbi.SO_BROADCAST);
        } else {
            UdpSockets.join(multicastFd, groupAddress, local.address(), local.index());
            UdpSockets.configureMulticastSend(sendFd, local.address(), local.index(), link.ttl());
        }
        UdpSockets.bind(tokenFd, local.address(), link.port(), local.index());
        UdpSockets.bind(sendFd, local.address(), link.port() - 1, local.index());
        registerSocket(multicastFd);
        registerSocket(tokenFd);
    }

    @Override
    void closeSockets() {
        multicastFd = UdpSockets.closeIfOpen(multicastFd);
        tokenFd = UdpSockets.closeIfOpen(tokenFd);
        sendFd = UdpSockets.closeIfOpen(sendFd);
    }

    @Override
    int sendingSocket() {
        return sendFd;
    }

    @Override
    public boolean usesIpMulticast() {
        return true;
    }
}
