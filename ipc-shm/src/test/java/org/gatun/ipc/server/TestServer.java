package org.gatun.ipc.server;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.memory.SegmentView;

/**
 * An {@link IpcServer} on its own thread with one test service. Request 0 echoes its body, request 1 sends the
 * requested number and size of events, request 2 has no response, and request 3 echoes its body as an event.
 */
final class TestServer implements AutoCloseable, IpcHandler, IpcServerListener {
    static final int ECHO = 0;
    static final int SEND_EVENTS = 1;
    static final int NO_RESPONSE = 2;
    static final int ECHO_AS_EVENT = 3;
    static final int EVENT = 7;
    private static final int GROUP = 5;
    private static final long STOP = 1;

    final String service = "t" + ProcessHandle.current().pid() + "-" + System.nanoTime() % 1_000_000_000L;
    final List<String> reports = new CopyOnWriteArrayList<>();
    final List<IpcConnection> connections = new CopyOnWriteArrayList<>();
    final IpcEndpoint endpoint;
    volatile int acceptResult;
    /** Simulated processing time of a request without a response, in nanoseconds. */
    volatile long workNs;

    /** Whether the server busy-polls instead of sleeping. */
    volatile boolean spins;

    volatile int oneWayRequests;
    /** The number of epoll events for the server, which clients cause by system calls. */
    volatile int wakeUps;

    volatile int disconnects;
    private final Queue<FutureTask<?>> tasks = new ConcurrentLinkedQueue<>();
    private final Arena arena = Arena.ofShared();
    private final MemorySegment message = arena.allocate(2 * IpcClient.DEFAULT_MESSAGE_SIZE, 8);
    private final int wakeFd = EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK | LinuxAbi.EFD_CLOEXEC);
    private final int epollFd = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
    private final IpcServer server;
    private final ClientEndpoint clients;
    private final IpcService opened;
    private final Thread thread;
    private volatile boolean isStopped;
    private volatile Throwable failure;

    TestServer(final IpcTransportType transport) throws IpcException {
        this(transport, IpcEndpoint.abstractNames().withNames("gatun-test-", ""), IpcServer.DEFAULT_QUEUE_LIMIT);
    }

    TestServer(final IpcTransportType transport, final IpcEndpoint endpoint, final long queueLimit)
            throws IpcException {
        this.endpoint = endpoint;
        server = new IpcServer(epollFd, GROUP, endpoint, transport, queueLimit, this, Runnable::run);
        clients = transport == IpcTransportType.IN_PROCESS ? server.inProcess() : endpoint;
        opened = server.open(service, this);
        Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, wakeFd, LinuxAbi.EPOLLIN, STOP);
        thread = new Thread(this::loop, "test-server");
        thread.start();
    }

    private void loop() {
        try (Arena own = Arena.ofConfined()) {
            final SegmentView events = Epoll.allocateEvents(own, 16);
            final MemorySegment counter = own.allocate(8, 8);
            while (!isStopped) {
                final long now = System.nanoTime();
                final long deadline = server.nextDeadlineNs(now);
                final int timeout =
                        deadline == Long.MAX_VALUE ? -1 : (int) ((Math.max(0, deadline - now) + 999_999) / 1_000_000);
                final int count = Epoll.epollWait(
                        epollFd, events, 16, timeout != 0 && !spins && server.requestWakeUps() ? timeout : 0);
                for (int i = 0; i < count; i++) {
                    final long data = Epoll.data(events, i);
                    if (data != STOP) {
                        wakeUps++;
                        server.onReady(data, Epoll.events(events, i), System.nanoTime());
                    } else {
                        EventFds.eventfdRead(wakeFd, counter);
                        for (FutureTask<?> task = tasks.poll(); task != null; task = tasks.poll()) {
                            task.run();
                        }
                    }
                }
                server.pollRequests();
                server.doWork(System.nanoTime());
            }
        } catch (final Throwable t) {
            failure = t;
        } finally {
            server.close();
        }
    }

    /** Runs an action on the server's thread and returns its result. */
    <T> T call(final Callable<T> action) {
        final FutureTask<T> task = new FutureTask<>(action);
        tasks.add(task);
        EventFds.eventfdWrite(wakeFd, 1);
        try {
            return task.get(10, TimeUnit.SECONDS);
        } catch (final Exception e) {
            throw new AssertionError("on the server's thread", e);
        }
    }

    void run(final Runnable action) {
        call(() -> {
            action.run();
            return null;
        });
    }

    IpcServer server() {
        return server;
    }

    IpcService opened() {
        return opened;
    }

    IpcClient connect() throws IpcException {
        return IpcClient.connect(clients, service);
    }

    @Override
    public int accept(final int pid, final int uid, final int gid) {
        return acceptResult;
    }

    @Override
    public void connected(final IpcConnection connection) {
        connections.add(connection);
    }

    @Override
    public void request(
            final IpcConnection connection, final MemorySegment request, final long offset, final int length) {
        switch (RequestHeader.id(request, offset)) {
            case ECHO, ECHO_AS_EVENT -> {
                final int bodyLength = length - RequestHeader.LENGTH;
                ResponseHeader.putRaw(message, 0, ECHO, ResponseHeader.LENGTH + bodyLength, 1);
                MemorySegment.copy(request, offset + RequestHeader.LENGTH, message, ResponseHeader.LENGTH, bodyLength);
                if (RequestHeader.id(request, offset) == ECHO) {
                    connection.respond(message, 0, ResponseHeader.LENGTH + bodyLength);
                } else {
                    connection.event(message, 0, ResponseHeader.LENGTH + bodyLength, null, 0, 0);
                }
            }
            case SEND_EVENTS -> {
                final int count = Marshal.getInt(request, offset + 16);
                final int bodyLength = Marshal.getInt(request, offset + 20);
                for (int i = 0; i < count; i++) {
                    sendEvent(connection, i, bodyLength);
                }
                ResponseHeader.putRaw(message, 0, SEND_EVENTS, ResponseHeader.LENGTH, 1);
                connection.respond(message, 0, ResponseHeader.LENGTH);
            }
            default -> {
                oneWayRequests++;
                LockSupport.parkNanos(workNs);
            }
        }
    }

    /**
     * Sends an event that has its number after the header and a body filled with that number's low byte. Must run on
     * the server's thread.
     */
    void sendEvent(final IpcConnection connection, final int number, final int bodyLength) {
        final int head = ResponseHeader.LENGTH + 8;
        ResponseHeader.putRaw(message, 0, EVENT, head + bodyLength, 1);
        Marshal.putLong(message, ResponseHeader.LENGTH, number);
        message.asSlice(head, bodyLength).fill((byte) number);
        connection.event(message, 0, head, message, head, bodyLength);
    }

    @Override
    public void disconnected(final IpcConnection connection) {
        connections.remove(connection);
        disconnects++;
    }

    @Override
    public void dropped(final IpcConnection connection, final String reason) {
        reports.add(reason);
    }

    @Override
    public void failed(final String name, final int uid, final String reason) {
        reports.add(reason);
    }

    @Override
    public void queueEmpty(final IpcConnection connection, final int queued, final int sent) {
        reports.add("queue empty, queued:" + queued);
    }

    static void await(final String what, final BooleanSupplier condition) {
        final long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("timed out: " + what);
            }
            try {
                Thread.sleep(2);
            } catch (final InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** Returns the connection directories of all servers in this process. */
    static List<Path> directories() {
        try (Stream<Path> all = Files.list(Path.of("/dev/shm"))) {
            return all.filter(p -> p.getFileName()
                            .toString()
                            .startsWith("qb-" + ProcessHandle.current().pid() + "-"))
                    // A killed engine may have had the same process id.
                    .filter(path -> path.toFile().lastModified()
                            >= ProcessHandle.current()
                                    .info()
                                    .startInstant()
                                    .orElseThrow()
                                    .toEpochMilli())
                    .toList();
        } catch (final java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        isStopped = true;
        EventFds.eventfdWrite(wakeFd, 1);
        try {
            thread.join(10_000);
        } catch (final InterruptedException e) {
            throw new AssertionError(e);
        }
        org.gatun.natives.linux.FileSyscalls.close(wakeFd);
        org.gatun.natives.linux.FileSyscalls.close(epollFd);
        if (failure != null || thread.isAlive()) {
            throw new AssertionError("the server's thread failed", failure);
        }
        arena.close();
    }
}
