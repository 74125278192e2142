package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.ipc.transport.PollFd;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each side is woken only while it sleeps, and never misses a wake-up, and tests claimed requests. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OnDemandWakeUpTest {
    private static final int EVENTS_REQUEST_LENGTH = 24;

    private final MemorySegment buffer = Arena.ofAuto().allocate(4096, 8);

    /** Has the server send events, and returns once it has. */
    private void requestEvents(final IpcClient client, final int count) {
        RequestHeader.put(buffer, 0, TestServer.SEND_EVENTS, EVENTS_REQUEST_LENGTH);
        Marshal.putInt(buffer, 16, count);
        Marshal.putInt(buffer, 20, 0);
        assertEquals(
                ResponseHeader.LENGTH,
                client.call(buffer, EVENTS_REQUEST_LENGTH, MemorySegment.NULL, 0, 0, buffer.asSlice(64)));
    }

    private static boolean isReadable(final IpcClient client) {
        return new PollFd(client.fd()).poll(LinuxAbi.POLLIN, 0) != 0;
    }

    private static void take(final IpcClient client, final int length) {
        assertTrue(length > 0, "length=" + length);
        client.releaseEvent();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHM", "IN_PROCESS"})
    void shouldNotWakeASideThatPolls(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            server.spins = true;
            requestEvents(client, 0);
            requestEvents(client, 0);
            final int wakeUps = server.call(() -> server.wakeUps);
            for (int i = 0; i < 200; i++) {
                requestEvents(client, 1);
                take(client, client.pollEvent());
                assertEquals(-LinuxAbi.EAGAIN, client.pollEvent());
            }
            assertEquals(wakeUps, server.wakeUps, 1);
            if (transport == IpcTransportType.SHM) {
                assertEquals(1, Sockets.recv(client.fd(), buffer, 0, 4096, LinuxAbi.MSG_DONTWAIT));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SHM", "IN_PROCESS"})
    void shouldKeepDescriptorReadableWhileEventsArePending(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            requestEvents(client, 1);
            take(client, client.pollEvent());
            assertEquals(-LinuxAbi.EAGAIN, client.pollEvent());
            for (int round = 0; round < 300; round++) {
                requestEvents(client, 3);
                for (int i = 0; i < 3; i++) {
                    assertTrue(isReadable(client));
                    take(client, client.peekEvent(0));
                }
                assertEquals(-LinuxAbi.EAGAIN, client.peekEvent(0));
                assertFalse(isReadable(client));
            }
        }
    }

    /** A lost wake-up would cost a second, until the server's periodic check, and so exceed the timeout. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeMoreClientsThanItPolls(final boolean spins) throws IpcException {
        final List<IpcClient> clients = new ArrayList<>();
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            for (int i = 0; i < 40; i++) {
                clients.add(server.connect());
            }
            server.spins = spins;
            final Random random = new Random(1);
            for (int i = 0; i < 1000; i++) {
                requestEvents(clients.get(random.nextInt(clients.size())), 0);
            }
            clients.forEach(IpcClient::close);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SHM", "IN_PROCESS"})
    void shouldWakeABlockedClientForEachEvent(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            RequestHeader.put(buffer, 0, TestServer.ECHO_AS_EVENT, EVENTS_REQUEST_LENGTH);
            for (int i = 0; i < 3000; i++) {
                assertEquals(0, client.send(buffer, EVENTS_REQUEST_LENGTH, MemorySegment.NULL, 0, 0));
                take(client, client.peekEvent(-1));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportADisconnectToAClientThatOnlyPolls(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            requestEvents(client, 1);
            server.run(() -> server.connections.getFirst().close());
            take(client, client.pollEvent());
            TestServer.await("the disconnect", () -> client.pollEvent() == -LinuxAbi.ENOTCONN);
        }
    }

    /** Without a new request for a wake-up, each call would wait for the next periodic refresh. */
    @Test
    void shouldRequestAnotherWakeUpAfterARefreshHasDrainedOne() throws IpcException {
        try (TestServer server = new TestServer(IpcTransportType.SHM);
                IpcClient client = server.connect()) {
            requestEvents(client, 0);
            server.run(() -> {
                assertTrue(server.server().requestWakeUps());
                RequestHeader.put(buffer, 0, TestServer.NO_RESPONSE, RequestHeader.LENGTH);
                assertEquals(0, client.send(buffer, RequestHeader.LENGTH, MemorySegment.NULL, 0, 0));
                server.opened().connections.forEach(IpcConnection::refresh);
            });
            for (int i = 0; i < 200; i++) {
                // Stop polling, as the server does before it sleeps.
                server.run(server.server()::requestWakeUps);
                requestEvents(client, 0);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldSendOnlyCommittedClaims(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            // Enough bytes to wrap around the queue.
            for (int i = 0; i < 600; i++) {
                final int length = 3000 + i;
                final long aborted = client.claim(100);
                RequestHeader.put(client.claimSegment(), aborted, TestServer.NO_RESPONSE, 100);
                client.abort();
                final long offset = client.claim(length);
                RequestHeader.put(client.claimSegment(), offset, TestServer.ECHO_AS_EVENT, length);
                Marshal.putInt(client.claimSegment(), offset + length - Integer.BYTES, i);
                assertThrows(IllegalStateException.class, () -> requestEvents(client, 1));
                assertEquals(0, client.commit());
                final int echoed = client.peekEvent(-1);
                assertEquals(length - RequestHeader.LENGTH + ResponseHeader.LENGTH, echoed);
                assertEquals(i, Marshal.getInt(client.eventSegment(), client.eventOffset() + echoed - Integer.BYTES));
                client.releaseEvent();
            }
            assertThrows(IllegalStateException.class, client::commit);
            assertEquals(0, server.oneWayRequests);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldInvalidateAClaimOnClose(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport)) {
            final IpcClient client = server.connect();
            final long offset = client.claim(100);
            RequestHeader.put(client.claimSegment(), offset, TestServer.NO_RESPONSE, 100);
            client.close();
            TestServer.await("the disconnect", () -> server.disconnects == 1);
            assertThrows(IllegalStateException.class, () -> Marshal.putInt(client.claimSegment(), offset, 0));
            assertEquals(-LinuxAbi.EBADF, client.commit());
            assertEquals(0, server.oneWayRequests);
        }
    }

    /** The engine discards the requests of a disconnected client while flow control is on, so close must wait. */
    @ParameterizedTest
    @EnumSource
    void shouldNotLoseRequestsWhenClosedWithAFullQueue(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport)) {
            final IpcClient client = server.connect();
            TestServer.await("the connection", () -> server.server().activeConnections == 1);
            server.run(() -> server.opened().setRate(RequestRateLimit.OFF_2));
            int sent = 0;
            for (final int length : new int[] {1024, RequestHeader.LENGTH}) {
                RequestHeader.put(buffer, 0, TestServer.NO_RESPONSE, length);
                while (client.send(buffer, length, MemorySegment.NULL, 0, 0) == 0) {
                    sent++;
                }
            }
            final Thread closing = Thread.ofPlatform().start(() -> client.close(TestServer.ECHO));
            assertFalse(closing.join(Duration.ofMillis(2200)), "longer than an unresponsive engine is awaited");
            server.run(() -> server.opened().setRate(RequestRateLimit.NORMAL));
            closing.join();
            TestServer.await("the disconnect", () -> server.disconnects == 1);
            assertTrue(sent > 0);
            assertEquals(sent, server.oneWayRequests);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldExtendTheShutdownTimeoutWhileFlowControlIsOn(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            TestServer.await("the connection", () -> server.server().activeConnections == 1);
            server.run(() -> server.opened().setRate(RequestRateLimit.OFF_2));
            client.setShutdownTimeout(500);
            final FutureTask<Void> call = new FutureTask<>(() -> requestEvents(client, 0), null);
            assertFalse(Thread.ofPlatform().start(call).join(Duration.ofMillis(800)));
            server.run(() -> server.opened().setRate(RequestRateLimit.NORMAL));
            call.get();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldCompleteTheLastRequestDespiteAnOpenClaim(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport)) {
            final IpcClient client = server.connect();
            TestServer.await("the connection", () -> server.server().activeConnections == 1);
            server.run(() -> server.opened().setRate(RequestRateLimit.OFF_2));
            RequestHeader.put(buffer, 0, TestServer.NO_RESPONSE, 64);
            assertEquals(0, client.send(buffer, 64, MemorySegment.NULL, 0, 0));
            assertTrue(client.claim(64) >= 0);
            final Thread closing = Thread.ofPlatform().start(() -> client.close(TestServer.ECHO));
            assertFalse(closing.join(Duration.ofMillis(200)));
            server.run(() -> server.opened().setRate(RequestRateLimit.NORMAL));
            closing.join();
            assertEquals(1, server.oneWayRequests);
        }
    }
}
