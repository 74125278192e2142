package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.HostThread;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that ClusterLabs' {@code ha_cluster_exporter} exports the same with either engine and either set of tools. */
@Tag("full")
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HaClusterExporterTest {

    @ParameterizedTest
    @EnumSource(names = {"KNET_TWO_LINKS", "UDPU_IPV4"})
    void shouldExportTheSameMetrics(final ClusterTransport transport) {
        TestPrerequisite.require(TestPrerequisite.HA_CLUSTER_EXPORTER);
        final List<String> c = metrics("CCC", transport);
        assertTrue(c.getFirst().contains("ha_cluster_corosync_quorate 1"), c::toString);
        assertTrue(c.getFirst().contains("ha_cluster_scrape_success{collector=\"corosync\"} 1"), c::toString);
        assertTrue(c.getLast().contains("ha_cluster_corosync_quorate 0"), c::toString);
        assertEquals(c, metrics("GGG", transport));
    }

    /** Returns the metrics of node 1 in a full ring, and after the other nodes have been killed. */
    private static List<String> metrics(final String mix, final ClusterTransport transport) {
        final List<String> metrics = new ArrayList<>();
        try (Cluster cluster =
                new Cluster(new EngineMix(mix), ClusterSettings.DEFAULT.withTransport(transport), 86).start()) {
            metrics.add(scrapeWithBothTools(cluster.engine(1)));
            cluster.engine(2).kill();
            cluster.engine(3).kill();
            cluster.awaitRing(List.of(1));
            metrics.add(scrapeWithBothTools(cluster.engine(1)));
        }
        return metrics;
    }

    private static String scrapeWithBothTools(final EngineUnderTest engine) {
        final String metrics = scrape(engine, "/usr/sbin/corosync-", 9664);
        assertEquals(metrics, scrape(engine, ToolRunner.prefix(ToolRunner.Kind.GATUN), 9665), engine::toString);
        return metrics;
    }

    /** Returns the corosync metrics, without the ring's sequence number. */
    private static String scrape(final EngineUnderTest engine, final String tools, final int port) {
        final List<String> command = List.of(
                "ha_cluster_exporter",
                "--web.listen-address=127.0.0.1:" + port,
                "--corosync-cfgtoolpath-path=" + tools + "cfgtool",
                "--corosync-quorumtool-path=" + tools + "quorumtool",
                "--crm-mon-path=/nonexistent");
        try (ToolRunner.ToolProcess exporter = new ToolRunner.ToolProcess(engine, command);
                HostThread client = new HostThread(engine.host())) {
            exporter.awaitMatch(".*TLS is disabled.*");
            return client.call(() -> MetricsServerFixture.read("http://127.0.0.1:" + port + "/metrics"))
                    .lines()
                    .filter(line -> line.matches("ha_cluster_(corosync_|scrape_success.*corosync).*"))
                    .map(line -> line.replaceFirst("(ring_id=\"\\w+\\.)\\w+", "$1N"))
                    .collect(Collectors.joining("\n"));
        }
    }
}
