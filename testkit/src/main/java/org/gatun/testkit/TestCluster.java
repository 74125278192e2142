package org.gatun.testkit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunBuilder;
import org.gatun.ipc.api.ClientEndpoint;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/**
 * A JUnit extension that runs a cluster in this JVM. The engines and the library are the production
 * ones, on a simulated network. They need no privileges, sockets or native code, and run on any operating system.
 * {@snippet :
 * @RegisterExtension
 * final TestCluster cluster = new TestCluster(3);
 *
 * @Test
 * void shouldLoseQuorumInMinority() {
 *     cluster.partition(3);
 *     assertFalse(cluster.connect(3).quorum().state().isQuorate());
 * }
 * }
 *
 * <p>With an instance field, each test has a new cluster. With a static field, or one test instance for the class, the cluster
 * runs from before the first {@code BeforeAll} method until after the last {@code AfterAll} method. That suits Spring's
 * beans. Its tests then share the data, the connections, and any fault that they do not end.
 *
 * <p>The nodes are numbered from 1 and have one vote each. They are in one ring when the cluster starts. Each
 * connection is a process of its own, so a node can have several members in a group. As in a container, the process ids
 * of a node count from 1, and do so again after a {@link #restart}.
 *
 * <p>The cluster runs on its own thread and in real time, so a test may block. A method that injects or ends a fault
 * skips the engines' timeouts, and returns once each partition has formed its ring. Listeners are called
 * asynchronously, so use {@link #await} for what they observe.
 *
 * <p>The engines print nothing, and a failed test has their last log lines as a suppressed exception. With the system
 * property {@code gatun.testkit.log=true}, they log through SLF4J instead.
 *
 * <p>Methods throw {@link IllegalArgumentException} for an unknown node, and {@link IllegalStateException} while the
 * cluster does not run. Thread-safe.
 */
public final class TestCluster implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final int NODES_MAX = 32;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration AWAIT_INTERVAL = Duration.ofMillis(2);
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(4);

    private final int size;
    private final Map<String, Duration> leasesByStore = new LinkedHashMap<>();
    private final List<StoreServers> stores = new CopyOnWriteArrayList<>();

    private volatile @Nullable Simulation simulation;

    /**
     * Creates the extension, for a field annotated with {@code RegisterExtension}.
     *
     * @param nodes the number of nodes, from 1 to 32. Each takes up to 64 MiB outside the heap
     */
    public TestCluster(final int nodes) {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException("cluster size out of range 1.." + NODES_MAX + ": nodes=" + nodes);
        }
        size = nodes;
    }

    /** Adds a store like {@link #withStore(String, Duration)}, with a lease of four seconds. */
    public TestCluster withStore(final String name) {
        return withStore(name, DEFAULT_LEASE);
    }

    /**
     * Makes the cluster start with an empty {@link org.gatun.coordination.Store}, and returns this extension. Each node runs a
     * server with a temporary directory, which starts again after {@link #restart} and {@link #repairDisk}. The servers load
     * RocksDB's native library, so pass {@code --enable-native-access=ALL-UNNAMED} to the JVM.
     * Like the store's API, this method is a preview.
     *
     * @param lease see {@link org.gatun.coordination.StoreServer.Options#withLease}. It runs in real time, which faults do not
     *     skip: the lock of a node that has crashed or is cut off passes on only after this time. A busy machine or a breakpoint can
     *     make a short lease expire
     * @throws IllegalStateException if the cluster runs already
     */
    public synchronized TestCluster withStore(final String name, final Duration lease) {
        if (simulation != null) {
            throw new IllegalStateException("the cluster runs already: call withStore in the initializer of its field");
        }
        leasesByStore.put(Objects.requireNonNull(name), Objects.requireNonNull(lease));
        return this;
    }

    /**
     * Opens a new connection to a node's engine. It is closed when the node crashes or the cluster stops.
     *
     * @throws IllegalStateException if the node has crashed
     * @throws org.gatun.GatunException as {@link Gatun#connect()} does, if the engine is paused or stopped
     */
    public Gatun connect(final int node) {
        return builder(node).connect();
    }

    /** Returns a builder for a connection with other options than those of {@link #connect}. */
    public GatunBuilder builder(final int node) {
        return Gatun.builder().endpoint(simulation().application(check(node)));
    }

    /**
     * Returns an endpoint of a node's engine for the classes of {@link org.gatun.client}, such as {@code Cfg} and {@code
     * Cmap}. Its connections belong to one new process, and are lost when the node crashes or the cluster stops. They have
     * no real file descriptors, so wait for their events in {@code dispatch}.
     *
     * @throws IllegalStateException if the node has crashed
     */
    public ClientEndpoint endpoint(final int node) {
        return simulation().application(check(node)).newProcess();
    }

    /**
     * Starts a program, such as a {@code main} method, on a new thread. On that thread and those that it starts,
     * {@link Gatun#connect()} connects to the given node; on any other, to the real engine of this host. The thread is
     * interrupted when the node crashes or the cluster stops, and must then exit within ten
     * seconds. An earlier exception fails the test.
     *
     * @throws IllegalStateException if the node has crashed
     */
    public void run(final int node, final Executable program) {
        simulation().application(check(node)).run(Objects.requireNonNull(program));
    }

    /**
     * Cuts the network between the given nodes and all others, until {@link #heal}. Earlier cuts remain.
     *
     * @throws IllegalArgumentException if either side is empty
     */
    public void partition(final int... nodes) {
        final Set<Integer> side = IntStream.of(nodes).mapToObj(this::check).collect(Collectors.toSet());
        if (side.isEmpty() || side.size() == size) {
            throw new IllegalArgumentException("a partition needs nodes on both sides: nodes=" + side);
        }
        simulation().partition(side);
    }

    /** Ends all partitions. */
    public void heal() {
        simulation().heal();
    }

    /**
     * Crashes a node's host, with its engine and its application. Its connections are closed without leaving their
     * groups, and its {@linkplain #run programs} have exited when this method returns. As in a power loss,
     * durable replicas lose the writes that they have not synced. Other files are not affected. Does nothing
     * if the node has crashed already.
     */
    public void crash(final int node) {
        simulation().crash(check(node));
        stores.forEach(store -> store.stop(node));
    }

    /**
     * Kills the process of one connection, like {@code kill -9}. The connection is closed without leaving its groups or
     * releasing its locks. Unlike after a {@link #crash}, the engine can prove the exit, so the locks pass on at once. No
     * {@linkplain #run program} is interrupted.
     *
     * @throws IllegalArgumentException if the connection is not from this cluster, or its node has crashed since
     */
    public void kill(final Gatun connection) {
        simulation().kill(connection);
    }

    /** Restarts a node's host, after a {@link #crash} if it is running. The test must then start its application again. */
    public void restart(final int node) {
        crash(node);
        simulation().boot(node);
        startServers(node);
    }

    private void startServers(final int node) {
        stores.forEach(store -> store.startIfPossible(node));
    }

    /**
     * Kills a node's engine if it is running, and starts a new one. The application keeps running: it reconnects, and
     * its groups receive a view with a {@linkplain org.gatun.View#gap gap}.
     *
     * @throws IllegalStateException if the node has crashed
     */
    public void restartEngine(final int node) {
        simulation().restartEngine(check(node));
        startServers(node);
    }

    /**
     * Suspends a node's engine until {@link #resume}. The other nodes continue without it, but its application is not
     * notified, and so keeps its last view. Calls that need a response from the engine block.
     *
     * @throws IllegalStateException unless the engine is running and not paused
     */
    public void pause(final int node) {
        simulation().pause(check(node));
    }

    /**
     * Ends a {@link #pause}.
     *
     * @throws IllegalStateException if the node is not paused
     */
    public void resume(final int node) {
        simulation().resume(check(node));
        startServers(node);
    }

    /**
     * Blocks the writes of a node's {@linkplain org.gatun.ReplicaOptions#withDirectory durable replicas} until {@link
     * #repairDisk}, or a {@link #crash}, which loses them. Reads, backups and other files are not affected.
     */
    public void hangDisk(final int node) {
        simulation().disk(check(node)).set(NodeDisk.State.HUNG);
    }

    /**
     * Fills or breaks a node's disk until {@link #repairDisk}, even across a restart. A durable replica fails at its next
     * write, and none can start.
     */
    public void failDisk(final int node) {
        simulation().disk(check(node)).set(NodeDisk.State.FAILED);
    }

    /** Ends a node's disk fault, if it has one. The test must start its own failed replicas again. */
    public void repairDisk(final int node) {
        if (simulation().disk(check(node)).repair()) {
            stores.forEach(store -> store.stop(node));
        }
        startServers(node);
    }

    /** Waits like {@link #await(BooleanSupplier, Duration)}, for up to 30 seconds. */
    public void await(final BooleanSupplier condition) {
        await(condition, AWAIT_TIMEOUT);
    }

    /**
     * Polls a condition on the calling thread until it holds.
     *
     * @throws AssertionError with the state of all nodes, if the timeout expires or the thread is interrupted; also if
     *     a {@linkplain #run program} has failed
     */
    public void await(final BooleanSupplier condition, final Duration timeout) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            simulation().throwIfFailed();
            final Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
            if (waited.compareTo(timeout) >= 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("the condition does not hold after " + waited.toMillis() + " ms"
                        + simulation().describe());
            }
            LockSupport.parkNanos(AWAIT_INTERVAL.toNanos());
        }
    }

    /** Starts the cluster of a class. Called by JUnit. */
    @Override
    public void beforeAll(final ExtensionContext context) {
        start(context);
    }

    /** Starts the cluster, unless it runs for the whole class. Called by JUnit. */
    @Override
    public void beforeEach(final ExtensionContext context) {
        start(context);
    }

    /** Fails the test if a program or an engine has failed, and stops the cluster if it is the test's own. Called by JUnit. */
    @Override
    public void afterEach(final ExtensionContext context) {
        finish(context);
    }

    /** Stops the cluster of a class. Called by JUnit. */
    @Override
    public void afterAll(final ExtensionContext context) {
        finish(context);
    }

    private synchronized void start(final ExtensionContext context) {
        // A lookup also finds the cluster of an enclosing class.
        if (context.getStore(ExtensionContext.Namespace.GLOBAL).get(this) != null) {
            return;
        }
        if (simulation != null) {
            throw new IllegalStateException("test classes that run concurrently cannot share a TestCluster");
        }
        final Simulation started = new Simulation(size);
        // JUnit calls the matching callback even if this method throws.
        context.getStore(ExtensionContext.Namespace.GLOBAL).put(this, started);
        simulation = started;
        started.boot(IntStream.rangeClosed(1, size).toArray());
        leasesByStore.forEach((name, lease) -> stores.add(new StoreServers(started, name, lease)));
        IntStream.rangeClosed(1, size).forEach(this::startServers);
        stores.forEach(StoreServers::create);
    }

    private void finish(final ExtensionContext context) {
        final ExtensionContext.Store values = context.getStore(ExtensionContext.Namespace.GLOBAL);
        final Simulation current = values.get(this, Simulation.class);
        if (current == null) {
            return;
        }
        try {
            // Unlike a lookup, a removal finds only what this context has started.
            if (values.remove(this) != null) {
                stop(current);
            }
            current.throwIfFailed();
            context.getExecutionException().ifPresent(current.log::attachTo);
        } catch (final AssertionError e) {
            current.log.attachTo(e);
            throw e;
        }
    }

    private void stop(final Simulation current) {
        try {
            current.close();
            stores.forEach(StoreServers::close);
        } finally {
            stores.clear();
            simulation = null;
        }
    }

    private Simulation simulation() {
        final Simulation current = simulation;
        if (current == null) {
            throw new IllegalStateException(
                    "the cluster does not run: its field needs @RegisterExtension, and must be static for use outside a test");
        }
        return current;
    }

    private int check(final int node) {
        if (node < 1 || node > size) {
            throw new IllegalArgumentException("node out of range 1.." + size + ": node=" + node);
        }
        return node;
    }
}
