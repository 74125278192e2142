package org.gatun.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A writer waits only for a quorum, so flow control alone keeps it from filling the queue of a slower member. */
@Tag("full")
@ExtendWith(DisableLoggingExtension.class)
final class SlowMemberTest {
    private static final int SETTLE_MS = 5000;

    @ParameterizedTest
    @CsvSource({
        "1, 1000, 2000, 4000000",
        "1, 20000, 2000, 4000000",
        "0, 20000, 2000, 4000000",
        "1, 20000, 2000, 64000",
        "1, 128000, 10000, 4000000"
    })
    void shouldKeepTheSlowMemberWithinHalfATokenTimeout(
            final int links, final int bytes, final int kbitPerSecond, final int queueBytes) {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.links = links;
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, SimObserver.NONE);
        cluster.fixDelay(1_000_000);
        cluster.hosts().forEach(SimHost::start);
        cluster.await("one ring", () -> SimCluster.isOneRing(cluster.hosts()));
        cluster.run(SETTLE_MS);
        cluster.host(2).clients.sendBulk(Integer.MAX_VALUE, bytes);
        cluster.run(100);
        final long installNs = cluster.lastInstallNs();
        cluster.begin(new Fault(
                FaultKind.PORT_BYTE_RATE,
                cluster.nowMs(),
                Fault.OPEN,
                List.of(3),
                List.of(new Fault.Path(1, 3), new Fault.Path(2, 3)),
                Fault.ALL_LINKS,
                kbitPerSecond,
                queueBytes));
        cluster.run(SETTLE_MS);
        final SimHost slow = cluster.host(3);
        long longestMs = 0;
        for (int i = 0; i < 900; i++) {
            cluster.run(100);
            longestMs = Math.max(
                    longestMs, slow.ring().progress(slow.engine.nanoTime()).lagMs());
        }
        assertEquals(installNs, cluster.lastInstallNs());
        assertTrue(longestMs < slow.ring().parameters().token() / 2, longestMs + " ms behind");
    }

    /** All members own numbers when they begin to send long messages together. */
    @ParameterizedTest
    @CsvSource({"8000, 64000", "128000, 4000000"})
    void shouldKeepTheSlowMemberAmong32SendersOfLongMessages(final int bytes, final int queueBytes) {
        final ClusterPlan plan = new ClusterPlan(1, 32);
        plan.links = 1;
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, SimObserver.NONE);
        cluster.fixDelay(1_000_000);
        cluster.hosts().forEach(SimHost::start);
        cluster.await("one ring", () -> SimCluster.isOneRing(cluster.hosts()));
        cluster.run(SETTLE_MS);
        cluster.hosts().forEach(host -> host.clients.sendBulk(5, 100));
        cluster.run(100);
        final long installNs = cluster.lastInstallNs();
        cluster.begin(new Fault(
                FaultKind.PORT_BYTE_RATE,
                cluster.nowMs(),
                Fault.OPEN,
                List.of(3),
                Fault.paths(plan.nodes(), (_, to) -> to == 3),
                Fault.ALL_LINKS,
                10_000,
                queueBytes));
        cluster.hosts().forEach(host -> host.clients.sendBulk(Integer.MAX_VALUE, bytes));
        final SimHost slow = cluster.host(3);
        final int tokenMs = slow.ring().parameters().token();
        long longestMs = 0;
        for (int ms = 0; ms < tokenMs; ms += 100) {
            cluster.run(100);
            longestMs = Math.max(
                    longestMs, slow.ring().progress(slow.engine.nanoTime()).lagMs());
        }
        assertEquals(installNs, cluster.lastInstallNs());
        assertTrue(longestMs < tokenMs / 2, longestMs + " ms behind");
    }
}
