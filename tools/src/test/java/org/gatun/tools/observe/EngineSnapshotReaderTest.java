package org.gatun.tools.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.CmapType;
import org.gatun.client.CsException;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.ipc.server.IpcConnection;
import org.gatun.ipc.server.IpcHandler;
import org.gatun.ipc.server.IpcServer;
import org.gatun.ipc.server.IpcServerListener;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests snapshots of a ring of two nodes, in which node 2 runs without votequorum. */
@Timeout(60)
final class EngineSnapshotReaderTest {
    private static final Map<String, String> KEYS = Map.of(
            "quorum.provider", "corosync_votequorum",
            "runtime.members.1.status", "joined",
            "runtime.members.2.status", "joined");

    private final IpcEndpoint endpoint = IpcEndpoint.abstractNames().withNames("", "-" + UUID.randomUUID());
    private final Set<String> usedServices = ConcurrentHashMap.newKeySet();
    private final Set<String> listedPrefixes = ConcurrentHashMap.newKeySet();
    private volatile boolean isDone;
    private Duration timeout = Duration.ofSeconds(20);
    /** How many more times an iteration repeats a key, each after a delay. */
    private int slowResponses;

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ALL_KEYS"})
    void shouldReadRingWithMemberThatVotequorumDoesNotKnow(final EngineSnapshotReader.Extra extra) throws Exception {
        final EngineState state = read(extra);
        assertEquals(Set.of(1, 2), state.members());
        assertEquals(Set.of(1), state.votes().keySet());
        assertTrue(state.localVotes().isPresent());
    }

    @Test
    void shouldReadAllKeysWithoutQuorumServiceOrClientStatistics() throws Exception {
        read(EngineSnapshotReader.Extra.ALL_KEYS);
        assertEquals(Set.of("cmap", "votequorum"), usedServices);
        assertFalse(listedPrefixes.contains("stats.ipcs.service"));
    }

    @Test
    void shouldWaitForAnIterationThatTakesLongerThanTheTimeout() throws Exception {
        // Load the engine's classes first.
        read(EngineSnapshotReader.Extra.ALL_KEYS);
        isDone = false;
        timeout = Duration.ofMillis(700);
        slowResponses = 75;
        assertEquals(Set.of(1, 2), read(EngineSnapshotReader.Extra.ALL_KEYS).members());
        assertEquals(0, slowResponses);
    }

    @Test
    void shouldFindTheProcessOfAnEngineThatAcceptsNoConnection() throws IpcException {
        final EngineActivity activity = new EngineActivity(endpoint);
        assertEquals("", activity.sample());
        final int epollFd = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
        final FakeService cmap = new FakeService("cmap", FakeService.CAPACITY);
        final IpcServer server = new IpcServer(
                epollFd, 1, endpoint, IpcTransportType.SOCKET, IpcServer.DEFAULT_QUEUE_LIMIT, cmap, Runnable::run);
        try {
            server.open("cmap", cmap);
            assertTrue(activity.sample().matches("(\\d+ \\d+ \\d+\n)+"), activity::sample);
        } finally {
            server.close();
            FileSyscalls.close(epollFd);
        }
    }

    private EngineState read(final EngineSnapshotReader.Extra extra)
            throws IpcException, CsException, InterruptedException {
        final int epollFd = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
        final FakeService cmap = new FakeService("cmap", FakeService.CAPACITY);
        final IpcServer server = new IpcServer(
                epollFd, 1, endpoint, IpcTransportType.SOCKET, IpcServer.DEFAULT_QUEUE_LIMIT, cmap, Runnable::run);
        server.open("cmap", cmap);
        server.open("quorum", new FakeService("quorum", QuorumMessages.RESULT_RESPONSE_LENGTH));
        server.open("votequorum", new FakeService("votequorum", VoteQuorumMessages.INFO_LENGTH));
        final Thread engine = Thread.ofPlatform().start(() -> serve(server, epollFd));
        try (EngineSnapshotReader reader = new EngineSnapshotReader(endpoint, timeout, extra)) {
            return reader.read();
        } finally {
            isDone = true;
            engine.join();
        }
    }

    private void serve(final IpcServer server, final int epollFd) {
        final SegmentView events = Epoll.allocateEvents(Arena.ofAuto(), 8);
        while (!isDone) {
            final int count = Epoll.epollWait(epollFd, events, 8, 5);
            for (int i = 0; i < count; i++) {
                server.onReady(Epoll.data(events, i), Epoll.events(events, i), System.nanoTime());
            }
            server.doWork(System.nanoTime());
        }
        server.close();
        FileSyscalls.close(epollFd);
    }

    private final class FakeService implements IpcHandler, IpcServerListener {
        private static final int CAPACITY = 1024;

        private final String name;
        private final int responseLength;
        private final MemorySegment reply = Arena.ofAuto().allocate(CAPACITY, 8);
        private final Deque<String> iteration = new ArrayDeque<>();

        FakeService(final String name, final int responseLength) {
            this.name = name;
            this.responseLength = responseLength;
        }

        @Override
        public void request(
                final IpcConnection connection, final MemorySegment message, final long offset, final int length) {
            usedServices.add(name);
            reply.fill((byte) 0);
            final MemorySegment request = message.asSlice(offset, length);
            final CsError error = switch (name) {
                case "cmap" -> cmap(request);
                case "quorum" -> quorum(connection, request);
                default -> votes(request);
            };
            ResponseHeader.put(reply, 0, 0, responseLength, error);
            connection.respond(reply, 0, responseLength);
        }

        private CsError cmap(final MemorySegment request) {
            final int id = RequestHeader.id(request, 0);
            if (id == CmapMessages.ITERATION_INITIALISE) {
                final String prefix = Marshal.getName(request, CmapMessages.KEY);
                listedPrefixes.add(prefix);
                KEYS.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(iteration::add);
            } else if (id == CmapMessages.ITERATION_NEXT) {
                if (iteration.isEmpty()) {
                    return CsError.NO_SECTIONS;
                }
                if (slowResponses > 0) {
                    slowResponses--;
                    iteration.addFirst(iteration.getFirst());
                    LockSupport.parkNanos(20_000_000);
                }
                Marshal.putName(reply, CmapMessages.NEXT_KEY, iteration.remove());
            } else if (id == CmapMessages.GET) {
                final String value = KEYS.get(Marshal.getName(request, CmapMessages.KEY));
                reply.set(ValueLayout.JAVA_BYTE, CmapMessages.GET_RESPONSE_TYPE, (byte) CmapType.STRING.number());
                Marshal.putLong(reply, CmapMessages.GET_RESPONSE_VALUE_LENGTH, value.length() + 1L);
                reply.setString(CmapMessages.GET_RESPONSE_VALUE, value);
            }
            return CsError.OK;
        }

        private CsError quorum(final IpcConnection connection, final MemorySegment request) {
            if (RequestHeader.id(request, 0) == QuorumMessages.TRACK_START) {
                ResponseHeader.put(reply, 0, QuorumMessages.QUORUM_EVENT, CAPACITY, CsError.OK);
                Marshal.putInt(reply, QuorumMessages.QUORUM_COUNT, 2);
                Marshal.putInt(reply, QuorumMessages.QUORUM_NODES, 1);
                Marshal.putInt(reply, QuorumMessages.QUORUM_NODES + Integer.BYTES, 2);
                connection.event(reply, 0, CAPACITY, MemorySegment.NULL, 0, 0);
            }
            Marshal.putInt(reply, QuorumMessages.RESULT, 1);
            return CsError.OK;
        }

        private CsError votes(final MemorySegment request) {
            Marshal.putInt(reply, VoteQuorumMessages.INFO_NODE, 1);
            return Marshal.getInt(request, VoteQuorumMessages.ARGUMENT) == 2 ? CsError.NOT_EXIST : CsError.OK;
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
    }
}
