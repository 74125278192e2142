package org.gatun.test.pacemaker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs pacemaker on every node and checks that a resource fails over when its node goes into standby, loses its engine,
 * leaves or crashes. A lost node must be fenced first.
 */
@Tag("interop")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
class PacemakerTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3);
    /**
     * The agent keeps its status in pacemaker's private /run. By default all runs on the machine share one file, which
     * an agent that is killed can leave empty. The agent then fails until the file is deleted.
     */
    private static final String FENCING = """
        <primitive id="fencing" class="stonith" type="fence_dummy">
          <instance_attributes id="fencing-attributes">
            <nvpair id="fencing-status" name="status_file" value="/run/fence_dummy.status"/>
          </instance_attributes>
        </primitive>
        """;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCG");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldFailOverResourceWhenItsNodeIsLost(final EngineMix mix) {
        assertFailover(mix, Cluster::start);
    }

    @Test
    @Tag("full")
    @Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldFailOverResourceOnDebian13() {
        assertFailover(new EngineMix("GCG"), cluster -> cluster.onDebian13().start());
    }

    private static void assertFailover(final EngineMix mix, final UnaryOperator<Cluster> start) {
        TestPrerequisite.require(
                TestPrerequisite.PACEMAKER, TestPrerequisite.FENCE_DUMMY, TestPrerequisite.PCS_AND_CRM);
        try (Cluster cluster = start.apply(new Cluster(
                        mix,
                        ClusterSettings.DEFAULT
                                .withTransport(ClusterTransport.KNET_TWO_LINKS)
                                .with(ClusterSettings.crypto("openssl", "aes256", "sha256")),
                        81));
                PacemakerCluster pacemakers =
                        new PacemakerCluster(cluster, "", FENCING + PacemakerCluster.dummy("probe"))) {
            pacemakers.start(ALL);
            pacemakers.awaitOnline(ALL);
            final int first = resourceNode(pacemakers);
            for (final String tool : List.of("pcs", "crm")) {
                final String status = pacemakers.run(first, tool, "status");
                assertTrue(
                        status.contains("Online: [ node1 node2 node3 ]") && status.contains("Started node" + first),
                        status);
            }
            pacemakers.run(first, "crm_attribute", "-N", "node" + first, "-n", "standby", "-v", "on");
            pacemakers.run(first, "crm_resource", "--wait");
            final int second = resourceNode(pacemakers);
            assertTrue(first != second, "standby");
            pacemakers.run(first, "crm_attribute", "-N", "node" + first, "-n", "standby", "-D");
            // A node that leaves while it runs resources is fenced too.
            cluster.engine(second).stop();
            final int third = assertFailsOverFrom(pacemakers, second);
            cluster.engine(second).start();
            cluster.awaitRing(ALL);
            pacemakers.start(List.of(second));
            pacemakers.awaitOnline(ALL);
            assertEquals(third, resourceNode(pacemakers), "the resource stays on its node");
            pacemakers.kill(third);
            cluster.engine(third).kill();
            assertFailsOverFrom(pacemakers, third);
        }
    }

    private static int resourceNode(final PacemakerCluster pacemakers) {
        final Map<String, PacemakerCluster.Run> resources = pacemakers.resources();
        assertEquals(Set.of("probe"), resources.keySet());
        return resources.get("probe").node();
    }

    /**
     * Asserts that the other nodes fence a lost node and take over the resource.
     *
     * @return the node that now runs the resource
     */
    private static int assertFailsOverFrom(final PacemakerCluster pacemakers, final int lost) {
        final Set<Integer> others = new TreeSet<>(ALL);
        others.remove(lost);
        pacemakers.awaitOnline(others);
        final String fenced = pacemakers.run(others.iterator().next(), "stonith_admin", "--history", "node" + lost);
        assertTrue(fenced.contains("reboot of node" + lost), fenced);
        pacemakers.kill(lost);
        return resourceNode(pacemakers);
    }
}
