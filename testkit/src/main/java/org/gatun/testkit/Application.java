package org.gatun.testkit;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.gatun.Gatun;
import org.gatun.impl.DefaultGatun;
import org.gatun.impl.SimulatedEndpoint;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.client.Connector;
import org.gatun.ipc.client.IpcClient;
import org.gatun.spi.DiskGate;
import org.junit.jupiter.api.function.Executable;

/** The instances and programs of one node, from the start of its host until its crash. Thread-safe. */
final class Application implements SimulatedEndpoint {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final long EXIT_POLL_NS = 100_000;
    private static final int FIRST_PID = 1;

    final MemoryServer server;

    private final int node;
    private final NodeDisk disk;
    private final BiConsumer<String, Throwable> onFailure;
    private final Queue<Gatun> instances = new ConcurrentLinkedQueue<>();
    private final Map<Gatun, Integer> pids = new ConcurrentHashMap<>();
    private final Queue<Thread> programs = new ConcurrentLinkedQueue<>();
    private final AtomicInteger nextPid = new AtomicInteger(FIRST_PID);

    /** The endpoint of one instance and its replicas. */
    private record SimulatedProcess(MemoryServer server, NodeDisk disk, int pid) implements Connector, DiskGate {
        @Override
        public IpcClient connect(final String service) throws IpcException {
            return new IpcClient(server.connect(service, pid), IpcClient.DEFAULT_MESSAGE_SIZE);
        }

        @Override
        public boolean isClosed() {
            return server.isDead(pid);
        }

        @Override
        public void beforeWrite() throws IOException {
            disk.beforeWrite(this::isClosed);
        }
    }

    Application(
            final int node,
            final MemoryServer server,
            final NodeDisk disk,
            final BiConsumer<String, Throwable> onFailure) {
        this.node = node;
        this.server = server;
        this.disk = disk;
        this.onFailure = onFailure;
    }

    @Override
    public boolean isClosed() {
        return server.hasCrashed();
    }

    /** Returns the endpoint of a process with the next pid. */
    Connector newProcess() {
        return new SimulatedProcess(server, disk, nextPid.getAndIncrement());
    }

    @Override
    public Gatun startInstance(final Duration timeout, final boolean isPolledByCaller) {
        final Connector process = newProcess();
        final Gatun instance = DefaultGatun.start(process, server::newPoller, timeout, isPolledByCaller);
        instances.add(instance);
        pids.put(instance, process.pid());
        return instance;
    }

    /** Kills the process of an instance, and returns false if that is not one of this application. */
    boolean kill(final Gatun instance) {
        final Integer pid = pids.get(instance);
        if (pid == null) {
            return false;
        }
        server.kill(pid);
        disk.onKill();
        instance.close();
        // A mailbox's own thread may have been the first to notice.
        final long startNs = System.nanoTime();
        while (((DefaultGatun) instance).hasMailboxes()) {
            if (System.nanoTime() - startNs > EXIT_TIMEOUT.toNanos()) {
                throw new AssertionError("a listener of the killed process on node " + node + " does not return");
            }
            LockSupport.parkNanos(EXIT_POLL_NS);
        }
        server.onExit(pid);
        return true;
    }

    void run(final Executable program) {
        programs.add(Thread.ofPlatform().name("gatun-node-" + node).daemon().start(() -> execute(program)));
    }

    private void execute(final Executable program) {
        LOCAL.set(this);
        try {
            program.execute();
        } catch (final Throwable e) {
            // A crash makes the program's calls fail.
            if (!isClosed()) {
                onFailure.accept("a program on node " + node + " has failed", e);
            }
        }
    }

    /** Closes the instances and waits for the programs to exit. Call after the server has crashed. */
    void stop() {
        disk.onCrash();
        programs.forEach(Thread::interrupt);
        instances.forEach(Gatun::close);
        programs.stream().filter(program -> program != Thread.currentThread()).forEach(this::join);
    }

    private void join(final Thread program) {
        try {
            if (!program.join(EXIT_TIMEOUT)) {
                final TimeoutException position = new TimeoutException("the program's stack trace");
                position.setStackTrace(program.getStackTrace());
                onFailure.accept("a program on node " + node + " does not exit when it is interrupted", position);
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
