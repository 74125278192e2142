package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the Java client against the Java server over all transports. */
class IpcServerTest {
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment request = arena.allocate(IpcClient.DEFAULT_MESSAGE_SIZE, 8);
    private final MemorySegment response = arena.allocate(IpcClient.DEFAULT_MESSAGE_SIZE, 8);

    @AfterEach
    void assertNoFilesLeft() {
        arena.close();
        assertEquals(List.of(), TestServer.directories());
    }

    private int echo(final IpcClient client, final int bodyLength, final int value) {
        RequestHeader.put(request, 0, TestServer.ECHO, RequestHeader.LENGTH + bodyLength);
        request.asSlice(RequestHeader.LENGTH, bodyLength).fill((byte) value);
        final int length =
                client.call(request, RequestHeader.LENGTH, request, RequestHeader.LENGTH, bodyLength, response);
        if (length >= 0) {
            assertEquals(ResponseHeader.LENGTH + bodyLength, length);
            assertEquals(
                    -1,
                    response.asSlice(ResponseHeader.LENGTH, bodyLength)
                            .mismatch(request.asSlice(RequestHeader.LENGTH, bodyLength)));
        }
        return length;
    }

    private void requestEvents(final IpcClient client, final int count, final int bodyLength) {
        RequestHeader.put(request, 0, TestServer.SEND_EVENTS, 24);
        Marshal.putInt(request, 16, count);
        Marshal.putInt(request, 20, bodyLength);
        assertEquals(ResponseHeader.LENGTH, client.call(request, 24, MemorySegment.NULL, 0, 0, response));
    }

    private static void takeEvents(final IpcClient client, final int count, final int bodyLength) {
        for (int i = 0; i < count; i++) {
            assertEquals(32 + bodyLength, client.peekEvent(10_000));
            assertEquals(i, Marshal.getInt(client.eventSegment(), client.eventOffset() + 24));
            if (bodyLength > 0) {
                assertEquals(
                        i & 0xff, Marshal.getU8(client.eventSegment(), client.eventOffset() + 32 + bodyLength - 1));
            }
            client.releaseEvent();
        }
        assertEquals(-LinuxAbi.EAGAIN, client.peekEvent(0));
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldRespondToRequestsOfAnyLength(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            for (int i = 0; i < 2000; i++) {
                echo(client, i * 37 % 4096, i);
            }
            // The largest body that fits in both a request and a response, whose header is longer.
            echo(client, IpcClient.DEFAULT_MESSAGE_SIZE - ResponseHeader.LENGTH, 3);
            assertEquals(
                    -LinuxAbi.EMSGSIZE,
                    client.send(request, IpcClient.DEFAULT_MESSAGE_SIZE + 1, MemorySegment.NULL, 0, 0));
            final IpcConnection connection = server.connections.getFirst();
            assertEquals(2001, server.call(() -> connection.statistics().requests));
            assertEquals(2001, server.call(() -> connection.statistics().responses));
            assertEquals(ProcessHandle.current().pid(), connection.pid());
            assertEquals("java", connection.procName());
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldDeliverEventsInOrderWhenTheReaderIsSlow(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            requestEvents(client, 80, 100_000);
            final IpcConnection connection = server.connections.getFirst();
            assertTrue(server.call(connection::isQueueing));
            assertTrue(server.call(connection::queued) >= 40);
            // Responses overtake queued events.
            assertTrue(echo(client, 10, 1) > 0);
            takeEvents(client, 80, 100_000);
            TestServer.await("queue is empty", () -> !server.call(connection::isQueueing));
            assertEquals(80, server.call(() -> connection.statistics().dispatched));
            assertTrue(server.reports.getFirst().startsWith("queue empty, queued:"), server.reports::toString);
            requestEvents(client, 3000, 0);
            takeEvents(client, 3000, 0);
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldKnowWhetherTheClientHasReadItsEvents(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            requestEvents(client, 2, 10);
            final IpcConnection connection = server.connections.getFirst();
            assertTrue(server.call(connection::hasUnreadEvents));
            takeEvents(client, 2, 10);
            assertFalse(server.call(connection::hasUnreadEvents));
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldDisconnectSlowClientThatExceedsQueueLimit(final IpcTransportType transport) throws IpcException {
        final IpcEndpoint endpoint = IpcEndpoint.abstractNames().withNames("", "-x");
        try (TestServer server = new TestServer(transport, endpoint, 1_000_000);
                IpcClient client = server.connect()) {
            RequestHeader.put(request, 0, TestServer.SEND_EVENTS, 24);
            Marshal.putInt(request, 16, 60);
            Marshal.putInt(request, 20, 100_000);
            assertEquals(0, client.send(request, 24, MemorySegment.NULL, 0, 0));
            TestServer.await("disconnected", () -> server.disconnects == 1);
            assertTrue(server.reports.getFirst().contains("is not reading its events"), server.reports::toString);
            assertTrue(echo(client, 1, 1) < 0);
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldHoldRequestsWhileTheServiceIsOff(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            echo(client, 1, 1);
            RequestHeader.put(request, 0, TestServer.NO_RESPONSE, 16);
            server.run(() -> server.opened().setRate(RequestRateLimit.OFF));
            assertEquals(-LinuxAbi.EAGAIN, client.send(request, 16, MemorySegment.NULL, 0, 0));
            server.run(() -> server.opened().setRate(RequestRateLimit.OFF_2));
            client.setFlowControlMax(2);
            assertEquals(-LinuxAbi.EAGAIN, client.send(request, 16, MemorySegment.NULL, 0, 0));
            client.setFlowControlMax(1);
            for (int i = 0; i < 8; i++) {
                assertEquals(0, client.send(request, 16, MemorySegment.NULL, 0, 0));
            }
            // A duty cycle must not read the pending requests.
            server.run(() -> {});
            server.run(() -> {});
            assertEquals(0, server.oneWayRequests);
            assertEquals(2, server.connections.getFirst().flowControl());
            server.run(() -> server.opened().setRate(RequestRateLimit.SLOW));
            TestServer.await("requests are read", () -> server.oneWayRequests == 8);
            assertEquals(3, server.call(() -> server.connections.getFirst().statistics().flowControlCount));
            try (IpcClient late = lateClient(server)) {
                assertTrue(echo(late, 1, 1) > 0);
            }
        }
    }

    /** Connects a client while the service's rate is off. It must still be served. */
    private static IpcClient lateClient(final TestServer server) throws IpcException {
        server.run(() -> server.opened().setRate(RequestRateLimit.OFF));
        return server.connect();
    }

    @Test
    void shouldReportRejectionsAndMissingServices() throws IpcException {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            server.acceptResult = -LinuxAbi.EACCES;
            assertEquals(
                    CsError.ACCESS,
                    assertThrows(IpcException.class, server::connect).error());
            server.acceptResult = -LinuxAbi.EAGAIN;
            assertEquals(
                    CsError.TRY_AGAIN,
                    assertThrows(IpcException.class, server::connect).error());
            server.acceptResult = 0;
            assertEquals(
                    CsError.LIBRARY,
                    assertThrows(IpcException.class, () -> IpcClient.connect(server.endpoint, "none"))
                            .error());
            assertEquals(0, server.disconnects);
            server.run(server.opened()::close);
            assertEquals(
                    LinuxAbi.ECONNREFUSED,
                    assertThrows(IpcException.class, server::connect).errno());
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldDisconnectClientsWhenServiceCloses(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect()) {
            requestEvents(client, 1, 8);
            server.run(server.opened()::close);
            TestServer.await("disconnected", () -> server.disconnects == 1);
            if (transport == IpcTransportType.SHM) {
                takeLastEvent(client);
            }
            assertTrue(echo(client, 1, 1) < 0);
            assertEquals(0, server.call(() -> server.server().activeConnections));
        }
    }

    private static void takeLastEvent(final IpcClient client) {
        assertEquals(40, client.peekEvent(0));
        client.releaseEvent();
        assertEquals(-LinuxAbi.ENOTCONN, client.peekEvent(-1));
        assertFalse(client.isConnected());
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldServeRequestsSentBeforeClientClosed(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport)) {
            for (int round = 1; round <= 20; round++) {
                final int before = server.oneWayRequests;
                int sent = 0;
                try (IpcClient client = server.connect()) {
                    RequestHeader.put(request, 0, TestServer.NO_RESPONSE, 16);
                    while (sent < 8 && client.send(request, 16, MemorySegment.NULL, 0, 0) == 0) {
                        sent++;
                    }
                }
                final int expected = before + sent;
                TestServer.await("all are served", () -> server.oneWayRequests == expected);
            }
            TestServer.await("all are disconnected", () -> server.disconnects == 20);
        }
    }

    @Test
    void shouldListenOnSocketFileWhenConfigured(@TempDir final Path dir) throws IpcException {
        final IpcEndpoint endpoint = IpcEndpoint.filesystem(dir);
        try (TestServer server = new TestServer(IpcTransportType.SHM, endpoint, IpcServer.DEFAULT_QUEUE_LIMIT)) {
            assertTrue(Files.exists(dir.resolve(server.service)));
            try (IpcClient client = server.connect()) {
                assertTrue(echo(client, 100, 1) > 0);
            }
            server.run(server.opened()::close);
            assertFalse(Files.exists(dir.resolve(server.service)));
            assertEquals(
                    CsError.NOT_EXIST,
                    assertThrows(IpcException.class, server::connect).error());
        }
    }
}
