package org.gatun.examples;

import org.gatun.Gatun;
import org.gatun.Replica;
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
                Replica counter1 = gatun1.replicate("counter", new Counter());
                Replica counter2 = gatun2.replicate("counter", new Counter())) {
            counter1.initialize();
            System.out.println("node 1 counts " + counter1.submit("1"));
            System.out.println("node 2 counts " + counter2.submit("1"));
        }
    }
}
