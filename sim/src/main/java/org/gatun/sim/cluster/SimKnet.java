package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.runtime.EngineConfiguration;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.KnetDependencies;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.engine.transport.knet.port.DatagramNetwork;
import org.gatun.engine.transport.knet.port.DatagramPort;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.ring.TotemFrame;

/** The production knet state machine on the sockets of a simulated host. Not thread-safe. */
final class SimKnet extends SimTransport {

    private static final int RECEIVE_BUFFER_BYTES = 8 << 20;
    private static final int FIRST_PORT = 5405;

    private final List<Port> ports = new ArrayList<>();
    private final KnetProtocol protocol;

    private record Address(int node, int link, int subnet) implements UdpEndpoint {
        @Override
        public InetSocketAddress address() {
            return new InetSocketAddress(ClusterPlan.address(node, link, subnet), FIRST_PORT + link);
        }

        @Override
        public boolean hasSameIp(final UdpEndpoint other) {
            return equals(other);
        }
    }

    private final class Port implements DatagramPort {
        private final int link;
        private final int subnet;
        /** Number of datagrams of a back-pressured batch that have already been sent. */
        private int position;

        Port(final LinkSettings settings) {
            this.link = settings.link();
            this.subnet = ClusterPlan.subnet(settings.bindAddress());
        }

        @Override
        public UdpEndpoint endpoint(final InetAddress peer) {
            return new Address(ClusterPlan.node(peer), link, ClusterPlan.subnet(peer));
        }

        @Override
        public SendResult send(final UdpEndpoint to, final MemorySegment bytes, final int length) {
            if (length > Datagram.PAYLOAD_MAX) {
                return SendResult.TOO_LONG;
            }
            final byte[] payload = bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
            final Address peer = (Address) to;
            return switch (-host.send(new Datagram(link, host.id, peer.node(), payload, subnet, peer.subnet()))) {
                case 0 -> SendResult.SENT;
                case LinuxAbi.ENOBUFS -> SendResult.BACK_PRESSURED;
                case LinuxAbi.EMSGSIZE -> SendResult.TOO_LONG;
                case LinuxAbi.EPERM -> SendResult.BLOCKED;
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
                final SendResult result =
                        send(to, batch.buffer(index).asSlice(batch.offset(index)), batch.length(index));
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
            ports.remove(this);
        }
    }

    private final class Network implements DatagramNetwork {
        @Override
        public DatagramPort open(final LinkSettings link) {
            ports.add(new Port(link));
            return ports.getLast();
        }

        @Override
        public int receiveBufferBytes() {
            return RECEIVE_BUFFER_BYTES;
        }

        @Override
        public boolean discardReceived() {
            return discardPending();
        }
    }

    SimKnet(final SimHost host, final EngineConfiguration configuration, final SegmentAllocator memory)
            throws GeneralSecurityException {
        super(host);
        protocol = new KnetProtocol(
                configuration.totem(),
                host.isGatun() ? configuration.gatun().sessions() : SessionSettings.OFF,
                new KnetDependencies(
                        new Network(),
                        memory,
                        CryptoProviders.of(configuration.gatun().crypto()),
                        host.random::nextBytes,
                        () -> 0,
                        work -> host.engine.complete(host.backgroundDueNs(), work.get())));
    }

    @Override
    TransportControl control() {
        return protocol;
    }

    @Override
    public void start(final TransportListener listener, final long nowNs) {
        ring = listener;
        protocol.start(this, nowNs);
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        host.engine.recorder.onMulticast(new TotemFrame(segment.asSlice(offset, length)));
        protocol.multicast(segment, offset, length);
    }

    @Override
    public void sendToken(final int to, final MemorySegment segment, final long offset, final int length) {
        host.engine.recorder.onUnicast(new TotemFrame(segment.asSlice(offset, length)));
        protocol.sendToken(to, segment, offset, length);
    }

    @Override
    public void flush() {
        protocol.flush();
    }

    @Override
    public boolean isBackPressured() {
        return protocol.isBackPressured();
    }

    @Override
    public void discardPendingSends() {
        protocol.discardPendingSends();
    }

    @Override
    public void reconfigure(final TotemSettings settings) {
        protocol.reconfigure(settings);
    }

    @Override
    public String pendingAddressChanges(final IntPredicate nodeIds) {
        return protocol.pendingAddressChanges(nodeIds);
    }

    @Override
    public String addressChangeObstacle() {
        return host.isGatun() ? protocol.addressChangeObstacle() : FIXED_ADDRESSES;
    }

    @Override
    public void tune(final TotemSettings settings) {
        protocol.tune(settings);
    }

    @Override
    public KeyRotation keyRotation() {
        return protocol.keyRotation();
    }

    @Override
    public KnetLinkStatusSource knetLinks() {
        return protocol.knetLinks();
    }

    @Override
    public void close() {
        protocol.close();
    }

    @Override
    void onDatagram(final Datagram datagram, final MemorySegment payload, final long nowNs) {
        for (final Port port : ports) {
            if (port.link == datagram.link() && port.subnet == datagram.toSubnet()) {
                final Address source = new Address(datagram.from(), datagram.link(), datagram.fromSubnet());
                protocol.onDatagram(payload, 0, datagram.bytes().length, source, nowNs);
                return;
            }
        }
    }

    @Override
    public void advanceTo(final long nowNs) {
        protocol.advanceTo(nowNs);
    }

    @Override
    public int doWork(final long nowNs) {
        return protocol.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs() {
        return protocol.nextDeadlineNs();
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
}
