package org.gatun.test.hosts;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends datagrams between the hosts of a switched network and checks the link counters. */
@Tag("interop")
class SwitchedNetworkTest {
    private static final int COUNT = 400;
    private static SwitchedNetwork network;

    @BeforeAll
    static void createHosts() {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES, TestPrerequisite.TAP);
        network = new SwitchedNetwork(3, 7);
    }

    @AfterAll
    static void removeHosts() {
        if (network != null) {
            network.check();
            network.close();
        }
    }

    @BeforeEach
    void heal() {
        network.heal();
    }

    /** Sends datagrams of the given size to port 9, which has no listener. */
    private static void send(final int from, final String address, final int count, final int bytes) {
        network.host(from)
                .run(
                        "bash",
                        "-c",
                        "p=$(printf '%*s' " + bytes + " x); for ((i = 0; i < " + count
                                + "; i++)); do printf %s \"$p\" >/dev/udp/" + address + "/9; done");
    }

    /**
     * Allows for the few extra frames that a host sends by itself, such as router solicitations and multicast reports.
     */
    private static void assertAbout(final long expected, final long actual) {
        assertTrue(actual >= expected && actual <= expected + 20, "expected about " + expected + ", was " + actual);
    }

    private static long counterIncrease(
            final int from,
            final int to,
            final ToLongFunction<FaultLinkCounters> counter,
            final Runnable action,
            final LongPredicate enough) {
        final long before = counter.applyAsLong(network.counters(from, to));
        action.run();
        final long deadline = System.nanoTime() + Duration.ofSeconds(5).toNanos();
        long increase = counter.applyAsLong(network.counters(from, to)) - before;
        while (!enough.test(increase) && System.nanoTime() - deadline < 0) {
            Thread.onSpinWait();
            increase = counter.applyAsLong(network.counters(from, to)) - before;
        }
        return increase;
    }

    @ParameterizedTest
    @CsvSource({"false,1", "false,4001", "true,100", "true,4001"})
    void shouldReplayCapturedDatagramWithSpoofedSource(final boolean ipv6, final int length) throws IOException {
        final IntFunction<InetAddress> address = index -> InetAddress.ofLiteral(
                ipv6 ? network.host(index).ipv6() : network.host(index).ipv4());
        final byte[] payload = new byte[length];
        new Random(length).nextBytes(payload);
        final DatagramCapture capture = network.startCapture();
        try (HostThread first = new HostThread(network.host(1));
                HostThread second = new HostThread(network.host(2));
                DatagramSocket sender = first.call(DatagramSocket::new);
                DatagramSocket receiver = second.call(DatagramSocket::new)) {
            receiver.setSoTimeout(10_000);
            sender.send(new DatagramPacket(payload, length, address.apply(2), receiver.getLocalPort()));
            receiver.receive(new DatagramPacket(new byte[length], length));
            network.stopCapture();
            network.inject(capture.drain().getLast().between(3, 2));
            final DatagramPacket replayed = new DatagramPacket(new byte[length], length);
            receiver.receive(replayed);
            assertArrayEquals(payload, replayed.getData());
            assertEquals(new InetSocketAddress(address.apply(3), sender.getLocalPort()), replayed.getSocketAddress());
        }
    }

    @Test
    void shouldForwardUnicastOnlyToDestination() {
        final long others = network.counters(1, 3).passed();
        final long passed = counterIncrease(
                1, 2, FaultLinkCounters::passed, () -> send(1, "10.77.0.2", COUNT, 10), n -> n >= COUNT);
        assertAbout(COUNT, passed);
        assertTrue(network.counters(1, 3).passed() - others < COUNT / 4, "flooded: " + network.counters(1, 3));
    }

    @Test
    void shouldPassIpv6WhenAddressIsUnicast() {
        assertTrue(
                counterIncrease(2, 3, FaultLinkCounters::passed, () -> send(2, "fd77::3", COUNT, 10), n -> n >= COUNT)
                        >= COUNT);
    }

    @Test
    void shouldReachAllOtherHostsWhenDestinationIsMulticast() {
        assertTrue(counterIncrease(
                        1, 2, FaultLinkCounters::passed, () -> send(1, "239.255.77.1", COUNT, 10), n -> n >= COUNT)
                >= COUNT);
        assertTrue(counterIncrease(
                        1, 3, FaultLinkCounters::passed, () -> send(1, "239.255.77.1", COUNT, 10), n -> n >= COUNT)
                >= COUNT);
    }

    @Test
    void shouldDropConfiguredFractionWhenLinkHasLoss() {
        network.setFaults(1, 2, faults -> faults.withLoss(0.25));
        final long lost = counterIncrease(
                1, 2, FaultLinkCounters::lost, () -> send(1, "10.77.0.2", COUNT, 10), n -> n > COUNT / 6);
        assertTrue(lost > COUNT / 6 && lost < COUNT / 3, "lost " + lost + " of " + COUNT);
    }

    @Test
    void shouldPassTwiceWhenLinkDuplicates() {
        network.setFaults(1, 2, faults -> faults.withDuplicate(1));
        assertAbout(
                2 * COUNT,
                counterIncrease(
                        1, 2, FaultLinkCounters::passed, () -> send(1, "10.77.0.2", COUNT, 10), n -> n >= 2 * COUNT));
    }

    @Test
    void shouldPassAllWhenLinkReordersAndDelays() {
        network.setFaults(1, 2, faults -> faults.withReorder(0.3, 2_000_000).withDelay(1_000_000, 500_000));
        final long reordered = network.counters(1, 2).reordered();
        assertAbout(
                COUNT,
                counterIncrease(
                        1, 2, FaultLinkCounters::passed, () -> send(1, "10.77.0.2", COUNT, 10), n -> n >= COUNT));
        assertTrue(network.counters(1, 2).reordered() - reordered > COUNT / 6);
    }

    @Test
    void shouldCorruptWhenLinkCorrupts() {
        network.setFaults(1, 2, faults -> faults.withCorrupt(1));
        assertAbout(
                COUNT,
                counterIncrease(
                        1, 2, FaultLinkCounters::corrupted, () -> send(1, "10.77.0.2", COUNT, 10), n -> n >= COUNT));
    }

    @Test
    void shouldPassOneWayOnlyWhenOtherWayIsCut() {
        network.setFaults(1, 2, faults -> faults.withCut(true));
        assertAbout(
                COUNT,
                counterIncrease(1, 2, FaultLinkCounters::cut, () -> send(1, "10.77.0.2", COUNT, 10), n -> n >= COUNT));
        assertTrue(
                counterIncrease(2, 1, FaultLinkCounters::passed, () -> send(2, "10.77.0.1", COUNT, 10), n -> n >= COUNT)
                        >= COUNT);
    }

    @Test
    void shouldSeparateGroupsWhenPartitioned() {
        network.partition(List.of(List.of(1, 2), List.of(3)));
        assertTrue(
                counterIncrease(1, 2, FaultLinkCounters::passed, () -> send(1, "10.77.0.2", COUNT, 10), n -> n >= COUNT)
                        >= COUNT);
        assertTrue(counterIncrease(3, 1, FaultLinkCounters::cut, () -> send(3, "10.77.0.1", COUNT, 10), n -> n >= COUNT)
                >= COUNT);
    }

    @Test
    void shouldDropLongerFramesWhenLinkHasSmallMtu() {
        network.setFaults(1, 2, faults -> faults.withMtu(600));
        assertAbout(
                COUNT,
                counterIncrease(
                        1, 2, FaultLinkCounters::oversized, () -> send(1, "10.77.0.2", COUNT, 1000), n -> n >= COUNT));
        assertTrue(counterIncrease(
                        1, 2, FaultLinkCounters::passed, () -> send(1, "10.77.0.2", COUNT, 500), n -> n >= COUNT)
                >= COUNT);
    }
}
