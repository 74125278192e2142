package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.ReplicaOptions;
import org.gatun.ipc.api.CsError;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the servers and clients of one store on a simulated cluster, each in a process of its own. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
abstract class StoreFixture {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** For the tests that wait for an expiry. */
    static final Duration SHORT_LEASE = Duration.ofSeconds(3);

    static final List<Integer> ALL = List.of(1, 2, 3);

    @RegisterExtension
    final TestCluster cluster;

    /** The last server that each node has started. */
    final Map<Integer, StoreServer> servers = new ConcurrentHashMap<>();

    @TempDir
    Path directory;

    // The settings of the next server or client. By default, no lease expires during a test.
    String name = "test";
    Duration lease = Duration.ofHours(1);
    long quotaBytes = 64 * 1024 * 1024;
    ReplicaOptions replicaOptions = ReplicaOptions.defaults();

    private final Map<Integer, Integer> lostDirectories = new HashMap<>();

    StoreFixture() {
        this(ALL.size());
    }

    StoreFixture(final int nodes) {
        cluster = new TestCluster(nodes);
    }

    @AfterEach
    final void stopServers() {
        // A crash spares the clients their wait for a server.
        servers.keySet().forEach(cluster::crash);
        servers.values().forEach(StoreServer::close);
    }

    final Path directoryOf(final int node) {
        return directory.resolve("node" + node + "." + lostDirectories.getOrDefault(node, 0));
    }

    final void start(final int node) {
        final ReplicaOptions replica =
                lostDirectories.containsKey(node) ? replicaOptions.withReplacedDirectory() : replicaOptions;
        final StoreServer.Options options = StoreServer.Options.of(replica.withDirectory(directoryOf(node)))
                .withLease(lease)
                .withQuota(quotaBytes);
        servers.put(node, StoreServer.start(cluster.connect(node), name, options));
    }

    final void stop(final int node) {
        servers.get(node).close();
    }

    final void awaitReady(final int node) {
        servers.get(node).replica().awaitReady(TIMEOUT);
    }

    /** Stops a server. It will start with an empty directory. */
    final void loseDirectory(final int node) {
        stop(node);
        lostDirectories.merge(node, 1, Integer::sum);
    }

    /** Starts the servers of three nodes, and creates the store. */
    final void create() {
        ALL.forEach(this::start);
        servers.values().forEach(StoreServer::create);
    }

    final Store open(final int node) {
        return open(cluster.connect(node));
    }

    final Store open(final Gatun gatun) {
        return Store.open(gatun, name).withTimeout(TIMEOUT);
    }

    /** Creates the store, and returns a client for each node id. Each has seen the state. */
    final Store[] openAll() {
        create();
        final Store[] stores = new Store[ALL.size() + 1];
        ALL.forEach(node -> stores[node] = open(node));
        ALL.forEach(node -> stores[node].get("ready"));
        return stores;
    }

    /** Waits until the store has a number of holders and waiters. */
    final void awaitRequests(final Store store, final int count) {
        cluster.await(() -> store.admin().locks().size() == count);
    }

    static GatunException assertError(final CsError expected, final Executable call) {
        final Throwable thrown = assertThrows(Exception.class, call);
        final GatunException failure = assertInstanceOf(
                GatunException.class, thrown instanceof ExecutionException ? thrown.getCause() : thrown);
        assertEquals(expected, failure.error(), failure::toString);
        return failure;
    }

    static void assertMessage(final String part, final Throwable failure) {
        assertTrue(failure.getMessage().contains(part), failure::toString);
    }

    static List<String> keys(final List<Entry> entries) {
        return entries.stream().map(Entry::key).toList();
    }

    static byte[] bytes(final String text) {
        return text.getBytes(UTF_8);
    }

    static String text(final Entry entry) {
        return new String(entry.value(), UTF_8);
    }

    static <T> CompletableFuture<T> inBackground(final Callable<T> task) {
        final CompletableFuture<T> result = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                result.complete(task.call());
            } catch (final Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    static <T> T await(final CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
