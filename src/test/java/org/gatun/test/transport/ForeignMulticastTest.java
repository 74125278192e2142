package org.gatun.test.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Engines with {@code transport: udp} receive multicasts from addresses that are not in their nodelist. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ForeignMulticastTest {
    private static final ClusterSettings SETTINGS = ClusterSettings.DEFAULT
            .withTransport(ClusterTransport.UDP_MULTICAST_IPV4)
            .withTokenMs(3000);
    private static final List<Integer> BOTH = List.of(1, 2);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void shouldKeepRingWhileForeignNodeJoinsAndLeaves() {
        try (Cluster cluster = Cluster.bridged(new EngineMix("GGC"), SETTINGS)) {
            final EngineUnderTest foreign = cluster.engine(3);
            foreign.editConfiguration(text -> withoutNodes(text, "[12]").replace("nodeid: 3", "nodeid: 2"));
            for (final int id : BOTH) {
                cluster.engine(id).editConfiguration(text -> withoutNodes(text, "3"));
                cluster.engine(id).start();
            }
            final String ring = cluster.awaitRing(BOTH, Cluster.FORMATION);

            foreign.start();
            for (final int id : BOTH) {
                awaitLine(cluster, id, "Dropping multicasts from 10.77.0.3 that claim to be from node 2");
            }
            final String why = cluster.engine(1)
                    .run(CheckoutPaths.gatun().toString(), "why")
                    .orThrow()
                    .output();
            assertTrue(why.contains("node1 received multicasts with the id of node 2 from an unlisted address"), why);
            foreign.stop();

            cluster.record(1, "after");
            assertEquals(ring, cluster.awaitRing(BOTH, TIMEOUT));
        }
    }

    /** The masquerading rules of libvirt and Docker have caught multicasts by accident. C corosync does not notice. */
    @Test
    void shouldKeepRingWhenSourceNatBegins() {
        try (Cluster cluster = Cluster.bridged(new EngineMix("GC"), SETTINGS).start()) {
            final String ring = cluster.awaitRing(BOTH, TIMEOUT);

            cluster.engine(2)
                    .host()
                    .run(
                            "nft",
                            "add table ip gatun; "
                                    + "add chain ip gatun out { type filter hook postrouting priority 0; }; "
                                    + "add rule ip gatun out ip daddr 239.255.77.1 ip saddr set 10.77.0.99")
                    .orThrow();
            cluster.record(2, "after");

            awaitLine(cluster, 1, "Accepting multicasts from 10.77.0.99 that claim to be from node 2");
            cluster.record(1, "after");
            assertEquals(ring, cluster.awaitRing(BOTH, TIMEOUT));
        }
    }

    private static String withoutNodes(final String configuration, final String idPattern) {
        return configuration.replaceAll("(?s) *node \\{\\s*nodeid: " + idPattern + "\n.*?}\n", "");
    }

    private static void awaitLine(final Cluster cluster, final int nodeId, final String text) {
        Await.until(
                "node " + nodeId + " logs: " + text,
                TIMEOUT,
                () -> cluster.engine(nodeId).log().stream().anyMatch(line -> line.contains(text))
                        ? Optional.empty()
                        : Optional.of("not logged"),
                cluster::diagnosis);
    }
}
