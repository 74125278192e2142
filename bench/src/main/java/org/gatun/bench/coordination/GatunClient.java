package org.gatun.bench.coordination;

import java.nio.file.Path;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreServer;

/** Gatun's durable store. The first process of a node runs its replica, and only that one can tell the leader. */
final class GatunClient implements CoordinationClient {
    private final Store store;
    private final StoreServer server;
    private final int nodeId;
    private final String key;

    GatunClient(final int nodeId, final String key, final Path directory) {
        this.nodeId = nodeId;
        this.key = key;
        final Gatun gatun = Gatun.connect();
        server = StoreServer.start(gatun, "bench", directory).create();
        store = Store.open(gatun, "bench");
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
