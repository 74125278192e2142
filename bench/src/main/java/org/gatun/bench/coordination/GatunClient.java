package org.gatun.bench.coordination;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreServer;
import org.gatun.coordination.Write;
import org.gatun.embedded.GatunEngine;

/** A client of Gatun's store. The process may also run its node's server, and only then can it tell the leader. */
final class GatunClient implements CoordinationClient {
    private static final String NAME = "bench";
    private static final String BALLAST = "ballast/";
    private static final int BALLAST_VALUE_BYTES = 10_000;
    private static final int WRITES_IN_FLIGHT = 50;

    private final Store store;
    private final StoreServer server;
    private final int nodeId;
    private final String key;

    /** Connects. The optional paths are the directory of a server, and the configuration of an embedded engine. */
    GatunClient(final int nodeId, final String key, final List<Path> paths) {
        this.nodeId = nodeId;
        this.key = key;
        final Gatun gatun = paths.size() > 1
                ? GatunEngine.builder().configuration(paths.get(1)).start().connect()
                : Gatun.connect();
        server = paths.isEmpty()
                ? null
                : StoreServer.start(gatun, NAME, paths.getFirst()).create();
        store = Store.open(gatun, NAME);
    }

    /** Adds incompressible values of a total size, and returns the last revision. */
    long fill(final long bytes) {
        final Deque<CompletableFuture<Long>> writes = new ArrayDeque<>();
        for (long i = 0; i < bytes / BALLAST_VALUE_BYTES; i++) {
            final byte[] value = new byte[BALLAST_VALUE_BYTES];
            ThreadLocalRandom.current().nextBytes(value);
            writes.add(store.writeAsync(Write.put(BALLAST + i, value)));
            if (writes.size() > WRITES_IN_FLIGHT) {
                writes.remove().join();
            }
        }
        return writes.stream().mapToLong(CompletableFuture::join).max().orElse(0);
    }

    /** Reads the values of {@link #fill}, and returns their total size. */
    long list() {
        return store.list(BALLAST).stream()
                .mapToLong(entry -> entry.value().length)
                .sum();
    }

    long leaseMs() throws InterruptedException {
        return store.admin().servers().getFirst().lease().toMillis();
    }

    @Override
    public void put(final byte[] value) {
        store.put(key, value);
    }

    @Override
    public byte[] get() {
        return store.get(key).orElseThrow().value();
    }

    @Override
    public Release lock(final String name) throws InterruptedException {
        return store.lock(name).acquire()::close;
    }

    @Override
    public boolean leads() {
        final Replica replica = server.replica();
        replica.awaitReady();
        return replica.status().leader().orElseThrow().nodeId() == nodeId;
    }
}
