package org.gatun.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreServer;
import org.gatun.embedded.GatunEngine;

/**
 * Runs a two-node cluster in one process without a daemon, as an application's tests might. Each node has a server of
 * a store, in a temporary directory, and a client that increments a counter.
 */
public final class SmallCluster {
    private SmallCluster() {}

    private static GatunEngine start(final int node) {
        return GatunEngine.builder()
                .node(1, "127.0.0.1")
                .node(2, "127.0.0.2")
                .self(node)
                .shortTimeouts()
                .start();
    }

    public static void main(final String[] arguments) throws IOException {
        final Path directory = Files.createTempDirectory("shop");
        try (GatunEngine engine1 = start(1);
                GatunEngine engine2 = start(2);
                Gatun gatun1 = engine1.connect();
                Gatun gatun2 = engine2.connect();
                StoreServer _ = StoreServer.start(gatun1, "shop", directory.resolve("1"));
                StoreServer _ = StoreServer.start(gatun2, "shop", directory.resolve("2"));
                Store store1 = Store.open(gatun1, "shop");
                Store store2 = Store.open(gatun2, "shop")) {
            store1.admin().create();
            System.out.println("node 1 counts " + store1.counter("orders").incrementAndGet());
            System.out.println("node 2 counts " + store2.counter("orders").incrementAndGet());
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (final Path file : files.toList().reversed()) {
                    Files.delete(file);
                }
            }
        }
    }
}
