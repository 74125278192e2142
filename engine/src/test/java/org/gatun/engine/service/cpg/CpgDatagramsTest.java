package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests datagrams and the end-of-ring marker. */
final class CpgDatagramsTest {
    private static final int[] NONE = {};

    private final TestRing ring = new TestRing();
    private final TestNode one = new TestNode(ring, 1, new CpgService());
    private final CpgService secondService = new CpgService();
    private final TestNode two = new TestNode(ring, 2, secondService);
    private CpgClient sender;
    private CpgClient receiver;
    private CpgClient plain;

    @BeforeEach
    void joinGroup() {
        ring.install(1, 2);
        ring.run();
        sender = new CpgClient(one, 100).enableDatagrams();
        receiver = new CpgClient(two, 200).enableDatagrams();
        plain = new CpgClient(two, 201);
        final List<CpgClient> all = List.of(sender, receiver, plain);
        all.forEach(client -> assertEquals(CsError.OK, client.join("g")));
        ring.run();
        all.forEach(CpgClient::events);
    }

    @Test
    void shouldDeliverDatagramOnlyToClientsOfTheTargetThatEnabledIt() {
        sender.datagram(2, "vote", 4);
        assertEquals(List.of("datagram 1:100 vote"), receiver.events());
        assertEquals(List.of(), plain.events());
        plain.datagram(1, "vote", 4);
        assertEquals(List.of(), sender.events());
    }

    @Test
    void shouldDropInvalidRequestsWithoutResponse() {
        sender.datagram(2, "vote", 5);
        sender.datagram(2, "vote", -1);
        sender.datagram(2, "x".repeat(CpgMessages.DATAGRAM_MAX + 1), CpgMessages.DATAGRAM_MAX + 1);
        new CpgClient(one, 101).enableDatagrams().datagram(2, "not joined", 10);
        assertEquals(List.of(), receiver.events());
        assertEquals(List.of(), sender.connection().responses());
    }

    @Test
    void shouldDropInvalidDatagramsOfPeers() {
        final MemorySegment bytes = CpgClient.allocate(152 + CpgMessages.DATAGRAM_MAX + 1);
        Marshal.putInt(bytes, 0, CpgService.ID);
        Marshal.putInt(bytes, 4, 100);
        Marshal.putCpgName(bytes, 8, CpgClient.bytes("g"));
        for (final int length : new int[] {0, 3, 151, 152, (int) bytes.byteSize()}) {
            two.manager().onDatagram(1, bytes.asSlice(0, length), 0, length);
        }
        for (final int field : new int[] {0, 4, 8, 144}) {
            final MemorySegment damaged = CpgClient.allocate(152).copyFrom(bytes.asSlice(0, 152));
            Marshal.putInt(damaged, field, -1);
            two.manager().onDatagram(1, damaged, 0, 152);
        }
        assertEquals(List.of("datagram 1:100 "), receiver.events());
    }

    @Test
    void shouldDropDatagramsButKeepTheMarkerInOrderWhileEventsWait() {
        receiver.connection().setQueueing(true);
        sender.datagram(2, "backlogged", 10);
        receiver.connection().setQueueing(false);
        secondService.deferEvents();
        sender.multicast("a");
        ring.run();
        sender.datagram(2, "held", 4);
        ring.install(1, 2);
        assertEquals(List.of(), receiver.events());
        ring.run();
        assertEquals(List.of("g message 1:100 a", "ring end", "totem 1.8 1 2"), receiver.events());
        assertEquals(List.of("g message 1:100 a", "totem 1.8 1 2"), plain.events());
    }

    @Test
    void shouldNotReportAnAbortedRingAfterTheNextMarker() {
        ring.install(1, 2);
        ring.round();
        ring.install(1, 2);
        ring.run();
        assertEquals(List.of("ring end", "ring end", "totem 1.12 1 2"), receiver.events());
    }

    @Test
    void shouldNotReportTheOldRingWhenAJoinCompletesAfterTheMarker() {
        final CpgClient late = new CpgClient(two, 202).enableDatagrams();
        assertEquals(CsError.OK, late.join("h", CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION));
        two.manager().onConfigurationChange(/* transitional= */ true, new RingId(1, 8), new int[] {1, 2}, NONE, NONE);
        ring.run();
        assertEquals(List.of("ring end", "h members[2:202] left[] joined[2:202/1]"), late.events());
    }
}
