package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests partial connectivity, where failed links prevent a ring of all nodes. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MissingLinksTest {
    private static final List<Integer> ALL = List.of(1, 2, 3, 4);

    private static void cut(final Cluster cluster, final int one, final int other) {
        cluster.network().setFaults(one, other, faults -> faults.withCut(true));
        cluster.network().setFaults(other, one, faults -> faults.withCut(true));
    }

    /** Starts the cluster and cuts node 1 off from all nodes except node 2. */
    private static void startAndCut(final Cluster cluster) {
        cluster.start();
        cut(cluster, 1, 3);
        cut(cluster, 1, 4);
    }

    private static List<Long> gatherCounts(final Cluster cluster) {
        return cluster.engines().stream()
                .map(engine -> new CorosyncTools(engine).counter("stats.srp.gather_entered"))
                .toList();
    }

    /**
     * Node 1 reaches only node 2, which reaches all nodes. If they formed two rings of two, neither would have quorum.
     */
    @Test
    void shouldSettleOnTheRingThatHasQuorum() throws InterruptedException {
        try (Cluster cluster = new Cluster(
                new EngineMix("GGGG"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4), 131)) {
            startAndCut(cluster);
            Await.until("a ring of 2, 3 and 4", () -> cluster.ringProblem(List.of(2, 3, 4)), cluster::diagnosis);
            cluster.awaitRing(List.of(1));
            final List<Long> settled = gatherCounts(cluster);
            Thread.sleep(6_000);
            assertEquals(settled, gatherCounts(cluster), cluster::diagnosis);
            for (final EngineUnderTest engine : cluster.engines()) {
                assertTrue(
                        engine.log().stream()
                                .anyMatch(line -> line.contains(
                                        "down or lossy: 1-3 1-4. The best fully connected ring for this node is "
                                                + (engine.nodeId() == 1 ? "1." : "2 3 4."))),
                        cluster::diagnosis);
            }
            cluster.network().heal();
            cluster.awaitRing(ALL);
        }
    }

    /** A C node that reaches both sides keeps starting new rings until the links are restored. */
    @Test
    void shouldMergeAfterHealWhenBridgingNodeIsC() throws InterruptedException {
        try (Cluster cluster = new Cluster(
                new EngineMix("GCGG"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4), 132)) {
            startAndCut(cluster);
            Thread.sleep(6_000);
            cluster.network().heal();
            cluster.awaitRing(ALL);
        }
    }
}
