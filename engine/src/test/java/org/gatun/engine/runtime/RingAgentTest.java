package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.foreign.Arena;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.totem.StubRingHost;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.transport.RingTransport;
import org.junit.jupiter.api.Test;

/** Tests the order of a duty cycle, with a transport and clients that record their calls. */
final class RingAgentTest {
    private static final long DEADLINE_NS = 1000;

    private final List<String> calls = new ArrayList<>();
    private long transportDeadlineNs = DEADLINE_NS;
    private final RingAgent agent = newAgent();

    private RingAgent newAgent() {
        final Arena arena = Arena.ofAuto();
        final TotemParameters parameters = new TotemParametersBuilder(1).build(1);
        final RingTransport transport = recorder(RingTransport.class, "transport", () -> transportDeadlineNs);
        final ClientServer clients = recorder(ClientServer.class, "clients", () -> Long.MAX_VALUE);
        final GroupLayer groups = new GroupLayer(arena, 1, parameters.netMtu());
        final DeliveryQueue deliveries = new DeliveryQueue(groups, clients, _ -> {});
        final SingleRing ring = new SingleRing(
                parameters,
                transport,
                new ClockRingIdStore(),
                deliveries,
                new RingCounters(),
                new RingEventListener() {},
                StubRingHost.options(arena, _ -> 0));
        return new RingAgent(transport, ring, deliveries, groups, new ServiceTimers(() -> 0), clients);
    }

    private <T> T recorder(final Class<T> type, final String name, final LongSupplier deadlineNs) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            if (method.getName().equals("nextDeadlineNs")) {
                return deadlineNs.getAsLong();
            }
            calls.add(name + '.' + method.getName());
            return 0;
        }));
    }

    @Test
    void shouldWakeAndSendBeforeBookkeeping() {
        agent.doWork(DEADLINE_NS);
        assertEquals(
                List.of(
                        "transport.advanceTo",
                        "clients.wakeClients",
                        "transport.flush",
                        "clients.doWork",
                        "transport.doWork",
                        "transport.flush"),
                calls);
    }

    @Test
    void shouldNotRunTheTransportBeforeItsDeadline() {
        agent.doWork(DEADLINE_NS - 1);
        assertFalse(calls.contains("transport.doWork"));
        assertEquals(DEADLINE_NS, agent.nextDeadlineNs(DEADLINE_NS - 1));
    }

    @Test
    void shouldUseADeadlineThatHousekeepingHasBroughtForward() {
        agent.doWork(0);
        transportDeadlineNs = 1;
        agent.maintainTransport(0);
        assertEquals(1, agent.nextDeadlineNs(0));
    }
}
