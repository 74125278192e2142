package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a ring forms over every transport and address family with production timeouts, and that the C tools
 * report the same state on every node.
 */
@Tag("interop")
class FormationTest {
    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CGG");
    }

    static Stream<Arguments> mixesAndTransports() {
        return mixes().flatMap(
                        mix -> Arrays.stream(ClusterTransport.values()).map(transport -> Arguments.of(mix, transport)));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0} {1}", allowZeroInvocations = true)
    @MethodSource("mixesAndTransports")
    void shouldFormOneRingAndShowItWithEveryToolWhenNodesStartTogether(
            final EngineMix mix, final ClusterTransport transport) {
        assertFormsOneRing(mix, ClusterSettings.DEFAULT.withTransport(transport));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("mixes")
    void shouldFormOneRingAndShowItWithEveryToolWhenTwoLinksAreEncrypted(final EngineMix mix) {
        assertFormsOneRing(
                mix,
                ClusterSettings.DEFAULT
                        .withTransport(ClusterTransport.KNET_TWO_LINKS)
                        .with(ClusterSettings.crypto("openssl", "aes256", "sha256")));
    }

    private static void assertFormsOneRing(final EngineMix mix, final ClusterSettings settings) {
        try (Cluster cluster = new Cluster(mix, settings, 1).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "formation").join(mix.nodeIds())) {
            group.mark("load");
            group.send(mix.nodeIds(), 3, "100:1:1400 3:1:100000");
            group.awaitSent(mix.nodeIds(), 1);
            group.mark("done");
            group.assertSameSection("load", mix.nodeIds());
            assertToolsAgree(cluster);
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("mixes")
    void shouldFormOneRingWhenNodesStartOneAfterAnother(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 2)) {
            // The node with the lowest id starts last and takes over as representative.
            final List<Integer> started = new ArrayList<>();
            for (final int id : mix.nodeIds().reversed()) {
                cluster.engine(id).start();
                started.add(id);
                cluster.awaitRing(started);
            }
            assertToolsAgree(cluster);
        }
    }

    private static void assertToolsAgree(final Cluster cluster) {
        final CorosyncTools first = new CorosyncTools(cluster.engine(1));
        final String groups = first.groups();
        final String quorum = first.quorum();
        final String nodeList = first.configuration();
        final String members = first.members();
        for (final EngineUnderTest engine : cluster.engines()) {
            final CorosyncTools tools = new CorosyncTools(engine);
            assertEquals(quorum, tools.quorum(), () -> "corosync-quorumtool -s of " + engine);
            assertEquals(groups, tools.groups(), () -> "corosync-cpgtool of " + engine);
            assertEquals(nodeList, tools.configuration(), () -> "corosync-cmapctl nodelist and totem of " + engine);
            assertEquals(members, tools.members(), () -> "corosync-cmapctl runtime.members of " + engine);
            assertEquals(cluster.mix().nodeIds(), tools.connectedNodes(), () -> "corosync-cfgtool -s of " + engine);
            assertTrue(
                    tools.reachableNodes()
                            .equals(cluster.mix().nodeIds().stream()
                                    .filter(id -> id != engine.nodeId())
                                    .toList()),
                    () -> "corosync-cfgtool -n of " + engine + ": " + tools.reachableNodes());
        }
    }
}
