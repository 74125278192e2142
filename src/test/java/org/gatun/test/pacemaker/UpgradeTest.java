package org.gatun.test.pacemaker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Performs a rolling upgrade of a loaded cluster from C corosync to Gatun, and back. At most the resources of the node
 * being upgraded may move. Quorum must never be lost, and all nodes must deliver all messages in the same order.
 */
@Tag("interop")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("full")
class UpgradeTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3);
    private static final String RESOURCES =
            PacemakerCluster.dummy("address") + PacemakerCluster.dummy("disk") + PacemakerCluster.dummy("service");
    /** About 500 messages per second from each node. */
    private static final String LOAD = "flow 2000";

    private Cluster cluster;
    private PacemakerCluster pacemakers;
    private CpgRecorderGroup group;
    private String section = "start";

    @Test
    void shouldUpgradeAndRollBackNodeByNode() {
        upgradeAndRollBack(Cluster::start);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldUpgradeAndRollBackOnDebian13() {
        upgradeAndRollBack(nodes -> nodes.onDebian13().start());
    }

    private void upgradeAndRollBack(final UnaryOperator<Cluster> start) {
        TestPrerequisite.require(TestPrerequisite.PACEMAKER, TestPrerequisite.GATUN_IMAGE);
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTransport(ClusterTransport.KNET_TWO_LINKS)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
        try (Cluster started = start.apply(new Cluster(new EngineMix("CCC"), settings, 82));
                PacemakerCluster resources = new PacemakerCluster(
                        started, "<nvpair id=\"stonith\" name=\"stonith-enabled\" value=\"false\"/>", RESOURCES);
                CpgRecorderGroup recorders = new CpgRecorderGroup(started, "upgrade").join(ALL)) {
            cluster = started;
            pacemakers = resources;
            group = recorders;
            beginSection(1, "whole", Set.of());
            ALL.forEach(this::load);
            pacemakers.start(ALL);
            pacemakers.awaitOnline(ALL);
            final String advice = pacemakers.run(1, CheckoutPaths.gatun().toString(), "adopt");
            assertTrue(advice.contains("while this node is down, the others need 2 votes and have 2"), advice);
            for (final int node : List.of(1, 2, 3)) {
                assertUpgradeMovesOnlyResourcesOf(node);
            }
            pacemakers.run(1, "crm_attribute", "-n", "maintenance-mode", "-v", "true");
            final Map<String, PacemakerCluster.Run> before = pacemakers.resources();
            for (final int node : List.of(1, 2, 3)) {
                replaceEngine(node, EngineKind.COROSYNC);
            }
            pacemakers.run(1, "crm_attribute", "-n", "maintenance-mode", "-D");
            pacemakers.awaitOnline(ALL);
            assertEquals(before, pacemakers.resources(), "in maintenance");
            cluster.engines().forEach(UpgradeTest::assertAlwaysQuorate);
        }
    }

    private void load(final int node) {
        group.recorder(node).command(LOAD);
    }

    private void assertUpgradeMovesOnlyResourcesOf(final int node) {
        final Map<String, PacemakerCluster.Run> unaffected = new TreeMap<>(pacemakers.resources());
        final int count = unaffected.size();
        unaffected.values().removeIf(run -> run.node() == node);
        replaceEngine(node, EngineKind.GATUN);
        final Map<String, PacemakerCluster.Run> after = pacemakers.resources();
        assertEquals(count, after.size(), after::toString);
        after.keySet().retainAll(unaffected.keySet());
        assertEquals(unaffected, after, "while node " + node + " changed");
    }

    /** Stops a node's clients and engine gracefully, starts an engine of the given kind, and restarts the clients. */
    private void replaceEngine(final int node, final EngineKind kind) {
        final List<Integer> others =
                ALL.stream().filter(id -> id != node).sorted().toList();
        beginSection(node, "without-" + node + "-" + kind, ALL);
        group.recorder(node).command("quit");
        group.removeExited(node);
        pacemakers.stop(node);
        cluster.engine(node).stop();
        assertEquals(0, cluster.engine(node).exitStatus(), cluster::diagnosis);
        cluster.replace(node, kind);
        cluster.engine(node).start();
        cluster.awaitRing(ALL);
        pacemakers.start(List.of(node));
        pacemakers.awaitOnline(ALL);
        group.join(List.of(node));
        beginSection(node, "with-" + node + "-" + kind, others);
        load(node);
    }

    /**
     * Starts a new section of the message log, and asserts that the previous one was identical on the given nodes, if
     * any.
     */
    private void beginSection(final int sender, final String next, final Collection<Integer> same) {
        group.mark(sender, next, ALL);
        if (!same.isEmpty()) {
            group.assertSameSection(section, same);
            assertFalse(group.end(same.iterator().next(), section).contains(" n=0 "), section);
        }
        section = next;
    }

    private static void assertAlwaysQuorate(final EngineUnderTest engine) {
        assertTrue(engine.logged("quorum-gained") > 0, engine::toString);
        assertEquals(
                0, engine.logged("quorum-lost"), () -> engine + " lost quorum:\n" + String.join("\n", engine.log()));
    }
}
