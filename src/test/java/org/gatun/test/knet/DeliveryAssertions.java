package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.CpgRecorderGroup;

/** Asserts that a ring delivers messages of all sizes from every node to every node. */
final class DeliveryAssertions {
    private DeliveryAssertions() {}

    /** Sends from every node and asserts that all nodes deliver all messages in the same order. */
    static void assertAllDelivered(final Cluster cluster) {
        final List<Integer> nodes = cluster.mix().nodeIds();
        try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "knet").join(nodes)) {
            group.mark("load");
            group.send(nodes, 5, "60:1:1400 3:1:100000");
            group.awaitSent(nodes, 1);
            group.mark("done");
            group.assertSameSection("load", nodes);
            assertTrue(group.end(1, "load").contains(" n=" + 63 * nodes.size() + " "), () -> group.end(1, "load"));
        }
    }
}
