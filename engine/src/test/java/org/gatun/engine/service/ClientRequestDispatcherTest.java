package org.gatun.engine.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.server.RequestRateLimit;
import org.junit.jupiter.api.Test;

final class ClientRequestDispatcherTest {
    private static final int CPG = CpgService.ID;

    private final TestRing ring = new TestRing();
    private final TestNode node = new TestNode(ring, 1, new CpgService());
    private final ClientRequestDispatcher dispatcher = node.manager().dispatcher();

    private void formRing() {
        ring.install(1);
        ring.run();
    }

    private static MemorySegment request(final int id, final int length) {
        final MemorySegment request = MemorySegment.ofArray(new byte[length]);
        RequestHeader.put(request, 0, id, length);
        return request;
    }

    private static void assertRejected(final CsError error, final MemorySegment response) {
        assertEquals(ResponseHeader.LENGTH, response.byteSize());
        assertEquals(0, ResponseHeader.id(response, 0));
        assertEquals(24, ResponseHeader.size(response, 0));
        assertEquals(error.code(), ResponseHeader.error(response, 0));
    }

    @Test
    void shouldRejectConnectionsUntilFirstSynchronisation() {
        assertEquals(ClientRequestDispatcher.NOT_READY, dispatcher.accept(CPG, 0, 0));
        formRing();
        assertEquals(ClientRequestDispatcher.ACCEPTED, dispatcher.accept(CPG, 0, 0));
        ring.install(1);
        assertEquals(ClientRequestDispatcher.ACCEPTED, dispatcher.accept(CPG, 0, 0));
        assertEquals(ClientRequestDispatcher.NO_SERVICE, dispatcher.accept(3, 0, 0));
        assertEquals(ClientRequestDispatcher.NO_SERVICE, dispatcher.accept(64, 0, 0));
    }

    @Test
    void shouldCheckUserAndGroupWhenClientConnects() {
        formRing();
        assertEquals(ClientRequestDispatcher.DENIED, dispatcher.accept(CPG, 500, 600));
        assertEquals(ClientRequestDispatcher.ACCEPTED, dispatcher.accept(CPG, 500, 0));
        node.config().put("uidgid.uid.500", ConfigValue.ofU8(1));
        assertEquals(ClientRequestDispatcher.ACCEPTED, dispatcher.accept(CPG, 500, 600));
        node.config().put("uidgid.uid.500", ConfigValue.ofU8(0));
        assertEquals(ClientRequestDispatcher.DENIED, dispatcher.accept(CPG, 500, 600));
        node.config().put("uidgid.uid.500", ConfigValue.ofString("1"));
        assertEquals(ClientRequestDispatcher.DENIED, dispatcher.accept(CPG, 500, 600));
        node.config().put("uidgid.config.gid.600", ConfigValue.ofU8(1));
        assertEquals(ClientRequestDispatcher.ACCEPTED, dispatcher.accept(CPG, 500, 600));
    }

    @Test
    void shouldRejectInvalidRequests() {
        formRing();
        final TestConnection client = node.connect(CPG, 100);
        assertRejected(CsError.INVALID_PARAM, node.call(CPG, client, request(15, 16)));
        assertRejected(CsError.INVALID_PARAM, node.call(CPG, client, request(-7, 16)));
        assertRejected(CsError.INVALID_PARAM, node.call(CPG, client, request(CpgMessages.JOIN, 160)));
        assertRejected(CsError.INVALID_PARAM, node.call(CPG, client, MemorySegment.ofArray(new byte[8])));
        assertEquals(
                4,
                node.statistics()
                        .get("stats.ipcs.service2.100.0x1.invalid_request")
                        .asLong());
        assertEquals(0, node.ring().reserved());
    }

    @Test
    void shouldReturnTryAgainOnlyForFlowControlledRequestsWhenQueueIsFull() {
        formRing();
        final TestConnection client = node.connect(CPG, 100);
        node.ring().capacity(0);
        assertRejected(CsError.TRY_AGAIN, node.call(CPG, client, request(CpgMessages.JOIN, 168)));
        assertEquals(
                CpgMessages.LOCAL_GET_RESPONSE,
                ResponseHeader.id(node.call(CPG, client, request(CpgMessages.LOCAL_GET, 16)), 0));
        assertEquals(
                1, node.statistics().get("stats.ipcs.service2.100.0x1.overload").asLong());
    }

    @Test
    void shouldReturnTryAgainDuringSynchronisation() {
        formRing();
        final TestConnection client = node.connect(CPG, 100);
        ring.install(1);
        assertRejected(CsError.TRY_AGAIN, node.call(CPG, client, request(CpgMessages.JOIN, 168)));
        assertEquals(0, node.ring().reserved());
    }

    @Test
    void shouldReleaseReservationWhenHandlerThrows() {
        final TestNode other = new TestNode(ring, 2, new Service(CPG, "failing", "a service that fails", "failing") {
            @Override
            public void start(final ServiceContext context) {
                context.onRequests(ClientRequestType.flowControlled(RequestHeader.LENGTH, (client, request) -> {
                    throw new IllegalStateException("simulated bug");
                }));
            }
        });
        ring.install(1, 2);
        ring.run();
        final TestConnection client = other.connect(CPG, 100);
        assertThrows(IllegalStateException.class, () -> other.request(CPG, client, request(0, 16)));
        assertEquals(0, other.ring().reserved());
    }

    @Test
    void shouldNeverRespondToMulticast() {
        formRing();
        final TestConnection client = node.connect(CPG, 100);
        node.request(CPG, client, request(CpgMessages.MULTICAST, 45));
        node.request(CPG, client, request(CpgMessages.MULTICAST, 20));
        ring.install(1);
        node.request(CPG, client, request(CpgMessages.MULTICAST, 45));
        assertTrue(client.responses().isEmpty());
    }

    @Test
    void shouldQueueAMulticastAndStopItsClientWhenSendQueueIsFull() {
        final int[] handled = new int[1];
        final TestNode other = new TestNode(ring, 2, new Service(CPG, "one-way", "a one-way service", "one-way") {
            @Override
            public void start(final ServiceContext context) {
                context.onRequests(new ClientRequestType(
                        (client, request) -> handled[0]++,
                        RequestHeader.LENGTH,
                        /* flowControlled= */ true,
                        /* hasResponse= */ false));
            }
        });
        ring.install(1, 2);
        ring.run();
        other.ring().capacity(0);
        other.ring().level(SendQueueLevel.CRITICAL);
        other.request(CPG, other.connect(CPG, 100), request(0, 16));
        // A connection that is made after the others were switched off starts unthrottled.
        other.clients().setRate(CPG, RequestRateLimit.NORMAL);
        other.request(CPG, other.connect(CPG, 101), request(0, 16));
        assertEquals(2, handled[0]);
        assertEquals(RequestRateLimit.OFF_2, other.clients().rate(CPG));
    }

    @Test
    void shouldThrottleClientsWhileSynchronisingOrQueueIsCritical() {
        ring.install(1);
        assertEquals(RequestRateLimit.OFF_2, node.clients().rate(CPG));
        assertEquals(Long.MAX_VALUE, node.manager().timers().nextDeadlineNs(), "a synchronisation is not polled");
        ring.run();
        assertEquals(RequestRateLimit.FAST, node.clients().rate(CPG));
        node.ring().level(SendQueueLevel.CRITICAL);
        final TestConnection client = node.connect(CPG, 100);
        node.request(CPG, client, request(CpgMessages.LOCAL_GET, 16));
        assertEquals(RequestRateLimit.OFF_2, node.clients().rate(CPG));
        node.ring().level(SendQueueLevel.GOOD);
        assertTrue(node.manager().timers().nextDeadlineNs() <= 1_000_000L);
        node.doWork(2_000_000L);
        assertEquals(RequestRateLimit.NORMAL, node.clients().rate(CPG));
        assertEquals(Long.MAX_VALUE, node.manager().timers().nextDeadlineNs());
    }

    @Test
    void shouldCreateKeysAndStopGracefully() {
        assertEquals("corosync_cpg", node.config().getString("internal_configuration.service.2.name"));
        assertEquals(2, node.config().getU16("runtime.services.cpg.service_id", -1));
        formRing();
        assertEquals(1, node.config().getU64("runtime.services.cpg.5.tx", -1));
        assertEquals(1, node.config().getU64("runtime.services.cpg.5.rx", -1));
        assertEquals("joined", node.config().getString("runtime.members.1.status"));
        assertEquals("r(0) ip(10.77.0.1) ", node.config().getString("runtime.members.1.ip"));
        assertEquals(1, node.config().getU32("runtime.members.1.join_count", 0));

        node.manager().stop(() -> node.control().add("stopped"));
        assertEquals(List.of("open 2 cpg", "close 2"), node.clients().calls());
        assertEquals(ClientRequestDispatcher.NO_SERVICE, dispatcher.accept(CPG, 0, 0));
        // The token visit during which stop was requested may already have finished sending.
        node.ring().visit();
        assertEquals(List.of("synchronised"), node.control());
        node.ring().visit();
        assertEquals(List.of("synchronised", "stopped"), node.control());
    }
}
