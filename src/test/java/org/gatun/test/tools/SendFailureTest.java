package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a host whose kernel refuses its packets reports that, in its log and in {@code gatun status}. */
@Tag("full")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SendFailureTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        KNET_IPV4          | tc qdisc add dev eth0 root pfifo limit 0 | transmit queue
        KNET_TWO_LINKS     | ip -6 route flush dev eth0               | routes
        UDPU_IPV4          | tc qdisc add dev eth0 root pfifo limit 0 | transmit queue
        UDP_MULTICAST_IPV4 | tc qdisc add dev eth0 root pfifo limit 0 | transmit queue
        KNET_IPV6          | nft 'add table inet t; add chain inet t o { type filter hook output priority 0; policy drop; }' | firewall
        UDPU_IPV4          | ip route flush dev eth0                  | routes
        """)
    void shouldNameTheCause(final ClusterTransport transport, final String fault, final String cause) {
        TestPrerequisite.require(TestPrerequisite.NFTABLES);
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK.withTransport(transport), 87)) {
            final EngineUnderTest engine = cluster.start().engine(2);
            engine.run("sh", "-c", fault).orThrow();
            Await.until(
                    "the cause in the status",
                    () -> Optional.of(engine.run(CheckoutPaths.gatun().toString(), "status")
                                    .output())
                            .filter(text -> !text.matches("(?s).*this host cannot send to [^\n]*" + cause + ".*")),
                    cluster::diagnosis);
            assertTrue(engine.logged("cannot-send") > 0, cluster::diagnosis);
            assertEquals(0, cluster.engine(1).logged("cannot-send"), cluster::diagnosis);
        }
    }
}
