package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.totem.GroupName;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how incarnations reach other nodes and their clients. */
final class CpgIncarnationTest {
    private final TestRing ring = new TestRing();
    private final TestNode one = new TestNode(ring, 1, new CpgService());
    private final TestNode two = new TestNode(ring, 2, new CpgService());
    private CpgClient observer;

    @BeforeEach
    void joinGroup() {
        install(1, 2);
        observer = joined(one, 100, 7);
        observer.events();
    }

    private void install(final int... members) {
        ring.install(members);
        ring.run();
    }

    private CpgClient joined(final TestNode node, final int pid, final long incarnation) {
        final CpgClient client = new CpgClient(node, pid);
        assertEquals(CsError.OK, incarnation == 0 ? client.join("g") : client.joinAs("g", incarnation));
        ring.run();
        return client;
    }

    private static List<String> changes(final CpgClient client) {
        return client.events().stream().filter(event -> event.startsWith("g ")).toList();
    }

    /** Delivers a join or leave of process 200 on node 2. Its padding is not zero, as with C corosync. */
    private void deliverToOne(final int function, final long incarnation) {
        final int size = CpgExecMessages.JOIN_LENGTH;
        final MemorySegment message = CpgClient.allocate(size + Long.BYTES).fill((byte) 0x55);
        RequestHeader.put(message, 0, CpgService.ID << 16 | function, size);
        Marshal.putInt(message, CpgExecMessages.GROUP, 1);
        Marshal.putInt(message, CpgExecMessages.GROUP + Marshal.NAME_TEXT, 'g');
        Marshal.putInt(message, CpgExecMessages.PID, 200);
        Marshal.putLong(message, size, incarnation);
        one.manager()
                .onDeliver(
                        GroupName.SERVICES,
                        2,
                        message,
                        0,
                        incarnation == 0 ? size : size + Long.BYTES,
                        /* foreignOrder= */ false);
    }

    @Test
    void shouldReportIncarnationsOnlyToClientsThatHaveOne() {
        final CpgClient plain = joined(two, 200, 0);
        final CpgClient late = joined(two, 201, -8);
        assertEquals(List.of("g members[1:100#7, 2:200#0, 2:201#-8] left[] joined[2:201#-8/1]"), changes(late));
        assertEquals(CsError.OK, late.leave("g"));
        ring.run();
        assertEquals(
                "g members[1:100#7, 2:200#0] left[2:201#-8/2] joined[]",
                changes(observer).getLast());
        assertEquals(
                "g members[1:100, 2:200] left[2:201/2] joined[]", changes(plain).getLast());
    }

    @Test
    void shouldExchangeIncarnationsWhenPartitionsMerge() {
        install(1);
        install(2);
        joined(two, 200, 0);
        final CpgClient other = joined(two, 201, 8);
        install(1, 2);
        assertEquals(
                List.of("g members[1:100#7, 2:200#0, 2:201#8] left[] joined[2:201#8/4, 2:200#0/4]"), changes(observer));
        assertEquals(
                "g members[1:100#7, 2:200#0, 2:201#8] left[] joined[1:100#7/4]",
                changes(other).getLast());
        install(1, 2);
        assertEquals(List.of(), changes(observer));
    }

    @Test
    void shouldReplaceAProcessWhoseLeaveWasMissed() {
        joined(two, 200, 9);
        // Only node 1 gets these messages, and so lists an incarnation that node 2 no longer has.
        deliverToOne(CpgExecMessages.LEAVE, 0);
        deliverToOne(CpgExecMessages.JOIN, 8);
        observer.events();
        install(1, 2);
        assertEquals(
                List.of(
                        "g members[1:100#7] left[2:200#8/3] joined[]",
                        "g members[1:100#7, 2:200#9] left[] joined[2:200#9/4]"),
                changes(observer));
    }

    @Test
    void shouldIgnoreThePaddingOfCorosync() {
        deliverToOne(CpgExecMessages.JOIN, 0);
        assertEquals(List.of("g members[1:100#7, 2:200#0] left[] joined[2:200#0/1]"), changes(observer));
    }

    @Test
    void shouldDropADatagramOfAnotherIncarnation() {
        final CpgClient receiver = new CpgClient(one, 101).enableDatagrams();
        assertEquals(CsError.OK, receiver.joinAs("g", 1));
        joined(two, 200, 8);
        receiver.events();
        final MemorySegment datagram = CpgClient.allocate(152);
        Marshal.putInt(datagram, 0, CpgService.ID);
        Marshal.putInt(datagram, 4, 200);
        Marshal.putCpgName(datagram, 8, CpgClient.bytes("g"));
        Marshal.putLong(datagram, 144, 9);
        one.manager().onDatagram(2, datagram, 0, 152);
        assertEquals(List.of(), receiver.events());
        Marshal.putLong(datagram, 144, 8);
        one.manager().onDatagram(2, datagram, 0, 152);
        assertEquals(List.of("datagram 2:200 "), receiver.events());
    }
}
