package org.gatun.sim.network;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the effect of each simulated network fault. Datagrams are identified by their length. */
final class FaultyNetworkTest {
    private static final long MS = 1_000_000L;
    private static final List<Integer> HUNDRED = IntStream.range(0, 100).boxed().toList();

    private final SimWorld world = new SimWorld(List.of(), 0);
    private final List<Integer> arrived = new ArrayList<>();
    private final FaultyNetwork network = new FaultyNetwork(
            plan(), world, datagram -> datagram.bytes().length == 1, datagram -> arrived.add(datagram.bytes().length));

    private static ClusterPlan plan() {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.links = 2;
        return plan;
    }

    private Fault impair(final FaultKind kind, final int level) {
        final Fault fault = new Fault(kind, 0, 0, List.of(), List.of(new Fault.Path(1, 2)), 0, level);
        network.impair(fault);
        return fault;
    }

    private int send(final int length) {
        return network.send(new Datagram(0, 1, 2, new byte[length]), world.nowNs());
    }

    private List<Integer> arrivedBy(final long timeMs) {
        while (world.step(timeMs * MS)) {
            continue;
        }
        return arrived;
    }

    @Test
    void shouldDropOnlyHandshakeFrames() {
        impair(FaultKind.HANDSHAKE_LOSS, 0);
        send(1);
        send(2);
        assertEquals(List.of(2), arrivedBy(1));
    }

    @Test
    void shouldCutOneDirectionOfOneLinkUntilRepaired() {
        final Fault fault = impair(FaultKind.CUT, 0);
        send(1);
        network.send(new Datagram(1, 1, 2, new byte[2]), world.nowNs());
        network.send(new Datagram(0, 2, 1, new byte[3]), world.nowNs());
        network.repair(fault);
        send(4);
        assertEquals(List.of(2, 3, 4), arrivedBy(1).stream().sorted().toList());
        assertEquals(1, network.affected(FaultKind.CUT));
    }

    @Test
    void shouldFailSendOnlyWhenLocalFirewallRejects() {
        final Fault remote = impair(FaultKind.REJECT_INPUT, 0);
        assertEquals(0, send(1));
        network.repair(remote);
        impair(FaultKind.REJECT_OUTPUT, 0);
        assertEquals(-LinuxAbi.EPERM, send(2));
        assertEquals(List.of(), arrivedBy(1));
    }

    @Test
    void shouldLoseShareOfDatagrams() {
        impair(FaultKind.LOSS, 80);
        HUNDRED.forEach(this::send);
        assertEquals(20, arrivedBy(1).size(), 10);
    }

    @Test
    void shouldCorruptACopy() {
        impair(FaultKind.CORRUPTION, 1000);
        final byte[] bytes = new byte[100];
        HUNDRED.forEach(_ -> network.send(new Datagram(0, 1, 2, bytes), 0));
        assertTrue(arrivedBy(1).stream().anyMatch(length -> length < bytes.length));
        assertArrayEquals(new byte[100], bytes);
    }

    @Test
    void shouldDropInBursts() {
        impair(FaultKind.BURSTS, 2);
        for (int ms = 0; ms < 8; ms++) {
            send(ms);
            arrivedBy(ms + 1);
        }
        assertEquals(List.of(2, 3, 6, 7), arrived);
    }

    @Test
    void shouldDelayAndJitterInOrder() {
        impair(FaultKind.DELAY, 10);
        impair(FaultKind.JITTER, 10);
        HUNDRED.forEach(this::send);
        assertEquals(List.of(), arrivedBy(10));
        assertTrue(arrivedBy(15).size() < HUNDRED.size());
        assertEquals(HUNDRED, arrivedBy(21));
    }

    @Test
    void shouldReorderWithoutLoss() {
        impair(FaultKind.REORDERING, 50);
        HUNDRED.forEach(this::send);
        assertNotEquals(HUNDRED, arrivedBy(100));
        assertEquals(HUNDRED, arrived.stream().sorted().toList());
    }

    @Test
    void shouldLimitRateAndDropBeyondQueue() {
        impair(FaultKind.LINE_RATE, 800);
        HUNDRED.forEach(i -> send(1000));
        assertEquals(10, arrivedBy(101).size());
        assertEquals(FaultyNetwork.QUEUE_BYTES / 1000, arrivedBy(10_000).size());
    }

    @Test
    void shouldDelayBySize() {
        final List<Fault.Path> path = List.of(new Fault.Path(1, 2));
        network.impair(new Fault(FaultKind.LONG_PACKET_DELAY, 0, 0, List.of(), path, 0, 20, 200));
        network.impair(new Fault(FaultKind.SHORT_PACKET_DELAY, 0, 0, List.of(), path, 0, 10, 100));
        List.of(201, 100, 200, 101).forEach(this::send);
        assertEquals(List.of(200, 101), arrivedBy(10));
        assertEquals(List.of(200, 101, 100), arrivedBy(20));
        assertEquals(List.of(200, 101, 100, 201), arrivedBy(21));
    }

    /** Either limit passes 100 frames of 1000 bytes per second, and queues 20. */
    @ParameterizedTest
    @CsvSource({"PORT_BYTE_RATE, 800, 20000", "PORT_PACKET_RATE, 100, 20"})
    void shouldShareLimitAndQueueAmongThePathsOfAPort(final FaultKind kind, final int level, final int queue) {
        final List<Fault.Path> paths = List.of(new Fault.Path(1, 2), new Fault.Path(3, 2));
        network.impair(new Fault(kind, 0, 0, List.of(2), paths, 0, level, queue));
        HUNDRED.forEach(i -> network.send(new Datagram(0, i % 2 == 0 ? 1 : 3, 2, new byte[958]), world.nowNs()));
        assertEquals(10, arrivedBy(101).size());
        assertEquals(20, arrivedBy(10_000).size());
    }

    @Test
    void shouldFailSendThatInterfaceCannotTake() {
        impair(FaultKind.SMALL_MTU, 1000);
        impair(FaultKind.SLOW_INTERFACE, 800);
        assertEquals(-LinuxAbi.EMSGSIZE, send(1001));
        for (int bytes = 0; bytes < FaultyNetwork.QUEUE_BYTES; bytes += 1000) {
            assertEquals(0, send(1000));
        }
        assertEquals(-LinuxAbi.ENOBUFS, send(1000));
    }

    @Test
    void shouldDropOnlyLongDatagramsInBlackHole() {
        impair(FaultKind.MTU_BLACK_HOLE, 600);
        assertEquals(0, send(601));
        send(600);
        assertEquals(List.of(600), arrivedBy(1));
    }
}
