package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Closes a client while other threads are inside its methods. A bug here crashes the JVM. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IpcClientCloseTest {
    private static final int ROUNDS = 60;
    private static final int BODY = 3000;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void assertNoFilesLeft() {
        threads.close();
        assertEquals(List.of(), TestServer.directories());
    }

    private static MemorySegment request(final int id, final int length) {
        final MemorySegment request =
                MemorySegment.ofArray(new long[length / 8 + 1]).asSlice(0, length);
        RequestHeader.put(request, 0, id, length);
        return request;
    }

    /** Repeats a call on another thread until it fails, and completes with that error. */
    private CompletableFuture<Integer> untilItFails(final IntSupplier call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    int rc = 0;
                    while (rc >= 0 || rc == -LinuxAbi.EAGAIN) {
                        rc = call.getAsInt();
                    }
                    return rc;
                },
                threads);
    }

    private static int takeEvent(final IpcClient client, final AtomicInteger taken) {
        final int length = client.peekEvent(-1);
        if (length >= 0) {
            assertEquals(BODY + 32, length);
            assertEquals(TestServer.EVENT, ResponseHeader.id(client.eventSegment(), client.eventOffset()));
            client.releaseEvent();
            taken.incrementAndGet();
        }
        return length;
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldFailConcurrentCallsOnClose(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport)) {
            for (int round = 0; round < ROUNDS; round++) {
                final IpcClient client = server.connect();
                final MemorySegment request = request(TestServer.SEND_EVENTS, 24);
                Marshal.putInt(request, 16, 5);
                Marshal.putInt(request, 20, BODY);
                final MemorySegment response = MemorySegment.ofArray(new long[ResponseHeader.LENGTH / 8]);
                final AtomicInteger taken = new AtomicInteger();
                final CompletableFuture<Integer> requester =
                        untilItFails(() -> client.call(request, 24, MemorySegment.NULL, 0, 0, response));
                final CompletableFuture<Integer> eventReader = untilItFails(() -> takeEvent(client, taken));
                final int enough = round;
                TestServer.await("events", () -> taken.get() > enough);
                client.close();
                assertEquals(-LinuxAbi.EBADF, requester.get());
                assertEquals(-LinuxAbi.EBADF, eventReader.get());
                assertEquals(-1, client.fd());
                client.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldWakeThreadsBlockedOnResponseOrEventOnClose(final IpcTransportType transport) throws Exception {
        try (TestServer server = new TestServer(transport)) {
            final IpcClient client = server.connect();
            final MemorySegment response = MemorySegment.ofArray(new long[ResponseHeader.LENGTH / 8]);
            final CompletableFuture<Integer> requester = untilItFails(
                    () -> client.call(request(TestServer.NO_RESPONSE, 16), 16, MemorySegment.NULL, 0, 0, response));
            final CompletableFuture<Integer> eventReader = untilItFails(() -> client.peekEvent(-1));
            TestServer.await("asked", () -> server.oneWayRequests == 1);
            final long startNs = System.nanoTime();
            client.close(TestServer.ECHO);
            assertEquals(-LinuxAbi.EBADF, requester.get());
            assertEquals(-LinuxAbi.EBADF, eventReader.get());
            assertTrue(
                    System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(900),
                    "close wakes blocked threads immediately");
            TestServer.await("disconnected", () -> server.disconnects == 1);
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldCloseWhileAnEventIsHandled(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport)) {
            final IpcClient client = server.connect();
            final MemorySegment request = request(TestServer.SEND_EVENTS, 24);
            Marshal.putInt(request, 16, 2);
            Marshal.putInt(request, 20, BODY);
            assertEquals(0, client.send(request, 24, MemorySegment.NULL, 0, 0));
            assertEquals(BODY + 32, client.peekEvent(-1));
            client.close();
            assertEquals(TestServer.EVENT, ResponseHeader.id(client.eventSegment(), client.eventOffset()));
            client.releaseEvent();
            assertEquals(-LinuxAbi.EBADF, client.peekEvent(-1));
        }
    }

    @Test
    void shouldTimeOutOnUnresponsiveEngineDuringShutdown() throws IpcException {
        try (TestServer server = new TestServer(IpcTransportType.SHM);
                IpcClient client = server.connect()) {
            client.setShutdownTimeout(1);
            final MemorySegment response = MemorySegment.ofArray(new long[ResponseHeader.LENGTH / 8]);
            final long startNs = System.nanoTime();
            assertEquals(
                    -LinuxAbi.ENOTCONN,
                    client.call(request(TestServer.NO_RESPONSE, 16), 16, MemorySegment.NULL, 0, 0, response));
            assertTrue(System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(1500));
        }
    }

    @Test
    void shouldInvalidateEventSegmentOnClose() throws IpcException {
        try (TestServer server = new TestServer(IpcTransportType.SHM)) {
            final IpcClient client = server.connect();
            final MemorySegment kept = client.eventSegment();
            assertEquals(0, kept.get(ValueLayout.JAVA_BYTE, 0));
            client.close();
            assertThrows(IllegalStateException.class, () -> kept.get(ValueLayout.JAVA_BYTE, 0));
        }
    }

    @ParameterizedTest
    @EnumSource(IpcTransportType.class)
    void shouldSendHeapSegments(final IpcTransportType transport) throws IpcException {
        try (TestServer server = new TestServer(transport);
                IpcClient client = server.connect();
                Arena arena = Arena.ofConfined()) {
            final MemorySegment head = arena.allocate(RequestHeader.LENGTH, 8);
            RequestHeader.put(head, 0, TestServer.ECHO, RequestHeader.LENGTH + 3);
            final MemorySegment response = MemorySegment.ofArray(new byte[100]);
            final MemorySegment body = MemorySegment.ofArray(new byte[] {0, 7, 8, 9});
            assertThrows(IndexOutOfBoundsException.class, () -> client.send(head, RequestHeader.LENGTH, body, 2, 3));
            assertEquals(ResponseHeader.LENGTH + 3, client.call(head, RequestHeader.LENGTH, body, 1, 3, response));
            assertEquals(-1, response.asSlice(ResponseHeader.LENGTH, 3).mismatch(body.asSlice(1)));
        }
    }
}
