package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.LinkFaults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests rings with one IPv4 and one IPv6 link. Messages must be delivered in order despite any fault on one link. */
@Tag("interop")
@Tag("busy")
class KnetLinksTest {
    private static final ClusterSettings PLAINTEXT =
            ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS);
    private static final ClusterSettings SETTINGS = PLAINTEXT.with(ClusterSettings.crypto("nss", "aes256", "sha256"));
    /** Settings with which libknet detects a dead link long before the token times out. */
    private static final ClusterSettings LONG_TOKEN_TIMEOUT = SETTINGS.withTokenMs(6000)
            .with(Stream.of(0, 1)
                    .map(link -> "interface {\n        linknumber: " + link
                            + "\n        knet_ping_interval: 200\n        knet_ping_timeout: 400\n    }")
                    .toList());

    private static final String LOAD = "150:1:1400 3:1:100000";
    private static final int LOAD_COUNT = 153;
    private static final String LONG_LOAD = "20000:1:1400 200:1401:65536";
    private static final int LONG_LOAD_COUNT = 20_200;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CLG");
    }

    static Stream<Arguments> mixesAndModes() {
        return mixes().flatMap(mix -> Stream.of("passive", mix.letters().startsWith("G") ? "active" : "rr")
                .map(mode -> Arguments.of(mix, mode)));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("mixesAndModes")
    void shouldKeepOrderWhenLinksFailAndRecover(final EngineMix mix, final String mode) {
        try (Cluster cluster = new Cluster(mix, SETTINGS.with(List.of("link_mode: " + mode)), 4).start()) {
            awaitLinks(cluster, "33");
            assertDeliversWith(cluster, "clean", faults -> LinkFaults.NONE);
            assertDeliversWith(
                    cluster, "loss", faults -> faults.withOnly(LinkFaults.IPV6).withLoss(0.1));
            cluster.network().heal();
            cluster.network()
                    .setFaults(faults -> faults.withOnly(LinkFaults.IPV4).withCut(true));
            awaitLinks(cluster, "13");
            cluster.engines()
                    .forEach(engine -> assertTrue(
                            engine.log().stream()
                                    .anyMatch(line -> line.matches(".*\\[KNET  \\] link: host: \\d link: 0 is down")),
                            () -> engine + "\n" + engine.lastLogLines(20)));
            assertDeliversWith(cluster, "cut", faults -> faults);
            cluster.network().heal();
            awaitLinks(cluster, "33");
            cluster.awaitRing(mix.nodeIds());
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldFormAgainWhenBothLinksWereCut(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 5).start()) {
            cluster.network().partition(List.of(List.of(1, 2), List.of(3)));
            cluster.awaitRing(List.of(1, 2));
            cluster.network().heal();
            cluster.awaitRing(mix.nodeIds());
            assertDeliversWith(cluster, "healed", faults -> faults);
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void shouldLeaveALossyLinkAndReportIt() {
        try (Cluster cluster = new Cluster(new EngineMix("GGC"), PLAINTEXT.withTokenMs(3000), 10).start()) {
            awaitLinks(cluster, "33");
            cluster.network()
                    .setFaults(1, 2, faults -> faults.withOnly(LinkFaults.IPV4).withLoss(0.3));
            assertDeliversWith(cluster, "lossy", faults -> faults);
            final String finding = "(?s).*Link 0 to node 2 is degraded: \\d+ of \\d+ pings unanswered "
                    + "\\(\\d+ lost outbound, 0 inbound\\).*Sending on link 1.*";
            final EngineUnderTest engine = cluster.engine(1);
            Await.until(
                    "gatun why names the link",
                    () -> Optional.of(engine.run(CheckoutPaths.gatun().toString(), "why")
                                    .output())
                            .filter(text -> !text.matches(finding)),
                    cluster::diagnosis);
            // The log has only the first measurement, and losses before its first reply have no direction.
            final String logged =
                    finding + "|.*Link 0 to node 2 is degraded: .*\\(direction unknown\\).*Sending on link 1";
            assertTrue(engine.log().stream().anyMatch(line -> line.matches(logged)), () -> engine.lastLogLines(20));
        }
    }

    /** Packets sent right after a cut use the dead link until libknet detects the failure. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    @Tag("full")
    void shouldLoseNothingWhenLinksFlapUnderLoad(final EngineMix mix) {
        final List<Integer> nodes = mix.nodeIds();
        final int flaps = 4;
        try (Cluster cluster = new Cluster(mix, LONG_TOKEN_TIMEOUT, 7).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "flaps").join(nodes)) {
            awaitLinks(cluster, "33");
            group.mark("load");
            for (int flap = 0; flap < flaps; flap++) {
                final boolean first = flap % 2 == 0;
                group.send(nodes, flap, LOAD);
                cluster.network()
                        .setFaults(faults -> faults.withOnly(first ? LinkFaults.IPV4 : LinkFaults.IPV6)
                                .withCut(true));
                group.send(nodes, flaps + flap, LOAD);
                awaitLinks(cluster, first ? "13" : "31");
                cluster.network().heal();
                group.send(nodes, 2 * flaps + flap, LOAD);
                awaitLinks(cluster, "33");
            }
            group.awaitSent(nodes, 3 * flaps);
            group.mark("done");
            group.assertSameSection("load", nodes);
            assertTrue(
                    group.end(1, "load").contains(" n=" + 3 * flaps * LOAD_COUNT * nodes.size() + " "),
                    () -> group.end(1, "load"));
            assertEquals(List.of(), group.changes(1, "load"));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    @Tag("full")
    void shouldLoseNothingWithinAConfigurationWhenBothLinksAreCutUnderLoad(final EngineMix mix) {
        final List<Integer> together = List.of(1, 2);
        try (Cluster cluster = new Cluster(mix, SETTINGS, 8).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "parted").join(mix.nodeIds())) {
            group.mark("load");
            group.watch(1, LONG_LOAD_COUNT / 4);
            group.send(mix.nodeIds(), 5, LONG_LOAD);
            group.awaitDelivered(1, "load", LONG_LOAD_COUNT / 4);
            cluster.network().partition(List.of(together, List.of(3)));
            cluster.awaitRing(together);
            cluster.awaitRing(List.of(3));
            cluster.network().heal();
            cluster.awaitRing(mix.nodeIds());
            group.awaitMembers(mix.nodeIds());
            group.awaitSent(mix.nodeIds(), 1);
            group.mark("healed");
            group.send(mix.nodeIds(), 6, LOAD);
            group.awaitSent(mix.nodeIds(), 2);
            group.mark("done");
            group.assertSameSection("load", together);
            together.forEach(id -> assertDelivered(group.end(1, "load"), id, LONG_LOAD_COUNT));
            assertDelivered(group.end(3, "load"), 3, LONG_LOAD_COUNT);
            group.assertSameSection("healed", mix.nodeIds());
            mix.nodeIds().forEach(id -> assertDelivered(group.end(1, "healed"), id, LOAD_COUNT));
        }
    }

    /** Asserts that a section has no corrupt message and exactly {@code count} messages from the sender. */
    private static void assertDelivered(final String end, final int sender, final int count) {
        assertTrue(
                end.matches(".* bad=0 from=(.*,)?" + sender + ":" + count + "(,.*)?"),
                () -> "sender " + sender + ": " + end);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldDiscoverPathMtu(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, PLAINTEXT, 6)) {
            cluster.network()
                    .setFaults(faults -> faults.withOnly(LinkFaults.IPV4).withMtuBlackHole(1300));
            cluster.start();
            assertDeliversWith(cluster, "small", faults -> faults);
            for (final EngineUnderTest engine : cluster.engines()) {
                Await.until(
                        engine + " has found the MTU",
                        () -> {
                            final String status =
                                    engine.run("corosync-cfgtool", "-n").output();
                            return status.contains("mtu: 1246") && status.contains("mtu: 1426")
                                    ? Optional.empty()
                                    : Optional.of(status);
                        },
                        cluster::diagnosis);
            }
        }
    }

    /**
     * With encryption, libknet waits minutes for oversized probes and sends small packets meanwhile. During that time
     * it also does not start using a link that comes up, so the ring is formed first.
     */
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldDeliverEncryptedMessagesWhenOnePathHasSmallMtu(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 9)) {
            final UnaryOperator<LinkFaults> cut =
                    faults -> faults.withOnly(LinkFaults.IPV4).withCut(true);
            cluster.network().setFaults(1, 3, cut);
            cluster.network().setFaults(3, 1, cut);
            cluster.start();
            final UnaryOperator<LinkFaults> narrow =
                    faults -> faults.withCut(false).withMtuBlackHole(1000);
            cluster.network().setFaults(1, 3, narrow);
            cluster.network().setFaults(3, 1, narrow);
            awaitLinks(cluster, "33");
            assertDeliversWith(cluster, "both", faults -> faults);
            cluster.network()
                    .setFaults(2, 3, faults -> faults.withOnly(LinkFaults.IPV6).withCut(true));
            assertDeliversWith(cluster, "crossed", faults -> faults);
        }
    }

    /**
     * Sends from all nodes under the given faults. Asserts that all nodes deliver every message in the same order and
     * that the membership does not change.
     */
    private static void assertDeliversWith(
            final Cluster cluster, final String name, final UnaryOperator<LinkFaults> faults) {
        final List<Integer> nodes = cluster.mix().nodeIds();
        try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, name).join(nodes)) {
            cluster.network().setFaults(faults);
            group.mark("load");
            group.send(nodes, 5, LOAD);
            group.awaitSent(nodes, 1);
            group.mark("done");
            group.assertSameSection("load", nodes);
            assertTrue(
                    group.end(1, "load").contains(" n=" + LOAD_COUNT * nodes.size() + " "),
                    () -> name + ": " + group.end(1, "load"));
            assertEquals(List.of(), group.changes(1, "load"));
        }
    }

    /**
     * Waits until every node's links to all peers have the given states, one digit per link: 3 for connected, 1 for
     * disconnected.
     */
    private static void awaitLinks(final Cluster cluster, final String states) {
        for (final EngineUnderTest engine : cluster.engines()) {
            Await.until(
                    engine + " has its links in the states " + states,
                    () -> {
                        final String text =
                                engine.run("corosync-cfgtool", "-s", "-b").output();
                        for (int link = 0; link < states.length(); link++) {
                            final String expected = states.substring(link, link + 1)
                                    .repeat(cluster.mix().size());
                            final StringBuilder status = new StringBuilder(expected);
                            status.setCharAt(engine.nodeId() - 1, 'n');
                            if (!text.matches("(?s).*LINK ID " + link + " udp\\s+addr\\s+= \\S+\\s+status\\s+= "
                                    + status + "\\s.*")) {
                                return Optional.of(text);
                            }
                        }
                        return Optional.empty();
                    },
                    cluster::diagnosis);
        }
    }
}
