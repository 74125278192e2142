package org.gatun.session.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;
import org.gatun.client.CsException;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.server.IpcConnection;
import org.gatun.ipc.server.IpcHandler;
import org.gatun.ipc.server.IpcServer;
import org.gatun.ipc.server.IpcServerListener;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.session.GroupPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link IpcEnginePort} against an in-process IPC server. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IpcEnginePortTest {
    /** A fake CPG service that sends a message event to each client that requests the local node id. */
    private static final class FakeCpgService implements IpcHandler, IpcServerListener, AutoCloseable {
        private static final int POLL_TIMEOUT_MS = 5;

        private final int epollFd = Epoll.epollCreate1(Epoll.EPOLL_CLOEXEC);
        private final IpcServer server = new IpcServer(
                epollFd,
                1,
                IpcEndpoint.abstractNames(),
                IpcTransportType.IN_PROCESS,
                IpcServer.DEFAULT_QUEUE_LIMIT,
                this,
                Runnable::run);
        private final ClientEndpoint endpoint = server.inProcess();
        private final MemorySegment message = Arena.ofAuto().allocate(CpgMessages.DELIVER_DATA, 8);
        private final Thread thread = new Thread(this::run);
        private volatile boolean isClosed;

        private FakeCpgService() throws IpcException {
            server.open("cpg", this);
            thread.start();
        }

        private void run() {
            final MemorySegment events = Epoll.allocateEvents(Arena.ofAuto(), 4);
            while (!isClosed) {
                final int count = Epoll.epollWait(epollFd, events, POLL_TIMEOUT_MS);
                for (int i = 0; i < count; i++) {
                    server.onReady(Epoll.data(events, i), Epoll.events(events, i), System.nanoTime());
                }
                server.doWork(System.nanoTime());
            }
            server.close();
            FileSyscalls.close(epollFd);
        }

        @Override
        public void request(
                final IpcConnection connection, final MemorySegment request, final long offset, final int length) {
            message.fill((byte) 0);
            ResponseHeader.put(message, 0, CpgMessages.DELIVER_EVENT, CpgMessages.DELIVER_DATA, CsError.OK);
            connection.event(message, 0, CpgMessages.DELIVER_DATA, MemorySegment.NULL, 0, 0);
            ResponseHeader.put(
                    message, 0, CpgMessages.LOCAL_GET_RESPONSE, CpgMessages.LOCAL_GET_RESPONSE_LENGTH, CsError.OK);
            connection.respond(message, 0, CpgMessages.LOCAL_GET_RESPONSE_LENGTH);
        }

        @Override
        public int accept(final int pid, final int uid, final int gid) {
            return 0;
        }

        @Override
        public void connected(final IpcConnection connection) {}

        @Override
        public void disconnected(final IpcConnection connection) {}

        @Override
        public void dropped(final IpcConnection connection, final String reason) {}

        @Override
        public void failed(final String service, final int uid, final String reason) {}

        @Override
        public void queueEmpty(final IpcConnection connection, final int queued, final int sent) {}

        @Override
        public void close() {
            isClosed = true;
            try {
                thread.join();
            } catch (final InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    void shouldRestoreLeaveTimeoutWhenEngineRespondsAgain() throws IpcException, CsException {
        try (FakeCpgService services = new FakeCpgService()) {
            final IpcEnginePort port = IpcEnginePort.open(services.endpoint);
            final GroupPort group = port.openGroup((nodeId, pid, message, offset, length) -> {});
            group.localNodeId();
            port.setResponsive(false);
            assertEquals(0, port.leaveTimeoutMs());
            assertEquals(1, group.dispatch(10, 0));
            assertTrue(port.leaveTimeoutMs() > 0);
            group.close();
            port.close();
        }
    }
}
