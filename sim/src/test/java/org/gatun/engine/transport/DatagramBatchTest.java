package org.gatun.engine.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the order in which a batch goes to its destinations. */
final class DatagramBatchTest {
    private final DatagramBatch batch = new DatagramBatch(_ -> {});

    /** A period checks that a retransmission reaches every peer first, however many batches lie between two of them. */
    @ParameterizedTest
    @CsvSource({"5, 5, 1, 5", "5, 5, 5, 5", "1, 31, 1, 31", "1, 31, 31, 31", "1, 4, 1, 1"})
    void shouldStartALongBurstAtEveryDestination(
            final int datagrams, final int peers, final int period, final int expectedStarts) {
        final List<UdpEndpoint> endpoints =
                IntStream.range(0, peers).<UdpEndpoint>mapToObj(Peer::new).toList();
        final Set<UdpEndpoint> starts = new HashSet<>();
        for (int i = 0; i < 20 * peers * period; i++) {
            batch.clear();
            for (int datagram = 0; datagram < datagrams; datagram++) {
                batch.add(null, MemorySegment.NULL, 0, 1400);
            }
            endpoints.forEach(batch::addDestination);
            final List<UdpEndpoint> order =
                    IntStream.range(0, peers).mapToObj(batch::destination).toList();
            assertEquals(Set.copyOf(endpoints), Set.copyOf(order));
            if (i % period == 0) {
                starts.add(order.getFirst());
            }
        }
        assertEquals(expectedStarts, starts.size());
    }

    private record Peer(int id) implements UdpEndpoint {
        @Override
        public InetSocketAddress address() {
            return new InetSocketAddress(id);
        }

        @Override
        public boolean hasSameIp(final UdpEndpoint other) {
            return true;
        }
    }
}
