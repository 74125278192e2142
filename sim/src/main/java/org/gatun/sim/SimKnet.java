package org.gatun.sim;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.KnetLink;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.knet.KnetDependencies;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.knet.crypto.CryptoProvider;
import org.gatun.engine.transport.knet.crypto.HandshakeExecutor;
import org.gatun.engine.transport.knet.port.DatagramBatch;
import org.gatun.engine.transport.knet.port.DatagramNetwork;
import org.gatun.engine.transport.knet.port.DatagramPort;
import org.gatun.engine.transport.knet.port.SendResult;
import org.gatun.engine.transport.knet.port.UdpEndpoint;
import org.gatun.natives.linux.Errno;
import org.gatun.sim.FaultyNetwork.Datagram;

/** The production knet state machine on the sockets of a simulated host. Not thread-safe. */
final class SimKnet implements SimTransport, DatagramNetwork {
    /** The UDP payload that fits the MTU of Ethernet. knet, unlike {@code udpu}, forbids IP fragmentation. */
    static final int PAYLOAD_MAX = 1472;

    private static final int RECEIVE_BUFFER_BYTES = 8 << 20;
    private static final int FIRST_PORT = 5405;

    final KnetProtocol protocol;
    private final SimSockets sockets;

    private record Address(int node, int link) implements UdpEndpoint {
        @Override
        public InetSocketAddress address() {
            return new InetSocketAddress(SafetyPlan.address(node, link), FIRST_PORT + link);
        }

        @Override
        public boolean hasSameIp(final UdpEndpoint other) {
            return equals(other);
        }
    }

    private final class Port implements DatagramPort {
        private final int link;
        /** Number of datagrams of a back-pressured batch that have already been sent. */
        private int position;

        Port(final int link) {
            this.link = link;
        }

        @Override
        public UdpEndpoint endpoint(final InetAddress peer) {
            return new Address(SafetyPlan.node(peer), link);
        }

        @Override
        public SendResult send(final UdpEndpoint to, final MemorySegment bytes, final int length) {
            if (length > PAYLOAD_MAX) {
                return SendResult.TOO_LONG;
            }
            final byte[] payload = bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
            return switch (-sockets.send(link, ((Address) to).node(), payload)) {
                case 0 -> SendResult.SENT;
                case Errno.ENOBUFS -> SendResult.BACK_PRESSURED;
                case Errno.EMSGSIZE -> SendResult.TOO_LONG;
                case Errno.EPERM -> SendResult.BLOCKED;
                default -> SendResult.FAILED;
            };
        }

        @Override
        public boolean send(final DatagramBatch batch) {
            final int each = batch.broadcastCount();
            final int broadcasts = each * batch.destinationCount();
            for (; position < broadcasts + batch.size() - each; position++) {
                final int index = position < broadcasts ? position % each : position - broadcasts + each;
                final UdpEndpoint to = position < broadcasts ? batch.destination(position / each) : batch.target(index);
                final SendResult result = send(to, batch.bytes().asSlice(batch.offset(index)), batch.length(index));
                if (result == SendResult.BACK_PRESSURED) {
                    return false;
                }
                if (result != SendResult.SENT) {
                    batch.onFailure(to, result);
                }
            }
            position = 0;
            return true;
        }

        @Override
        public int batchCapacity(final int destinations) {
            return Integer.MAX_VALUE;
        }

        @Override
        public void discardBatch() {
            position = 0;
        }

        @Override
        public void disableSegmentation() {
            // There is no segmentation offload.
        }

        @Override
        public void close() {
            // The host owns the sockets.
        }
    }

    SimKnet(
            final TotemSettings settings,
            final SessionSettings sessions,
            final HandshakeExecutor handshakes,
            final CryptoProvider crypto,
            final SimSockets sockets,
            final SegmentAllocator memory,
            final Random random) {
        this.sockets = sockets;
        protocol = new KnetProtocol(
                settings, sessions, new KnetDependencies(this, memory, crypto, random::nextBytes, () -> 0, handshakes));
    }

    @Override
    public TotemTransport output() {
        return protocol;
    }

    @Override
    public TransportControl network() {
        return protocol;
    }

    @Override
    public void start(final TransportListener ring, final long nowNs) {
        protocol.start(ring, nowNs);
    }

    @Override
    public void onDatagram(final Datagram datagram, final long nowNs) {
        protocol.onDatagram(
                MemorySegment.ofArray(datagram.bytes()),
                0,
                datagram.bytes().length,
                new Address(datagram.from(), datagram.link()),
                nowNs);
    }

    @Override
    public void doWork(final long nowNs) {
        protocol.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs() {
        return protocol.nextDeadlineNs();
    }

    @Override
    public boolean isFullyConnected() {
        final KnetLinkStatusSource links = protocol.knetLinks();
        return links.all().stream().allMatch(link -> links.state(link).up());
    }

    /** Fails unless the statistics show that all links carried pings, and encryption as configured. */
    void checkStatistics(final int nodeId, final boolean encrypted) {
        final KnetLinkStatusSource links = protocol.knetLinks();
        if (links.statistic("tx_crypt_byte_overhead") > 0 != encrypted) {
            throw new AssertionError("node " + nodeId + " does not encrypt as configured: encrypted=" + encrypted);
        }
        for (final KnetLink link : links.all()) {
            if (link.nodeId() != nodeId
                    && (!links.isReachable(link.nodeId())
                            || links.statistic(link, "up_count") == 0
                            || links.statistic(link, "tx_ping_packets") == 0
                            || links.statistic(link, "rx_pong_packets") == 0)) {
                throw new AssertionError("node " + nodeId + " has no statistics of a link that is up: " + link);
            }
        }
    }

    @Override
    public DatagramPort open(final LinkSettings link) {
        return new Port(link.link());
    }

    @Override
    public int receiveBufferBytes() {
        return RECEIVE_BUFFER_BYTES;
    }

    @Override
    public boolean discardReceived() {
        return sockets.discard();
    }
}
