package org.gatun.test.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import java.time.Duration;
import java.util.List;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.Host;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the network interface of node 2 under a running engine. */
@Tag("interop")
class InterfaceChangeTest {
    private static final List<Integer> NODES = List.of(1, 2);
    private static final int INDEX = 77;

    @ParameterizedTest
    @CsvSource({"KNET_IPV6, GG", "UDP_MULTICAST_IPV4, GG"})
    void shouldKeepTheRingWhenTheInterfaceIsRecreated(final ClusterTransport transport, final String mix) {
        // The timeouts are so long that only the interface check can restore the traffic.
        try (Cluster cluster = create(transport, mix, 60_000).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "interface").join(NODES)) {
            final String ring = cluster.awaitRing(NODES);
            final Host host = cluster.engine(2).host();
            // The second time, only the lost group membership shows that the interface is a new one.
            for (int round = 1; round <= 2; round++) {
                cluster.engine(2).pause();
                cluster.bridge().recreateInterface(host, INDEX);
                addLinkLocalAddress(host, "eth0");
                cluster.engine(2).resume();
                assertTrafficReturns(group, round);
            }
            assertEquals(ring, cluster.awaitRing(NODES));
        }
    }

    /** The kernel lists such an address under its label instead of the interface's name. */
    @Test
    void shouldJoinAndRejoinWithALabelledAddress() {
        try (Cluster cluster = create(ClusterTransport.UDP_MULTICAST_IPV4, "GG", 60_000)) {
            final Host host = cluster.engine(2).host();
            labelAddress(host);
            cluster.start().awaitRing(NODES);
            try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "label").join(NODES)) {
                cluster.engine(2).pause();
                cluster.bridge().recreateInterface(host, INDEX);
                labelAddress(host);
                cluster.engine(2).resume();
                assertTrafficReturns(group, 1);
            }
        }
    }

    /** Asserts that messages flow again well before the token timeout of a minute. */
    private static void assertTrafficReturns(final CpgRecorderGroup group, final int round) {
        group.send(NODES, round, "3:1:100");
        group.awaitSent(NODES, round, Duration.ofSeconds(20));
        assertTimeout(Duration.ofSeconds(30), () -> group.mark("round" + round));
    }

    private static void labelAddress(final Host host) {
        host.run("ip", "-4", "address", "flush", "dev", "eth0").orThrow();
        host.run("ip", "address", "add", host.ipv4() + "/24", "dev", "eth0", "label", "eth0ha")
                .orThrow();
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "KNET_IPV6, GL",
        "UDPU_IPV6, GG",
        "UDP_MULTICAST_IPV6, GG",
        "UDPU_IPV4, GG",
        "UDP_MULTICAST_IPV4, GG",
        "UDP_BROADCAST, GG"
    })
    void shouldRejoinAfterLongOutages(final ClusterTransport transport, final String mix) {
        try (Cluster cluster = create(transport, mix, 1000).start()) {
            final Host host = cluster.engine(2).host();
            host.setInterfaceUp(false);
            cluster.awaitRing(List.of(2));
            cluster.bridge().recreateInterface(host, INDEX);
            // Duplicate address detection keeps this address tentative for a second or more.
            host.run("ip", "address", "add", linkLocalAddress(host), "dev", "eth0")
                    .orThrow();
            cluster.awaitRing(NODES);

            host.setInterfaceUp(false);
            cluster.awaitRing(List.of(2));
            host.run("ip", "link", "set", "eth0", "name", "renamed").orThrow();
            host.run("ip", "link", "set", "renamed", "up").orThrow();
            addLinkLocalAddress(host, "renamed");
            cluster.awaitRing(NODES);

            // An engine with libknet sends no exit notice.
            if (!mix.contains("L")) {
                cluster.engine(2).kill();
                Await.untilTrue(
                        "the exit notice over the new interface",
                        () -> cluster.engine(1).logged("member-exited") > 0,
                        cluster::diagnosis);
            }
        }
    }

    /** With IPv6, the ring uses link-local addresses that an earlier, unconnected interface has too. */
    private static Cluster create(final ClusterTransport transport, final String mix, final int tokenMs) {
        final Cluster cluster = Cluster.bridged(
                new EngineMix(mix),
                ClusterSettings.QUICK
                        .withTransport(transport)
                        .withTokenMs(tokenMs)
                        .with(List.of("downcheck: 100", "hold: 100")));
        for (final EngineUnderTest engine : cluster.engines()) {
            final Host host = engine.host();
            addLinkLocalAddress(host, "lo");
            addLinkLocalAddress(host, "eth0");
            engine.editConfiguration(text -> text.replaceAll("fd77::(\\w+)", "fe80::77:$1%eth0"));
        }
        return cluster;
    }

    private static void addLinkLocalAddress(final Host host, final String device) {
        host.run("ip", "address", "add", linkLocalAddress(host), "dev", device, "nodad")
                .orThrow();
    }

    private static String linkLocalAddress(final Host host) {
        return "fe80::77:" + host.index() + "/64";
    }
}
