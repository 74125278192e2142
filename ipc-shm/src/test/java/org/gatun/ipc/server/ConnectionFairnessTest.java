package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies that the clients that wait to connect to one service do not hold up those of another. */
class ConnectionFairnessTest {
    private static final int CROWD = 20;
    /** More than the budget of a duty cycle. */
    private static final long HANDSHAKE_NS = 2_000_000;

    private final Arena arena = Arena.ofShared();
    private final List<Integer> sockets = new ArrayList<>();
    /** Opened after a service has closed, so that they reuse the numbers of its descriptors. */
    private final List<Integer> bystanders = new CopyOnWriteArrayList<>();
    /** The service of each connection request, in the order of the responses. */
    private final List<String> served = new CopyOnWriteArrayList<>();

    private TestServer server;
    private IpcService crowded;
    private IpcService quiet;

    private class SlowRejector implements IpcHandler {
        private final String name;

        SlowRejector(final String name) {
            this.name = name;
        }

        @Override
        public int accept(final int pid, final int uid, final int gid) {
            served.add(name);
            LockSupport.parkNanos(HANDSHAKE_NS);
            return -LinuxAbi.EACCES;
        }

        @Override
        public void connected(final IpcConnection connection) {}

        @Override
        public void request(
                final IpcConnection connection, final MemorySegment message, final long offset, final int length) {}

        @Override
        public void disconnected(final IpcConnection connection) {}
    }

    @BeforeEach
    void openServices() throws IpcException {
        server = new TestServer(IpcTransportType.SHM);
        crowded = open("crowded");
        quiet = open("quiet");
    }

    @AfterEach
    void close() {
        server.close();
        sockets.forEach(FileSyscalls::close);
        bystanders.forEach(FileSyscalls::close);
        arena.close();
    }

    @Test
    void shouldAcceptTheClientsOfAllServicesInTurn() {
        server.run(() -> {
            queueCrowd();
            sendRequest(connect(quiet));
        });

        assertQuietServiceWaitedForOneTurn();
    }

    @Test
    void shouldGiveATurnToARequestThatArrivesAfterItsConnection() {
        final int socket = connect(quiet);
        awaitPendingHandshake();

        server.run(() -> {
            queueCrowd();
            sendRequest(socket);
        });

        assertQuietServiceWaitedForOneTurn();
    }

    @Test
    void shouldCancelTheTurnsOfAClosedService() {
        final int socket = connect(quiet);
        awaitPendingHandshake();
        final IpcService closing =
                server.call(() -> server.server().open(server.service + "-closing", closerOf(quiet)));

        server.run(() -> {
            sendRequest(connect(closing));
            sendRequest(socket);
            sendRequest(connect(quiet));
            sendRequest(connect(crowded));
        });

        TestServer.await("the open service has responded", () -> !served.isEmpty());
        assertEquals(List.of("crowded"), served);
        assertEquals(List.of(), server.reports);
        // On the server's thread, because its last connection may have taken the number of a closed bystander.
        server.run(() -> bystanders.forEach(fd -> assertTrue(EventFds.eventfdWrite(fd, 1) >= 0, fd + " was closed")));
    }

    private IpcHandler closerOf(final IpcService service) {
        return new SlowRejector("closing") {
            @Override
            public int accept(final int pid, final int uid, final int gid) {
                service.close();
                for (int i = 0; i < CROWD; i++) {
                    bystanders.add(EventFds.eventfd(0, LinuxAbi.EFD_CLOEXEC));
                }
                return -LinuxAbi.EACCES;
            }
        };
    }

    private void awaitPendingHandshake() {
        TestServer.await(
                "the connection is accepted",
                () -> server.call(() -> server.server().handshakes.size()) == 1);
    }

    private void assertQuietServiceWaitedForOneTurn() {
        TestServer.await("all requests have a response", () -> served.size() == CROWD + 1);
        assertTrue(served.indexOf("quiet") <= 1, served::toString);
    }

    private IpcService open(final String name) {
        return server.call(() -> server.server().open(server.service + "-" + name, new SlowRejector(name)));
    }

    private void queueCrowd() {
        for (int i = 0; i < CROWD; i++) {
            sendRequest(connect(crowded));
        }
    }

    private int connect(final IpcService service) {
        final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
        final int socket = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM, 0);
        sockets.add(socket);
        assertEquals(0, Sockets.connect(socket, address, server.endpoint.address(address, service.name())));
        return socket;
    }

    private void sendRequest(final int socket) {
        final MemorySegment request = arena.allocate(HandshakeMessages.REQUEST_LENGTH, 8);
        HandshakeMessages.putRequest(request, 0);
        assertEquals(request.byteSize(), Sockets.send(socket, request, 0, request.byteSize(), 0));
    }
}
