package org.gatun.test.engines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.gatun.test.hosts.EmulatedNetwork;
import org.gatun.test.hosts.HostThread;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends bursts of datagrams through {@code netswitch.c}. Times are only checked against lower bounds. */
@Tag("interop")
class EmulatedNetworkTest {
    /** The payload of a frame that takes 1000 bytes on the wire. */
    private static final int PAYLOAD_BYTES = 934;

    @Test
    void shouldDelayFramesAndTransmitThemAtLineRate() throws IOException {
        final List<Double> arrivalsMs = burst(new EmulatedNetwork.Link(100, 0, 0.08, 512), 5);
        assertEquals(5, arrivalsMs.size());
        for (int i = 0; i < arrivalsMs.size(); i++) {
            assertTrue(arrivalsMs.get(i) >= 100 + 100 * (i + 1), arrivalsMs.toString());
        }
    }

    @Test
    void shouldDropFramesWhenQueueIsFull() throws IOException {
        final int count = burst(new EmulatedNetwork.Link(0, 0, 0.08, 4), 50).size();
        assertTrue(count >= 5 && count < 30, "count=" + count);
    }

    @Test
    void shouldLoseFramesAtRandom() throws IOException {
        // The tolerance is six standard deviations.
        assertEquals(48, burst(new EmulatedNetwork.Link(0, 40, 1000, 512), 80).size(), 27);
    }

    /** Returns the arrival times of the datagrams, in milliseconds since the first was sent. */
    private static List<Double> burst(final EmulatedNetwork.Link link, final int count) throws IOException {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES);
        final List<Double> arrivalsMs = new ArrayList<>();
        try (EmulatedNetwork network = new EmulatedNetwork(2, link, CPrograms.netSwitch());
                HostThread first = new HostThread(network.host(1));
                HostThread second = new HostThread(network.host(2));
                DatagramSocket sender = first.call(DatagramSocket::new);
                DatagramSocket receiver = second.call(DatagramSocket::new)) {
            final DatagramPacket packet = new DatagramPacket(
                    new byte[PAYLOAD_BYTES],
                    PAYLOAD_BYTES,
                    new InetSocketAddress(network.host(2).ipv4(), receiver.getLocalPort()));
            receiver.setSoTimeout(1000);
            final long startNs = System.nanoTime();
            for (int i = 0; i < count; i++) {
                sender.send(packet);
            }
            try {
                while (arrivalsMs.size() < count) {
                    receiver.receive(packet);
                    arrivalsMs.add((System.nanoTime() - startNs) / 1e6);
                }
            } catch (final SocketTimeoutException e) {
                network.check();
            }
        }
        return arrivalsMs;
    }
}
