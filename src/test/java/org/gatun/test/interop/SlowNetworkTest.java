package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests backpressure from a network that is slower than the engines. As in a container, the engines lack the privilege
 * to enlarge their socket buffers.
 */
@Tag("interop")
@Tag("busy")
class SlowNetworkTest {
    private static final String TX_DROPPED = "stats.engine.tx_dropped";
    private static final String RETRANSMITS = "stats.srp.mcast_retx";
    private static final String LINK = "stats.knet.node2.link0.";
    private static final int BURST_BYTES = 1000;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GGG", "CGG");
    }

    @ParameterizedTest
    @MethodSource("mixes")
    void shouldBackOffInsteadOfLosingTokenWhenSocketBufferIsFull(final EngineMix mix) {
        final ClusterSettings settings = ClusterSettings.QUICK
                .withTransport(ClusterTransport.KNET_IPV4)
                .with(List.of("knet_mtu: 1500"))
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
        try (Cluster cluster = Cluster.bridged(mix, settings)) {
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.host()
                        .run(
                                "tc", "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", "100mbit", "burst", "16kb",
                                "latency", "5s")
                        .orThrow();
                if (mix.letters().charAt(engine.nodeId() - 1) == 'G') {
                    engine.setWrapper("setpriv", "--bounding-set", "-net_admin");
                }
            }
            cluster.start();
            try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "slow").join(mix.nodeIds())) {
                final OrderingWorkload load = new OrderingWorkload(100, 60, 4);
                // Covers a lone sender, for which the token stays on one node.
                group.send(List.of(mix.size()), 1, load.kinds());
                group.awaitSent(List.of(mix.size()), 1);
                assertEquals(0, new CorosyncTools(cluster.engine(mix.size())).counter(RETRANSMITS), cluster::diagnosis);
                group.mark("load");
                group.send(mix.nodeIds(), 2, load.kinds());
                group.awaitSent(mix.nodeIds(), 1);
                group.awaitSent(List.of(mix.size()), 2);
                group.mark("done");
                group.assertSameSection("load", mix.nodeIds());
                assertEquals(List.of(), group.changes(1, "load"), cluster::diagnosis);
                assertTrue(group.end(1, "load").contains(" n=" + load.count() * mix.size() + " "));
                assertEquals(0, new CorosyncTools(cluster.engine(2)).counter(TX_DROPPED), cluster::diagnosis);
            }
        }
    }

    /**
     * A traffic shaper always drops packets larger than its burst size, and reports the same error as for a full queue.
     */
    @Test
    void shouldNotRetryForeverWhenShaperDropsPackets() {
        try (Cluster cluster =
                Cluster.bridged(new EngineMix("GG"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4))) {
            final EngineUnderTest engine = cluster.engine(1);
            shape(engine, BURST_BYTES);
            cluster.start();
            final CorosyncTools tools = new CorosyncTools(engine);
            await(cluster, "mtu", mtu -> mtu > BURST_BYTES - 100 && mtu < BURST_BYTES);

            shape(engine, 1);
            await(cluster, "connected", connected -> connected == 0);
            final long before = tools.counter(LINK + "tx_ping_retries");
            LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
            final long pings = tools.counter(LINK + "tx_ping_retries") - before;
            assertTrue(pings > 0 && pings < 100, () -> "pings in two seconds: " + pings);
        }
    }

    /** Some kernels corrupt datagrams sent with UDP segmentation offload. Here the hosts drop such sends entirely. */
    @ParameterizedTest
    @EnumSource(names = {"KNET_IPV4", "UDPU_IPV4"})
    void shouldRetransmitWhenSegmentedSendsAreDropped(final ClusterTransport transport) {
        final EngineMix mix = new EngineMix("GGG");
        try (Cluster cluster = Cluster.bridged(mix, ClusterSettings.QUICK.withTransport(transport))) {
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.host().run("nft", "add table inet gatun").orThrow();
                engine.host()
                        .run("nft", "add chain inet gatun in { type filter hook prerouting priority -300; }")
                        .orThrow();
                engine.host()
                        .run("nft", "add rule inet gatun in meta l4proto udp meta length > 1500 drop")
                        .orThrow();
            }
            cluster.start();
            try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "spoilt").join(mix.nodeIds())) {
                group.mark("load");
                final OrderingWorkload load = new OrderingWorkload(2000, 200, 4);
                group.send(mix.nodeIds(), 1, load.kinds());
                group.awaitSent(mix.nodeIds(), 1);
                group.mark("done");
                group.assertSameSection("load", mix.nodeIds());
                assertTrue(group.end(1, "load").contains(" n=" + load.count() * mix.size() + " "));
                assertEquals(List.of(), group.changes(1, "load"), cluster::diagnosis);
                assertTrue(
                        new CorosyncTools(cluster.engine(1)).counter(RETRANSMITS) > 0, "no retransmission took place");
            }
        }
    }

    private static void await(final Cluster cluster, final String statistic, final LongPredicate wanted) {
        Await.until(
                statistic,
                () -> {
                    final long now = new CorosyncTools(cluster.engine(1)).counter(LINK + statistic);
                    return wanted.test(now) ? Optional.empty() : Optional.of(statistic + " is " + now);
                },
                cluster::diagnosis);
    }

    private static void shape(final EngineUnderTest engine, final int burst) {
        engine.host()
                .run(
                        "tc",
                        "qdisc",
                        "replace",
                        "dev",
                        "eth0",
                        "root",
                        "tbf",
                        "rate",
                        "100mbit",
                        "burst",
                        Integer.toString(burst),
                        "limit",
                        "1mb")
                .orThrow();
    }
}
