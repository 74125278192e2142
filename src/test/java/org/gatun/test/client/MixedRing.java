package org.gatun.test.client;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntBinaryOperator;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Base class for tests on a ring of one Gatun and one C engine. Subclasses run each test against both. */
@Tag("interop")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class MixedRing {
    static final IpcEndpoint ENDPOINT = IpcEndpoint.abstractNames();
    private static final int STEP_MS = 20;

    private Cluster cluster;
    private List<HostThread> hosts;

    @BeforeEach
    final void start() {
        if (cluster == null) {
            // Start here and not once per class, so that a missing prerequisite is reported for each test.
            cluster = new Cluster(new EngineMix("GC"), ClusterSettings.QUICK, 21).start();
            hosts = cluster.engines().stream()
                    .map(engine -> new HostThread(engine.host()))
                    .toList();
        }
    }

    @AfterAll
    final void stop() {
        if (hosts != null) {
            hosts.forEach(HostThread::close);
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    final Cluster cluster() {
        return cluster;
    }

    /** Returns the id of the node that runs this kind of engine. */
    final int node(final EngineKind kind) {
        return cluster.mix().nodeIds().stream()
                .filter(id -> cluster.mix().kind(id) == kind)
                .findFirst()
                .orElseThrow();
    }

    /** Runs an action, typically one that connects, in a node's network namespace. */
    final <T> T open(final int nodeId, final Callable<T> action) {
        return hosts.get(nodeId - 1).call(action);
    }

    /** Dispatches until the condition holds. */
    static void await(final String what, final IntBinaryOperator dispatch, final BooleanSupplier condition) {
        Await.dispatchingUntil(
                what, () -> dispatch.applyAsInt(Integer.MAX_VALUE, STEP_MS), condition::getAsBoolean, () -> "");
    }
}
