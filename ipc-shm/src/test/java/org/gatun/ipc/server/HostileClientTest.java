package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.queue.QueueLayout;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that a client that violates the protocol is disconnected without affecting other clients. */
class HostileClientTest {
    private final Arena arena = Arena.ofShared();
    private final MemorySegment request = arena.allocate(4096, 8);
    private final MemorySegment response = arena.allocate(8192, 8);

    @AfterEach
    void assertNoFilesLeft() {
        arena.close();
        TestServer.await("files are removed", () -> TestServer.directories().isEmpty());
    }

    private void assertServes(final TestServer server) throws IpcException {
        try (IpcClient client = server.connect()) {
            RequestHeader.put(request, 0, TestServer.ECHO, 100);
            assertEquals(108, client.call(request, 100, MemorySegment.NULL, 0, 0, response));
        }
        TestServer.await("disconnected", () -> server.connections.isEmpty());
    }

    private static Path file(final Path directory, final String part) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(f -> f.getFileName().toString().startsWith("qb-" + part.replaceAll("-.*", "-"))
                            && f.toString().endsWith(part.replaceAll(".*-", "-")))
                    .findFirst()
                    .orElseThrow();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void truncate(final Path file, final long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }

    private static void write(final Path file, final long offset, final int... words) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(4 * words.length).order(ByteOrder.nativeOrder());
        for (final int word : words) {
            bytes.putInt(word);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(bytes.flip(), offset);
        }
    }

    private static void sendWakeUp(final IpcClient client, final MemorySegment anyByte) {
        Sockets.send(client.fd(), anyByte, 0, 1, LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL);
    }

    /**
     * Sends enough requests and events to trigger JIT compilation, because faults surface differently in compiled code.
     */
    private void warmUp(final TestServer server) throws IpcException {
        try (IpcClient client = server.connect()) {
            for (int i = 0; i < 300; i++) {
                RequestHeader.put(request, 0, TestServer.SEND_EVENTS, 24);
                Marshal.putInt(request, 16, 100);
                Marshal.putInt(request, 20, 64);
                client.call(request, 24, MemorySegment.NULL, 0, 0, response);
                for (int k = 0; k < 100; k++) {
                    client.peekEvent(10_000);
                    client.releaseEvent();
                }
            }
        }
        TestServer.await("disconnected", () -> server.connections.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "event-data",
                "event-header",
                "response-data",
                "response-header",
                "request-data",
                "request-header"
            })
    void shouldDisconnectOnlyClientThatTruncatesFile(final String part) throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            warmUp(server);
            final IpcClient client = server.connect();
            TestServer.await("connected", () -> server.connections.size() == 1);
            final IpcConnection connection = server.connections.getFirst();
            RequestHeader.put(request, 0, TestServer.ECHO, 100);
            client.call(request, 100, MemorySegment.NULL, 0, 0, response);
            truncate(file(TestServer.directories().getFirst(), part), 0);
            if (part.startsWith("request")) {
                sendWakeUp(client, request);
                server.run(() -> connection.setFlowControl(1));
                sendWakeUp(client, request);
                server.run(() -> connection.setFlowControl(0));
            }
            server.run(() -> {
                server.sendEvent(connection, 1, 64);
                connection.respond(request, 0, 100);
            });
            if (part.equals("request-data")) {
                // Only the next chunk's data is missing, and the server reads it only when the semaphore is positive.
                write(file(TestServer.directories().getFirst(), "request-header"), QueueLayout.SEMAPHORE, 1);
                sendWakeUp(client, request);
            }
            TestServer.await("disconnected", () -> server.disconnects == 2);
            assertTrue(
                    server.reports.getFirst().startsWith("shared memory file was truncated"), server.reports::toString);
            Sockets.shutdown(client.fd(), LinuxAbi.SHUT_RDWR);
            assertServes(server);
        }
    }

    @Test
    void shouldSurviveCorruptQueues() throws Exception {
        final Random random = new Random(42);
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            for (int round = 0; round < 150; round++) {
                final IpcClient client = server.connect();
                TestServer.await("connected", () -> server.connections.size() == 1);
                final IpcConnection connection = server.connections.getFirst();
                final Path directory = TestServer.directories().getFirst();
                // Corrupt the request semaphore last: once the server sees it, it closes the connection and removes the
                // files.
                for (final String name : new String[] {"event", "response", "request"}) {
                    final Path header = file(directory, name + "-header");
                    write(
                            file(directory, name + "-data"),
                            0,
                            garbage(random),
                            random.nextInt(4) == 0 ? garbage(random) : QueueLayout.MAGIC_COMMITTED,
                            garbage(random),
                            garbage(random),
                            garbage(random),
                            garbage(random));
                    write(header, QueueLayout.WRITE_PT, garbage(random), garbage(random), garbage(random));
                    write(header, QueueLayout.REF_COUNT, garbage(random));
                    write(header, QueueLayout.SEMAPHORE, random.nextInt(3), 0);
                }
                sendWakeUp(client, request);
                server.run(() -> {
                    server.sendEvent(connection, 1, 1000);
                    connection.respond(request, 0, 100);
                });
                sendWakeUp(client, request);
                Sockets.shutdown(client.fd(), LinuxAbi.SHUT_RDWR);
                TestServer.await("disconnected", () -> server.connections.isEmpty());
            }
            assertServes(server);
        }
    }

    private static int garbage(final Random random) {
        return switch (random.nextInt(6)) {
            case 0 -> random.nextInt();
            case 1 -> random.nextInt(64);
            case 2 -> Integer.MIN_VALUE;
            case 3 -> -1 - random.nextInt(64);
            case 4 -> 1_052_672 / 4 - 1;
            default -> 0;
        };
    }

    /** The server checks for missed requests every second, and would otherwise find these forever. */
    @Test
    void shouldDisconnectWhenSemaphoreCountsMissingRequests() throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            final List<IpcClient> clients = new ArrayList<>();
            final Set<Path> known = new HashSet<>();
            for (final int count : new int[] {Integer.MIN_VALUE, -1, 1, Integer.MAX_VALUE}) {
                clients.add(server.connect());
                final Path directory = TestServer.directories().stream()
                        .filter(known::add)
                        .findFirst()
                        .orElseThrow();
                write(file(directory, "request-header"), QueueLayout.SEMAPHORE, count);
            }
            TestServer.await("disconnected", () -> server.disconnects == clients.size());
            assertEquals(
                    clients.size(),
                    server.reports.stream()
                            .filter(report -> report.startsWith("request: "))
                            .count(),
                    server.reports::toString);
            for (final IpcClient client : clients) {
                assertTrue(client.peekEvent(0) < 0);
                client.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldLimitTimeSpentOnDisconnectedClient(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport)) {
            server.workNs = 2_000_000;
            int sent = 0;
            final IpcClient client = server.connect();
            try (IpcClient other = server.connect()) {
                RequestHeader.put(request, 0, TestServer.NO_RESPONSE, 16);
                server.run(() -> server.opened().setRate(RequestRateLimit.OFF_2));
                while (sent < 500 && client.send(request, 16, MemorySegment.NULL, 0, 0) == 0) {
                    sent++;
                }
                server.run(() -> server.opened().setRate(RequestRateLimit.FAST));
                client.close();
                RequestHeader.put(request, 0, TestServer.ECHO, 100);
                assertEquals(108, other.call(request, 100, MemorySegment.NULL, 0, 0, response));
                assertTrue(
                        transport == IpcTransportType.SOCKET || server.oneWayRequests < 100,
                        "others wait for all of its requests");
            }
            TestServer.await("disconnected", () -> server.disconnects == 2);
            assertTrue(server.oneWayRequests > 0);
            assertTrue(
                    transport == IpcTransportType.SOCKET || server.oneWayRequests < sent / 2,
                    "all of its requests were served");
        }
    }

    /** A rejected client receives the response although its extra bytes are never read, and is then disconnected. */
    @Test
    void shouldCloseRejectedConnectionWithoutDrainingIt() throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            server.acceptResult = -LinuxAbi.EACCES;
            final MemorySegment junk = arena.allocate(100_000, 8);
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM, 0);
            HandshakeMessages.putRequest(junk, 0);
            server.run(() -> {
                assertEquals(0, Sockets.connect(fd, address, server.endpoint.address(address, server.service)));
                assertEquals(junk.byteSize(), Sockets.send(fd, junk, 0, junk.byteSize(), LinuxAbi.MSG_NOSIGNAL));
            });
            final MemorySegment setupResponse = arena.allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
            assertEquals(
                    HandshakeMessages.RESPONSE_LENGTH,
                    Sockets.recv(fd, setupResponse, 0, HandshakeMessages.RESPONSE_LENGTH, LinuxAbi.MSG_WAITALL));
            assertEquals(-LinuxAbi.EACCES, setupResponse.get(ValueLayout.JAVA_INT, 16));
            // The server shuts down and then closes the socket: EOF first, then a reset because of the unread data.
            assertTrue(Sockets.recv(fd, setupResponse, 0, 1, 0) <= 0);
            assertEquals(-LinuxAbi.EPIPE, Sockets.send(fd, junk, 0, 1, LinuxAbi.MSG_NOSIGNAL));
            org.gatun.natives.linux.FileSyscalls.close(fd);
        }
    }

    /**
     * The global limit is four times the per-client limit. When it is reached, the client with the largest backlog is
     * evicted.
     */
    @Test
    void shouldEvictLargestBacklogWhenGlobalLimitIsReached() throws Exception {
        final int limit = 16 << 20;
        try (TestServer server =
                new TestServer(IpcTransportType.SHM, IpcEndpoint.abstractNames().withNames("", "-m"), limit)) {
            final List<IpcClient> clients = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                clients.add(server.connect());
                final int connected = i + 1;
                TestServer.await("connected", () -> server.connections.size() == connected);
            }
            final IpcConnection largest = server.connections.get(1);
            server.run(() -> {
                send(server, largest, 130);
                for (int i = 0; i < 9 && server.reports.isEmpty(); i++) {
                    send(server, server.connections.get(i), i == 1 ? 0 : 90);
                }
            });
            TestServer.await("one is disconnected", () -> server.disconnects == 1);
            assertFalse(server.connections.contains(largest));
            assertTrue(server.reports.getFirst().contains("is not reading its events"), server.reports::toString);
            clients.forEach(IpcClient::close);
        }
    }

    private static void send(final TestServer server, final IpcConnection connection, final int count) {
        for (int i = 0; i < count; i++) {
            server.sendEvent(connection, i, 100_000);
        }
    }

    @Test
    void shouldIgnoreSpuriousWakeUpBytes() throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM);
                IpcClient client = server.connect()) {
            for (int i = 0; i < 2000; i++) {
                sendWakeUp(client, request);
            }
            RequestHeader.put(request, 0, TestServer.ECHO, 100);
            for (int i = 0; i < 500; i++) {
                assertEquals(108, client.call(request, 100, MemorySegment.NULL, 0, 0, response));
            }
            assertEquals(List.of(), server.reports);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, 101})
    void shouldDisconnectOnInvalidHeaderSize(final int size) throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM);
                IpcClient client = server.connect()) {
            RequestHeader.put(request, 0, TestServer.ECHO, size);
            final int sent = client.send(request, 100, MemorySegment.NULL, 0, 0);
            assertTrue(
                    sent == 0 || sent == -LinuxAbi.ENOTCONN,
                    "the server may read the request before its wake-up: " + sent);
            TestServer.await("disconnected", () -> server.disconnects == 1);
            assertTrue(
                    server.reports.getFirst().startsWith("invalid size in request header"), server.reports::toString);
            assertServes(server);
        }
    }

    @Test
    void shouldCloseConnectionOnDisconnectRequest() throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM);
                IpcClient client = server.connect()) {
            RequestHeader.put(request, 0, HandshakeMessages.DISCONNECT, 16);
            assertEquals(0, client.send(request, 16, MemorySegment.NULL, 0, 0));
            TestServer.await("disconnected", () -> server.disconnects == 1);
            assertEquals(List.of(), server.reports);
        }
    }

    @Test
    void shouldCloseWithoutResponseOnInvalidConnectionRequest() throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = server.endpoint.address(address, server.service);
            for (int sent = 0; sent <= HandshakeMessages.REQUEST_LENGTH; sent += 3) {
                final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM, 0);
                assertEquals(0, Sockets.connect(fd, address, length));
                request.fill((byte) 0);
                if (sent > 0) {
                    assertEquals(sent, Sockets.send(fd, request, 0, sent, 0));
                }
                if (sent == HandshakeMessages.REQUEST_LENGTH) {
                    assertEquals(0, Sockets.recv(fd, response, 0, 100, 0));
                }
                org.gatun.natives.linux.FileSyscalls.close(fd);
            }
            assertServes(server);
            assertEquals(1, server.disconnects);
        }
    }

    @Test
    void shouldAcceptAConnectionRequestInPieces() throws Exception {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = server.endpoint.address(address, server.service);
            final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM, 0);
            assertEquals(0, Sockets.connect(fd, address, length));
            HandshakeMessages.putRequest(request, 0);
            for (int i = 0; i < HandshakeMessages.REQUEST_LENGTH; i++) {
                assertEquals(1, Sockets.send(fd, request, i, 1, 0));
                server.run(() -> {});
            }
            final MemorySegment setupResponse = arena.allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
            assertEquals(
                    HandshakeMessages.RESPONSE_LENGTH,
                    Sockets.recv(fd, setupResponse, 0, HandshakeMessages.RESPONSE_LENGTH, LinuxAbi.MSG_WAITALL));
            assertEquals(HandshakeMessages.RESPONSE_LENGTH, setupResponse.get(ValueLayout.JAVA_INT, 8));
            assertEquals(0, setupResponse.get(ValueLayout.JAVA_INT, 16));
            assertEquals(HandshakeMessages.RESPONSE_LENGTH, HandshakeMessages.agreedSize(setupResponse));
            org.gatun.natives.linux.FileSyscalls.close(fd);
            TestServer.await("disconnected", () -> server.disconnects == 1);
        }
    }
}
