package org.gatun.examples;

import org.gatun.Gatun;
import org.gatun.coordination.Store;
import org.gatun.embedded.GatunEngine;

/**
 * Runs a two-node cluster in one process without a daemon, as an application's tests might. Both nodes increment a
 * replicated counter.
 */
public final class SmallCluster {
    private SmallCluster() {}

    private static GatunEngine start(final int node) {
        return GatunEngine.builder()
                .node(1, "127.0.0.1")
                .node(2, "127.0.0.2")
                .self(node)
                .start();
    }

    public static void main(final String[] arguments) {
        try (GatunEngine engine1 = start(1);
                GatunEngine engine2 = start(2);
                Gatun gatun1 = engine1.connect();
                Gatun gatun2 = engine2.connect();
                Store store1 = Store.open(gatun1, "shop");
                Store store2 = Store.open(gatun2, "shop")) {
            System.out.println("node 1 counts " + store1.counter("orders").incrementAndGet());
            System.out.println("node 2 counts " + store2.counter("orders").incrementAndGet());
        }
    }
}
