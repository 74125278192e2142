package org.gatun.engine.transport.knet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.crypto.HandshakeExecutor;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.engine.transport.knet.link.PathMtuDiscovery;
import org.gatun.engine.transport.knet.port.DatagramNetwork;
import org.gatun.engine.transport.knet.port.DatagramPort;
import org.gatun.natives.crypto.CryptoProvider;

/** An in-memory {@link DatagramNetwork} for one node, which queues the datagrams that the node sends. */
public final class FakeNetwork implements DatagramNetwork {
    record Address(InetSocketAddress address) implements UdpEndpoint {
        static Address of(final String ip) {
            return new Address(new InetSocketAddress(InetAddress.ofLiteral(ip), 5405));
        }

        @Override
        public boolean hasSameIp(final UdpEndpoint other) {
            return address.getAddress().equals(other.address().getAddress());
        }
    }

    public record Datagram(int link, UdpEndpoint from, UdpEndpoint to, byte[] bytes) {}

    public final Queue<Datagram> sent = new ArrayDeque<>();
    /** The addresses of the open ports. */
    final List<InetAddress> bound = new ArrayList<>();
    /** The longest datagram that the host accepts, in bytes. */
    int datagramMax = PathMtuDiscovery.DATAGRAM_MAX;

    boolean backPressured;
    /** Runs each handshake task at once, unless a test replaces it. */
    HandshakeExecutor handshakes = work -> work.get().run();

    public KnetDependencies ports(final long seed) {
        return ports(seed, new JcaCryptoProvider(null));
    }

    KnetDependencies ports(final long seed, final CryptoProvider crypto) {
        return new KnetDependencies(
                this, Arena.ofAuto(), crypto, new Random(seed)::nextBytes, () -> 0, work -> handshakes.execute(work));
    }

    @Override
    public DatagramPort open(final LinkSettings link) {
        bound.add(link.bindAddress());
        return new Port(link);
    }

    @Override
    public int receiveBufferBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean discardReceived() {
        return false;
    }

    private final class Port implements DatagramPort {
        private final LinkSettings link;

        Port(final LinkSettings link) {
            this.link = link;
        }

        @Override
        public UdpEndpoint endpoint(final InetAddress peer) {
            return new Address(new InetSocketAddress(peer, link.port()));
        }

        @Override
        public SendResult send(final UdpEndpoint to, final MemorySegment bytes, final int length) {
            if (length > datagramMax) {
                return SendResult.TOO_LONG;
            }
            if (backPressured) {
                return SendResult.BACK_PRESSURED;
            }
            sent.add(new Datagram(
                    link.link(),
                    endpoint(link.bindAddress()),
                    to,
                    bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE)));
            return SendResult.SENT;
        }

        @Override
        public int batchCapacity(final int destinations) {
            return Integer.MAX_VALUE;
        }

        @Override
        public boolean send(final DatagramBatch batch) {
            if (backPressured) {
                return false;
            }
            for (int destination = 0; destination < batch.destinationCount(); destination++) {
                for (int i = 0; i < batch.broadcastCount(); i++) {
                    send(batch, i, batch.destination(destination));
                }
            }
            for (int i = batch.broadcastCount(); i < batch.size(); i++) {
                send(batch, i, batch.target(i));
            }
            return true;
        }

        private void send(final DatagramBatch batch, final int index, final UdpEndpoint to) {
            final SendResult result = send(to, batch.buffer(index).asSlice(batch.offset(index)), batch.length(index));
            if (result != SendResult.SENT) {
                batch.onFailure(to, result);
            }
        }

        @Override
        public void discardBatch() {
            // A batch is sent entirely or not at all, so there is no position to forget.
        }

        @Override
        public void disableSegmentation() {
            // Nothing is segmented.
        }

        @Override
        public void close() {
            bound.remove(link.bindAddress());
        }
    }
}
