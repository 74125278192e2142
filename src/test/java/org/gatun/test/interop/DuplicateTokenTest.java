package org.gatun.test.interop;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a retransmitted token does not make a C node free a message that another member lacks. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DuplicateTokenTest {
    private static final List<Integer> SURVIVORS = List.of(2, 3);

    @Test
    void shouldRecoverAMessageThatOnlyTheCNodeHasDelivered() throws InterruptedException {
        // With this timeout, node 1 holds the token of the idle ring for a second.
        try (Cluster cluster = new Cluster(new EngineMix("GCG"), ClusterSettings.QUICK.withTokenMs(5000), 141).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "g").join(List.of(1, 2, 3))) {
            group.awaitMembers(List.of(1, 2, 3));
            group.mark("received");
            Thread.sleep(300);
            for (final int from : List.of(1, 2)) {
                cluster.network().setFaults(from, 3, faults -> faults.withCut(true));
            }
            group.mark(1, "missed", List.of(2));
            // The token is lost between nodes 2 and 3, so node 1 retransmits it to node 2.
            Thread.sleep(600);
            cluster.engine(1).kill();
            group.removeExited(1);
            cluster.network().heal();
            cluster.awaitRing(SURVIVORS, Cluster.FORMATION);
            group.mark("end");
            group.assertSameSection("missed", SURVIVORS);
        }
    }
}
