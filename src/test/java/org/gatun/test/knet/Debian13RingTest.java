package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests mixed rings with corosync 3.1.9 and libknet 1.31, and with their client libraries and tools. */
@Tag("full")
@Tag("busy")
class Debian13RingTest {
    private static final ClusterSettings ENCRYPTED = ClusterSettings.DEFAULT
            .withTransport(ClusterTransport.KNET_TWO_LINKS)
            .with(ClusterSettings.crypto("nss", "aes256", "sha256"));

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"CGL, KNET_TWO_LINKS", "GCC, KNET_TWO_LINKS", "CGG, UDPU_IPV4", "GCG, UDP_MULTICAST_IPV4"})
    void shouldDeliverInOneOrderAfterEitherEngineCrashes(final EngineMix mix, final ClusterTransport transport) {
        final ClusterSettings settings =
                transport == ENCRYPTED.transport() ? ENCRYPTED : ClusterSettings.DEFAULT.withTransport(transport);
        try (Cluster cluster = new Cluster(mix, settings, 13).onDebian13().start()) {
            final List<String> log =
                    cluster.engine(mix.letters().indexOf('C') + 1).log();
            assertTrue(log.stream().anyMatch(line -> line.contains("Engine 3.1.9 starting up")), log::toString);
            for (final int node : List.of(1, 2)) {
                cluster.engine(node).kill();
                cluster.awaitRing(List.of(3 - node, 3));
                cluster.engine(node).start();
                cluster.awaitRing(mix.nodeIds());
            }
            DeliveryAssertions.assertAllDelivered(cluster);
        }
    }

    @Test
    void shouldKeepTheRingThroughKeyChangeAndFailedReload() {
        try (Cluster cluster = new Cluster(new EngineMix("CGC"), ENCRYPTED.withTokenMs(5000), 13)
                .onDebian13()
                .start()) {
            final String ring = cluster.awaitRing(cluster.mix().nodeIds());
            cluster.engines().forEach(engine -> engine.editConfiguration(text -> text.replace("k3y-", "n3w-")));
            cluster.engine(2).run("corosync-cfgtool", "-R").orThrow();
            DeliveryAssertions.assertAllDelivered(cluster);
            KnetReloadTest.assertReportsReloadError(cluster.engine(2), "corosync-cfgtool");
            assertEquals(ring, cluster.awaitRing(cluster.mix().nodeIds()));
        }
    }
}
