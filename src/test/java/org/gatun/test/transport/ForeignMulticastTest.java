package org.gatun.test.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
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

    @Test
    void shouldKeepRingWhileForeignNodeJoinsAndLeaves() {
        try (Cluster cluster = Cluster.bridged(new EngineMix("GGC"), SETTINGS)) {
            final EngineUnderTest foreign = cluster.engine(3);
            foreign.editConfiguration(text -> withoutNodes(text, "[12]").replace("nodeid: 3", "nodeid: 2"));
            for (final int id : BOTH) {
                cluster.engine(id).editConfiguration(text -> withoutNodes(text, "3"));
                cluster.engine(id).start();
            }
            final String ring = cluster.awaitRing(BOTH);

            foreign.start();
            for (final int id : BOTH) {
                cluster.awaitLog(cluster.engine(id), "Dropping multicasts from 10.77.0.3 that claim to be from node 2");
            }
            final String why = cluster.engine(1)
                    .run(CheckoutPaths.gatun().toString(), "why")
                    .orThrow()
                    .output();
            assertTrue(why.contains("node1 received multicasts with the id of node 2 from an unlisted address"), why);
            foreign.stop();

            cluster.record(1, "after");
            assertEquals(ring, cluster.awaitRing(BOTH));
        }
    }

    /** The masquerading rules of libvirt and Docker have caught multicasts by accident. C corosync does not notice. */
    @Test
    void shouldKeepRingWhenSourceNatBegins() {
        try (Cluster cluster = Cluster.bridged(new EngineMix("GC"), SETTINGS).start()) {
            final String ring = cluster.awaitRing(BOTH);

            cluster.engine(2)
                    .host()
                    .run(
                            "nft",
                            "add table ip gatun; "
                                    + "add chain ip gatun out { type filter hook postrouting priority 0; }; "
                                    + "add rule ip gatun out ip daddr 239.255.77.1 ip saddr set 10.77.0.99")
                    .orThrow();
            cluster.record(2, "after");

            cluster.awaitLog(cluster.engine(1), "Accepting multicasts from 10.77.0.99 that claim to be from node 2");
            cluster.record(1, "after");
            assertEquals(ring, cluster.awaitRing(BOTH));
        }
    }

    private static String withoutNodes(final String configuration, final String idPattern) {
        return configuration.replaceAll("(?s) *node \\{\\s*nodeid: " + idPattern + "\n.*?}\n", "");
    }
}
