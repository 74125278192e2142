package org.gatun.test.engines;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.gatun.test.hosts.DatagramCapture;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.HostThread;
import org.gatun.test.hosts.LinkFaults;
import org.gatun.test.hosts.SwitchPort;
import org.gatun.test.hosts.SwitchedNetwork;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends numbered datagrams through {@code netswitch.c}. Times are only checked against lower bounds. */
@Tag("interop")
final class SwitchedNetworkTest {
    private static final String GROUP = "239.255.77.1";
    private static final int PORT = 5000;
    private static final int COUNT = 40;
    private static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();
    /** The payload of a frame that takes 1000 bytes on the wire. */
    private static final int PAYLOAD_BYTES = 934;

    private static final long MS = 1_000_000;

    private final List<DatagramSocket> sockets = new ArrayList<>();
    /** The arrival times of the last {@link #receive}, in milliseconds since the last {@link #send} began. */
    private final List<Long> arrivalsMs = new ArrayList<>();

    private SwitchedNetwork network;
    private long sentNs;

    @BeforeEach
    void createHosts() throws IOException {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES);
        network = new SwitchedNetwork(3, 7, CPrograms.netSwitch());
        for (final Host host : network.hosts()) {
            try (HostThread thread = new HostThread(host)) {
                sockets.add(thread.call(() -> new DatagramSocket(PORT)));
            }
            sockets.getLast().setSoTimeout(400);
        }
    }

    @AfterEach
    void removeHosts() {
        sockets.forEach(DatagramSocket::close);
        if (network != null) {
            network.check();
            network.close();
        }
    }

    private void send(final int from, final String address, final int count, final int bytes) throws IOException {
        sentNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            final byte[] payload = new byte[bytes];
            payload[0] = (byte) i;
            sockets.get(from - 1).send(new DatagramPacket(payload, bytes, InetAddress.ofLiteral(address), PORT));
        }
    }

    /** Returns the numbers of the datagrams that arrive before the first pause. */
    private List<Integer> receive(final int host) throws IOException {
        final List<Integer> numbers = new ArrayList<>();
        final DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        arrivalsMs.clear();
        try {
            while (true) {
                sockets.get(host - 1).receive(packet);
                numbers.add((int) packet.getData()[0]);
                arrivalsMs.add((System.nanoTime() - sentNs) / MS);
            }
        } catch (final SocketTimeoutException e) {
            return numbers;
        }
    }

    private void joinGroup() throws IOException {
        for (final int host : List.of(2, 3)) {
            sockets.get(host - 1).joinGroup(new InetSocketAddress(GROUP, 0), null);
        }
    }

    private List<Integer> pass(final int from, final int to) throws IOException {
        send(from, network.host(to).ipv4(), COUNT, 10);
        return receive(to);
    }

    @ParameterizedTest
    @CsvSource({"false,1", "false,4001", "true,100", "true,4001"})
    void shouldReplayCapturedDatagramWithSpoofedSource(final boolean ipv6, final int length) throws IOException {
        final List<InetAddress> addresses = network.hosts().stream()
                .map(host -> InetAddress.ofLiteral(ipv6 ? host.ipv6() : host.ipv4()))
                .toList();
        final byte[] payload = new byte[length];
        new Random(length).nextBytes(payload);
        final DatagramCapture capture = network.startCapture();
        sockets.get(0).send(new DatagramPacket(payload, length, addresses.get(1), PORT));
        assertEquals(1, receive(2).size());
        network.stopCapture();
        network.inject(capture.drain().getLast().between(3, 2));
        final DatagramPacket replayed = new DatagramPacket(new byte[length], length);
        sockets.get(1).receive(replayed);
        assertArrayEquals(payload, replayed.getData());
        assertEquals(new InetSocketAddress(addresses.get(2), PORT), replayed.getSocketAddress());
    }

    @Test
    void shouldReachAllOtherHostsWhenDestinationIsMulticast() throws IOException {
        joinGroup();
        send(1, GROUP, COUNT, 10);
        assertEquals(ALL, receive(2));
        assertEquals(ALL, receive(3));
    }

    @Test
    void shouldCutOneDirectionAndOneIpVersion() throws IOException {
        network.setFaults(1, 2, faults -> faults.withCut(true).withOnly(LinkFaults.IPV4));
        assertEquals(List.of(), pass(1, 2));
        assertEquals(ALL, pass(2, 1));
        send(1, network.host(2).ipv6(), COUNT, 10);
        assertEquals(ALL, receive(2));
    }

    @Test
    void shouldSeparateGroupsUntilHealed() throws IOException {
        network.partition(List.of(List.of(1, 2), List.of(3)));
        assertEquals(ALL, pass(1, 2));
        assertEquals(List.of(), pass(3, 1));
        network.heal();
        assertEquals(ALL, pass(3, 1));
    }

    @Test
    void shouldKeepForwardingWhileAnInterfaceIsDown() throws IOException {
        joinGroup();
        network.host(2).setInterfaceUp(false);
        send(1, GROUP, COUNT, 10);
        assertEquals(ALL, receive(3));
        network.host(2).setInterfaceUp(true);
        // The kernel activates the switch's end of the cable in the background, up to a second later.
        for (int attempt = 1; pass(1, 2).isEmpty(); attempt++) {
            assertTrue(attempt < 10, "no datagram arrives");
        }
        assertEquals(ALL, pass(1, 2));
    }

    @Test
    void shouldLoseFramesAtRandom() throws IOException {
        network.setFaults(1, 2, faults -> faults.withLoss(0.25));
        send(1, network.host(2).ipv4(), 120, 10);
        // The tolerance is four standard deviations.
        assertEquals(90, receive(2).size(), 19);
    }

    @Test
    void shouldLoseFramesInBursts() throws IOException {
        network.setFaults(1, 2, faults -> faults.withBursts(5).withOnly(LinkFaults.IPV4));
        assertEquals(ALL.stream().filter(i -> i % 20 >= 5).toList(), pass(1, 2));
    }

    @Test
    void shouldDuplicateFrames() throws IOException {
        network.setFaults(1, 2, faults -> faults.withDuplication(1));
        assertEquals(IntStream.range(0, 2 * COUNT).mapToObj(i -> i / 2).toList(), pass(1, 2));
    }

    @Test
    void shouldCorruptFramesSoThatTheirChecksumsFail() throws IOException {
        network.setFaults(1, 2, faults -> faults.withCorruption(1));
        assertEquals(List.of(), pass(1, 2));
    }

    @Test
    void shouldChangeTheOrderByReorderingButNotByJitter() throws IOException {
        network.setFaults(1, 2, faults -> faults.withJitter(100 * MS));
        assertEquals(ALL, pass(1, 2));
        assertTrue(arrivalsMs.getLast() >= 50, arrivalsMs::toString);
        network.setFaults(1, 3, faults -> faults.withReordering(0.5, 100 * MS));
        final List<Integer> reordered = pass(1, 3);
        assertNotEquals(ALL, reordered);
        assertEquals(ALL, reordered.stream().sorted().toList());
    }

    @Test
    void shouldDropOnlyLongFramesInABlackHole() throws IOException {
        network.setFaults(1, 2, faults -> faults.withMtuBlackHole(600));
        send(1, network.host(2).ipv4(), COUNT, 573);
        send(1, network.host(2).ipv4(), COUNT, 572);
        assertEquals(ALL, receive(2));
    }

    @Test
    void shouldDelayFramesAndTransmitThemAtLineRate() throws IOException {
        network.setFaults(faults -> faults.withDelay(100 * MS));
        network.setPort(2, SwitchPort.ethernet(0.08, 512_000));
        send(1, network.host(2).ipv4(), 5, PAYLOAD_BYTES);
        assertEquals(5, receive(2).size());
        for (int i = 0; i < arrivalsMs.size(); i++) {
            assertTrue(arrivalsMs.get(i) >= 100 + 100 * (i + 1), arrivalsMs::toString);
        }
    }

    @Test
    void shouldLimitThePacketRateAfterABurst() throws IOException {
        // 100 packets per second, and bursts of 10.
        network.setPort(2, new SwitchPort(0.8, 512_000, 10_000, 0, 1000));
        assertEquals(ALL, pass(1, 2));
        assertTrue(arrivalsMs.getLast() >= 10 * (COUNT - 10), arrivalsMs::toString);
    }

    @Test
    void shouldDropFramesWhenQueueIsFull() throws IOException {
        // A new interface sends IPv6 multicast listener reports, and one of them would take the place of a datagram.
        network.setFaults(faults -> faults.withCut(true).withOnly(LinkFaults.IPV6));
        network.setPort(2, SwitchPort.ethernet(0.08, 4096));
        send(1, network.host(2).ipv4(), 50, PAYLOAD_BYTES);
        final int count = receive(2).size();
        assertTrue(count >= 5 && count < 30, "count=" + count);
    }
}
