package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.TestConnection;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.junit.jupiter.api.Test;

/** Tests the order of a process's quorum and cpg events when its node merges with a contested message. */
final class ContestedMessagesTest {
    private static final int TIMEOUT_MS = 2200;

    private final TestRing ring = new TestRing();
    private final QuorumService service = new QuorumService();
    private final TestNode node = new TestNode(ring, 1, new CpgService(), service);
    private final CpgClient writer;
    private final CpgClient withoutQuorum;
    private final TestConnection quorum;
    private final TestConnection bystander;
    private final CpgClient poller;
    private final TestConnection polled;
    private final CpgClient bulk;
    private final CpgClient library;
    private long nowMs;

    ContestedMessagesTest() {
        node.config().put("runtime.config.totem.token", ConfigValue.ofU32(1000));
        node.config().put("runtime.config.totem.consensus", ConfigValue.ofU32(1200));
        ring.install(1);
        ring.run();
        writer = new CpgClient(node, 100);
        withoutQuorum = new CpgClient(node, 101);
        quorum = track(100);
        bystander = track(102);
        poller = new CpgClient(node, 103);
        polled = node.connect(QuorumService.ID, 103);
        bulk = new CpgClient(node, 104);
        track(104);
        library = new CpgClient(node, 105);
        library.joinAs("g", 7);
        bulk.join("bulk");
        poller.join("g");
        writer.join("g");
        withoutQuorum.join("g");
        ring.run();
        List.of(writer, withoutQuorum, poller, bulk, library).forEach(CpgClient::events);

        run(10 * TIMEOUT_MS);
        node.manager().onUnconfirmedMessages();
        writer.multicast("contested");
        ring.run();
        node.manager().onContestedMessages();
        service.onQuorumState(/* nowQuorate= */ true, new int[] {1});
    }

    private MemorySegment call(final TestConnection client, final int id, final int argument) {
        final MemorySegment request = Arena.ofAuto().allocate(QuorumMessages.ARGUMENT_REQUEST_LENGTH, Long.BYTES);
        RequestHeader.put(request, 0, id, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
        Marshal.putInt(request, QuorumMessages.ARGUMENT, argument);
        return node.call(QuorumService.ID, client, request);
    }

    private TestConnection track(final int pid) {
        final TestConnection client = node.connect(QuorumService.ID, pid);
        call(client, QuorumMessages.TRACK_START, QuorumMessages.TRACK_CHANGES_ONLY);
        return client;
    }

    private int query(final TestConnection client) {
        return Marshal.getInt(call(client, QuorumMessages.GET_QUORATE, 0), QuorumMessages.RESULT);
    }

    private static List<Integer> reports(final TestConnection client) {
        return client.takeEvents().stream()
                .map(event -> Marshal.getInt(event, QuorumMessages.NOTIFICATION_QUORATE))
                .toList();
    }

    private void run(final int ms) {
        nowMs += ms;
        node.doWork(nowMs * 1_000_000);
    }

    @Test
    void shouldSendEachEventWhenThePreviousOneHasBeenRead() {
        withoutQuorum.multicast("later");
        ring.run();
        run(TIMEOUT_MS - 100);
        assertEquals(List.of(), writer.events());
        assertEquals(List.of(0), reports(quorum));
        run(10);
        run(TIMEOUT_MS - 100);
        assertEquals(List.of(), reports(quorum));
        assertEquals(0, query(quorum));
        assertEquals(1, writer.events().size());
        run(10);
        assertEquals(List.of(), writer.events());
        assertEquals(List.of(1), reports(quorum));
        assertEquals(1, query(quorum));
        run(10);
        assertEquals(1, writer.events().size());
    }

    @Test
    void shouldMarkTheLossInTheStreamOfAClientWithAnIncarnation() {
        assertEquals(
                List.of(CpgMessages.QUORUM_LOST_EVENT, CpgMessages.DELIVER_EVENT),
                library.connection().takeEvents().stream()
                        .map(event -> ResponseHeader.id(event, 0))
                        .toList());
    }

    /** The Java library waits for the quorum of a ring before it reads the next view. */
    @Test
    void shouldNotMakeAQuorumEventWaitForAView() {
        final CpgClient member = new CpgClient(node, 106);
        final TestConnection tracker = track(106);
        member.join("g");
        service.onQuorumState(/* nowQuorate= */ false, new int[] {1});
        assertEquals(List.of(0), reports(tracker));
        node.manager().onContestedMessages();
        withoutQuorum.multicast("minority");
        ring.run();
        member.events();
        withoutQuorum.leave("g");
        ring.run();
        service.onQuorumState(/* nowQuorate= */ true, new int[] {1});
        assertEquals(List.of(1), reports(tracker));
    }

    /** The node has waited for all nodes in a ring whose other members were quorate. */
    @Test
    void shouldNotCarryMessagesIntoAQuorateRingIfTheNodeHadNoQuorum() {
        final CpgClient member = new CpgClient(node, 106);
        final TestConnection tracker = track(106);
        member.join("g");
        ring.run();
        member.events();
        service.onQuorumState(/* nowQuorate= */ false, new int[] {1});
        assertEquals(List.of(0), reports(tracker));
        node.manager().onUnconfirmedMessages();
        withoutQuorum.multicast("unconfirmed");
        ring.run();
        service.onQuorumState(/* nowQuorate= */ true, new int[] {1});
        assertEquals(List.of(), reports(tracker));
        assertEquals(1, member.events().size());
        run(10);
        assertEquals(List.of(1), reports(tracker));
    }

    @Test
    void shouldNotAffectOtherProcesses() {
        assertEquals(1, withoutQuorum.events().size());
        assertEquals(List.of(1), reports(bystander));
        assertEquals(1, query(bystander));
    }

    @Test
    void shouldDisconnectAProcessThatIgnoresTheLossOfQuorumForTokenAndConsensus() {
        run(TIMEOUT_MS - 100);
        assertFalse(writer.connection().isClosed());
        run(100);
        assertTrue(writer.connection().isClosed() && quorum.isClosed());
        assertFalse(
                withoutQuorum.connection().isClosed() || library.connection().isClosed() || bystander.isClosed());
    }

    @Test
    void shouldDisconnectAProcessThatIgnoresTheContestedMessageForTokenAndConsensus() {
        assertEquals(List.of(0), reports(quorum));
        run(10);
        run(TIMEOUT_MS - 100);
        assertFalse(writer.connection().isClosed());
        run(100);
        assertTrue(writer.connection().isClosed() && quorum.isClosed());
    }

    @Test
    void shouldStopWaitingForAClosedConnection() {
        writer.disconnect();
        assertEquals(List.of(0), reports(quorum));
        run(10);
        assertEquals(List.of(1), reports(quorum));
        assertFalse(writer.connection().hasUnreadEvents());
    }

    @Test
    void shouldHideTheQuorumFromAQueryInTheCallbackOfTheLastMessage() {
        withoutQuorum.leave("g");
        ring.run();
        assertEquals(1, poller.events().size());
        run(100);
        run(100);
        assertEquals(0, query(polled));
        assertEquals(1, poller.events().size());
        run(10);
        assertEquals(1, query(polled));
    }

    @Test
    void shouldStopWaitingOnlyForTheLargestBacklogWhenSixteenMebibytesWait() {
        for (int i = 0; i < 32; i++) {
            assertFalse(bulk.connection().hasUnreadEvents());
            bulk.multicast("x".repeat(1 << 19));
            ring.run();
        }
        assertEquals(32, bulk.connection().takeEvents().size());
        assertFalse(writer.connection().isClosed() || writer.connection().hasUnreadEvents());
    }
}
