package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.gatun.ReplicaOptions;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Opens one store on a simulated cluster of three nodes. */
@Timeout(60)
abstract class StoreFixture {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    @TempDir
    Path directory;

    boolean isDurable;

    private final List<Store> opened = new CopyOnWriteArrayList<>();

    @AfterEach
    final void closeStores() {
        opened.forEach(Store::close);
    }

    final ReplicaOptions options(final int node) {
        return isDurable
                ? ReplicaOptions.defaults().withDirectory(directory.resolve("node" + node))
                : ReplicaOptions.defaults();
    }

    final Store track(final Store store) {
        opened.add(store);
        return store.withTimeout(TIMEOUT);
    }

    /** Opens the store in a new process. */
    final Store open(final int node) {
        return track(Store.open(cluster.connect(node), "test", options(node)));
    }

    /** Opens the store on each node, and returns them by node id once all have the state. */
    final Store[] openAll() {
        final Store[] stores = new Store[4];
        IntStream.rangeClosed(1, 3).forEach(node -> stores[node] = open(node));
        IntStream.rangeClosed(1, 3).forEach(node -> stores[node].get("ready"));
        return stores;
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
