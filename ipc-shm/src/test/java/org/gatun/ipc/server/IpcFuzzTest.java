package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.queue.QueueLayout;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;
import org.gatun.natives.memory.SegmentView;

/**
 * Fuzzes the server with a client that sends an arbitrary connection request, and corrupts and truncates the shared
 * files while the server uses them. The server must not throw, must become idle, and must remove the connection and its
 * files after the client disconnects.
 */
final class IpcFuzzTest implements IpcHandler, IpcServerListener {
    private static final int GROUP = 5;
    private static final int STEPS_MAX = 64;
    private static final int ROUNDS_MAX = 20_000;
    private static final int BODY_MAX = 20_000;
    private static final String[] FILES = {"-header", "-data"};
    private static final int[] FIELDS = {
        QueueLayout.WRITE_PT,
        QueueLayout.READ_PT,
        QueueLayout.WORD_SIZE,
        QueueLayout.HDR_PATH,
        QueueLayout.DATA_PATH,
        QueueLayout.REF_COUNT,
        QueueLayout.SEMAPHORE,
        QueueLayout.SEMAPHORE + 4,
        QueueLayout.FLOW_CONTROL,
        QueueLayout.READER_STATE
    };
    private static final IpcEndpoint ENDPOINT = IpcEndpoint.abstractNames().withNames("gatun-fuzz-", "");
    private static final String NAME = "f" + ProcessHandle.current().pid();

    private IpcServer server;
    private IpcConnection connection;
    private int epollFd;
    private int pumps;
    private SegmentView events;
    private MemorySegment message;
    private String[] queues;

    @FuzzTest
    void shouldSurviveTheClient(final FuzzedDataProvider input) throws IpcException, IOException {
        epollFd = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
        connection = null;
        pumps = 0;
        queues = new String[0];
        try (Arena arena = Arena.ofConfined();
                IpcServer opened = new IpcServer(
                        epollFd,
                        GROUP,
                        ENDPOINT,
                        IpcTransportType.SHM,
                        IpcServer.DEFAULT_QUEUE_LIMIT,
                        this,
                        Runnable::run)) {
            server = opened;
            events = Epoll.allocateEvents(arena, 16);
            message = arena.allocate(1 << 16, 8);
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);
            final int length = ENDPOINT.address(address, opened.open(NAME, this).name());
            final int fd = Sockets.socket(LinuxAbi.AF_UNIX, LinuxAbi.SOCK_STREAM, 0);
            assertEquals(0, Sockets.connect(fd, address, length));
            pump();
            setUp(fd, input, arena);
            for (int i = 0; i < STEPS_MAX && input.remainingBytes() > 0; i++) {
                step(fd, input);
            }
            pump();
            FileSyscalls.close(fd);
            pump();
            assertEquals(0, server.activeConnections);
        } finally {
            FileSyscalls.close(epollFd);
        }
        assertTrue(TestServer.directories().isEmpty(), "files were leaked");
    }

    /** Sends either a valid connection request or random bytes. */
    private void setUp(final int fd, final FuzzedDataProvider input, final Arena arena) {
        if (input.consumeBoolean()) {
            HandshakeMessages.putRequest(message, 0);
            if (input.remainingBytes() % 2 == 0) {
                HandshakeMessages.putOnDemandWakeUps(message);
            }
            send(fd, HandshakeMessages.REQUEST_LENGTH);
        } else {
            send(fd, put(0, input.consumeBytes(HandshakeMessages.REQUEST_LENGTH)));
        }
        pump();
        final MemorySegment response = arena.allocate(HandshakeMessages.RESPONSE_LENGTH, 8);
        final long received = Sockets.recv(fd, response, 0, HandshakeMessages.RESPONSE_LENGTH, LinuxAbi.MSG_DONTWAIT);
        assertTrue(received <= 0 || received == HandshakeMessages.RESPONSE_LENGTH);
        assertTrue(connection == null || received > 0);
        if (connection != null) {
            queues = new String[] {
                HandshakeMessages.requestName(response),
                HandshakeMessages.responseName(response),
                HandshakeMessages.eventName(response)
            };
        }
    }

    private void step(final int fd, final FuzzedDataProvider input) throws IOException {
        switch (input.consumeInt(0, 7)) {
            case 0 -> write(input, "-header", FIELDS[input.consumeInt(0, FIELDS.length - 1)], input.consumeInt());
            case 1 -> write(input, "-data", 4 * input.consumeInt(0, 8192), input.consumeInt());
            case 2 -> offer(fd, input.consumeInt(0, 4096), input.consumeInt(), input.consumeInt(), input.consumeInt());
            case 3 -> send(fd, put(0, input.consumeBytes(input.consumeInt(0, 64))));
            case 4 -> pump();
            case 5 -> {
                if (isOpen()) {
                    connection.event(message, 0, 24, message, 24, input.consumeInt(0, BODY_MAX));
                }
            }
            case 6 -> {
                if (isOpen()) {
                    connection.setFlowControl(input.consumeInt(0, 2));
                }
            }
            default -> truncate(input);
        }
    }

    private boolean isOpen() {
        return connection != null && connection.isOpen();
    }

    /** Writes a request chunk at an arbitrary position with arbitrary lengths, and wakes the server. */
    private void offer(final int fd, final int word, final int chunkLength, final int id, final int size)
            throws IOException {
        if (queues.length > 0) {
            write(0, "-data", 4L * word, chunkLength, QueueLayout.MAGIC_COMMITTED, id, 0, size, 0);
            write(0, "-header", QueueLayout.SEMAPHORE, 1, 0);
            message.set(ValueLayout.JAVA_BYTE, 0, (byte) 0);
            send(fd, 1);
            pump();
        }
    }

    private void write(final FuzzedDataProvider input, final String file, final long offset, final int value)
            throws IOException {
        if (queues.length > 0) {
            write(input.consumeInt(0, queues.length - 1), file, offset, value);
        }
    }

    private void write(final int queue, final String file, final long offset, final int... words) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(4 * words.length).order(ByteOrder.nativeOrder());
        for (final int word : words) {
            bytes.putInt(word);
        }
        if (isOpen()) {
            try (FileChannel channel = open(queue, file)) {
                channel.write(bytes.flip(), offset);
            }
        }
    }

    private void truncate(final FuzzedDataProvider input) throws IOException {
        if (isOpen()) {
            try (FileChannel channel = open(input.consumeInt(0, queues.length - 1), FILES[input.consumeInt(0, 1)])) {
                channel.truncate(input.consumeInt(0, 20_000));
            }
        }
    }

    private FileChannel open(final int queue, final String file) throws IOException {
        return FileChannel.open(Path.of(queues[queue] + file), StandardOpenOption.WRITE);
    }

    private int put(final int offset, final byte[] bytes) {
        MemorySegment.copy(bytes, 0, message, ValueLayout.JAVA_BYTE, offset, bytes.length);
        return offset + bytes.length;
    }

    private void send(final int fd, final int length) {
        if (length > 0) {
            Sockets.send(fd, message, 0, length, LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL);
        }
    }

    /** Runs the server until it is idle, then once more with the clock one second ahead. */
    private void pump() {
        int count = 1;
        for (int round = 0; count > 0; round++) {
            assertTrue(round < ROUNDS_MAX, "the server does not become idle");
            count = Epoll.epollWait(epollFd, events, 16, 0);
            for (int i = 0; i < count; i++) {
                server.onReady(Epoll.data(events, i), Epoll.events(events, i), System.nanoTime());
            }
            server.pollRequests();
            server.doWork(System.nanoTime());
            // Every other step leaves the connection in the polled set.
            if (pumps % 2 == 0) {
                server.requestWakeUps();
            }
        }
        pumps++;
        server.doWork(System.nanoTime() + 1_000_000_000L);
    }

    @Override
    public int accept(final int pid, final int uid, final int gid) {
        return 0;
    }

    @Override
    public void connected(final IpcConnection client) {
        connection = client;
    }

    @Override
    public void request(final IpcConnection client, final MemorySegment request, final long offset, final int length) {
        assertTrue(length >= RequestHeader.LENGTH && length == RequestHeader.size(request, offset));
        client.respond(request, offset, Math.min(length, client.maxMessageSize));
    }

    @Override
    public void disconnected(final IpcConnection client) {
        assertEquals(connection, client);
    }

    @Override
    public void dropped(final IpcConnection client, final String reason) {
        assertEquals(connection, client);
    }

    @Override
    public void failed(final String name, final int uid, final String reason) {
        assertEquals(NAME, name);
    }

    @Override
    public void queueEmpty(final IpcConnection client, final int queued, final int sent) {
        assertEquals(connection, client);
    }
}
