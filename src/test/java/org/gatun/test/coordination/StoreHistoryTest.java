package org.gatun.test.coordination;

import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs all faults of a {@link HostStoreCampaign} and of an {@link EmbeddedStoreCampaign} on three nodes. */
@Tag("full")
@Tag("busy")
@Timeout(value = 25, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated("its nine JVMs and three engines take two CPUs")
class StoreHistoryTest {
    private static final int ROUNDS = Integer.getInteger("gatun.store.rounds", 2);

    @Test
    void shouldBeLinearizableAndExclusive() throws Exception {
        // With a shorter token timeout, a busy machine would cause faults of its own.
        try (Cluster cluster = new Cluster(new EngineMix("GGG"), ClusterSettings.QUICK.withTokenMs(3000), 38)) {
            final HostStoreCampaign campaign = new HostStoreCampaign(cluster.start(), 2, StoreCampaign.BUSY_THINK_MS);
            campaign.run(Long.getLong("gatun.store.seed", System.currentTimeMillis()), ROUNDS, campaign.faults());
        }
    }

    /** Asserts a time: after a pause of 2 s, a holder has as little as 1.4 s to rejoin the ring and renew its lease. */
    @Test
    @Tag("latency")
    void shouldBeLinearizableAndExclusiveWithEmbeddedEnginesAndShortTimeouts() throws Exception {
        try (Cluster cluster = new Cluster(new EngineMix("GGG"), ClusterSettings.DEFAULT, 38)) {
            final EmbeddedStoreCampaign campaign = new EmbeddedStoreCampaign(cluster);
            campaign.run(Long.getLong("gatun.store.seed", System.currentTimeMillis()), ROUNDS, campaign.faults());
        }
    }
}
