package org.gatun.test.interop;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;

/**
 * Base class for tests that share one ring per engine mix. Each test starts with a complete ring, a fault-free network
 * and a recorder on every node.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class SharedRingTestBase {
    @Parameter
    EngineMix mix;

    private Cluster cluster;
    private CpgRecorderGroup group;

    /** Returns the configuration of the ring. */
    ClusterSettings settings() {
        return ClusterSettings.QUICK;
    }

    @AfterParameterizedClassInvocation
    final void closeCluster() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }

    @BeforeEach
    final void restoreRing(final TestInfo test) {
        if (cluster == null) {
            // Created here rather than once per class, so that a missing requirement is reported for each test.
            cluster = new Cluster(mix, settings(), 42);
        }
        cluster.network().heal();
        cluster.engines().stream().filter(engine -> !engine.isRunning()).forEach(engine -> engine.start());
        cluster.awaitRing(mix.nodeIds());
        group = new CpgRecorderGroup(cluster, test.getTestMethod().orElseThrow().getName()).join(mix.nodeIds());
    }

    @AfterEach
    final void closeRecorders() {
        if (group != null) {
            group.close();
            group = null;
        }
    }

    final EngineMix mix() {
        return mix;
    }

    final Cluster cluster() {
        return cluster;
    }

    final CpgRecorderGroup group() {
        return group;
    }

    final List<Integer> nodes() {
        return mix.nodeIds();
    }

    final List<Integer> without(final int nodeId) {
        return mix.nodeIds().stream().filter(id -> id != nodeId).toList();
    }
}
