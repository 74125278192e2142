package org.gatun.engine.transport.knet;

import static org.gatun.engine.transport.knet.KnetCluster.LOST;
import static org.gatun.engine.transport.knet.KnetCluster.MS;
import static org.gatun.engine.transport.knet.KnetCluster.hostOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.transport.LinkReport;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Link choice and black hole detection in virtual time, as node 1 sees them. */
class LinkQualityTest {
    private static final long DELAY_NS = 100_000;
    /** The least retransmission timeout. A probe counts as lost only after it, because short pings may overtake it. */
    private static final int TIMEOUT_MS = 50;
    /** The ten lost probes that prove a black hole, each with the largest jitter. */
    private static final int TEN_TIMEOUTS_MS = (int) Math.ceil(10 * (TIMEOUT_MS + 2.0 * DELAY_NS / MS) * 1.25);
    /** Heartbeat timeouts that are too long for a lossy link to go down or become overdue. */
    private static final String SLOW = "knet_ping_interval: 1000\nknet_ping_timeout: 60000\n";

    private static final String TWO_LINKS = links(SLOW);

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private Predicate<Datagram> drops = datagram -> false;
    private ToLongFunction<Datagram> queueingNs = datagram -> 0;
    private boolean peerEchoes;
    private KnetCluster<Node> cluster;
    private Node one;
    private Node two;
    private long extraPings;

    private final class Node extends KnetCluster.Host {
        int frames;

        Node(final int id, final int count, final String totem) {
            super(cluster, id, 8972);
            start(new KnetProtocol(
                    KnetNode.settings(directory, id, count, 5405, totem), SessionSettings.DEFAULT, network.ports(id)));
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long now) {
            frames++;
        }
    }

    private static String links(final String heartbeat) {
        return "interface {\nlinknumber: 0\n" + heartbeat + "}\ninterface {\nlinknumber: 1\nmcastport: 5405\n"
                + heartbeat + "}";
    }

    private void start(final String totem) {
        start(2, totem);
    }

    private void start(final int count, final String totem) {
        cluster = new KnetCluster<>();
        cluster.transitNs = this::transitNs;
        for (int id = 1; id <= count; id++) {
            cluster.nodes.add(new Node(id, count, totem));
        }
        one = cluster.nodes.get(0);
        two = cluster.nodes.get(1);
        run(12_100);
        send(100);
    }

    /** Runs, and then tells each node the time, which applies to the hints that follow. */
    private void run(final long durationMs) {
        cluster.run(durationMs);
        cluster.nodes.forEach(node -> node.knet.doWork(cluster.nowNs()));
    }

    private long transitNs(final Datagram datagram) {
        final byte[] bytes = datagram.bytes();
        extraPings += isExtra(datagram) && KnetFrame.type(bytes) == KnetFrame.PING ? 1 : 0;
        if (peerEchoes && isExtra(datagram) && bytes[KnetFrame.TIMED] == KnetFrame.COUNTING_PONG) {
            bytes[KnetFrame.TIMED] = KnetFrame.QUALITY_PING;
        }
        return drops.test(datagram) ? LOST : DELAY_NS + queueingNs.applyAsLong(datagram);
    }

    private static boolean isExtra(final Datagram datagram) {
        final int type = KnetFrame.type(datagram.bytes());
        return (type == KnetFrame.PING || type == KnetFrame.PONG) && !KnetFrame.isHeartbeat(datagram.bytes());
    }

    private static boolean isOutbound(final Datagram datagram) {
        return KnetFrame.node(datagram.bytes()) == 1;
    }

    private boolean chance(final int percent) {
        return random.nextInt(100) < percent;
    }

    /** Runs with a hint from the ring every 10 ms. */
    private void runWithHints(final long durationMs) {
        for (long ms = 0; ms < durationMs; ms += 10) {
            one.knet.onLossSuspected();
            run(10);
        }
    }

    /** Multicasts from node 1 and returns the links that carried the message. */
    private List<Integer> send(final int length) {
        one.knet.multicast(MemorySegment.ofArray(new byte[length]), 0, length);
        one.knet.flush();
        final List<Integer> links =
                one.network.sent.stream().map(Datagram::link).distinct().toList();
        run(1);
        return links;
    }

    private long statistic(final int link, final String name) {
        return one.knet.knetLinks().statistic(new KnetLink(2, link), name);
    }

    @Test
    void shouldSendNoExtraPingsWithoutSuspicion() {
        start(TWO_LINKS);
        run(120_000);
        assertEquals(0, extraPings);
    }

    /** Runs with a retransmission by the given node every 100 ms. */
    private void runWithRetransmissions(final Node node, final long durationMs) {
        for (long ms = 0; ms < durationMs; ms += 100) {
            node.knet.onRetransmit();
            run(100);
        }
    }

    /** Any member that has a message may retransmit it, so the sender may never do that itself. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldLeaveALinkThatLosesOnlyLongPackets(final int retransmitter) {
        start(TWO_LINKS);
        drops = datagram -> datagram.link() == 0 && isOutbound(datagram) && datagram.bytes().length > 600 && chance(15);
        runWithRetransmissions(cluster.nodes.get(retransmitter - 1), 10_000);
        assertEquals(List.of(1), send(100));
        assertEquals(9000, statistic(0, "degraded_packet_bytes"), 16);
        assertEquals(0, statistic(0, "degraded_lost_inbound"));

        runWithHints(60_000);
        assertEquals(List.of(1), send(100), "short pings must not end the degradation");
        drops = datagram -> false;
        run(20_000);
        assertEquals(List.of(0), send(100));
    }

    /** The load is 8 Mbit/s. Each spare link is fast enough for the pings that rate it, so only its capacity can rule it out. */
    @ParameterizedTest
    @CsvSource({"5000, 0", "10000, 0", "100000, 1"})
    void shouldLeaveALossyLinkOnlyForOneThatCarriesTheLoad(final int spareKbits, final int link) {
        start(TWO_LINKS);
        final long[] idleAtNs = {0};
        queueingNs = datagram -> {
            if (datagram.link() == 0 || !isOutbound(datagram)) {
                return 0;
            }
            idleAtNs[0] = Math.max(idleAtNs[0], cluster.nowNs()) + 8 * MS * datagram.bytes().length / spareKbits;
            return idleAtNs[0] - cluster.nowNs();
        };
        for (int ms = 0; ms < 20_000; ms += 10) {
            if (ms == 1000) {
                drops = datagram ->
                        datagram.link() == 0 && isOutbound(datagram) && datagram.bytes().length > 600 && chance(15);
            }
            one.knet.onRetransmit();
            for (int frame = 0; frame < 10; frame++) {
                assertTrue(send(1000).getFirst() <= link, "ms=" + ms);
            }
        }
        assertEquals(1, statistic(0, "degraded"));
        assertEquals(List.of(link), send(1000));
    }

    @Test
    void shouldDegradeTheOnlyLinkIfItLosesLongPackets() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        drops = datagram -> isOutbound(datagram) && datagram.bytes().length > 600 && chance(15);
        runWithRetransmissions(one, 10_000);
        assertEquals(1, statistic(0, "degraded"));
        assertEquals(0, two.knet.knetLinks().statistic(new KnetLink(1, 0), "degraded"));
    }

    @Test
    void shouldNotDegradeASoundLinkOf512Kilobits() {
        start(TWO_LINKS);
        final AtomicLong idleNs = new AtomicLong();
        queueingNs = datagram -> {
            if (datagram.link() != 1 || !isOutbound(datagram) || !isExtra(datagram)) {
                return 0;
            }
            final long nowNs = cluster.nowNs();
            final long sendingNs = Math.min(1500, datagram.bytes().length) * 8 * MS / 512;
            return idleNs.updateAndGet(ns -> Math.max(ns, nowNs) + sendingNs) - nowNs;
        };
        runWithRetransmissions(one, 10_000);
        assertEquals(0, statistic(1, "degraded_count"));
    }

    @Test
    void shouldLimitTheCostOfRetransmissionsOnASoundLink() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        final AtomicInteger fullPings = new AtomicInteger();
        queueingNs = datagram -> {
            fullPings.addAndGet(isOutbound(datagram) && isExtra(datagram) && datagram.bytes().length > 600 ? 1 : 0);
            return 0;
        };
        runWithRetransmissions(one, 9900);
        assertEquals(5 * 8, fullPings.get());
    }

    @Test
    void shouldLimitTheCostOfSpuriousHints() {
        start(TWO_LINKS);
        runWithHints(3990);
        assertEquals(10 * 8 * 2, extraPings);
        assertEquals(List.of(0), send(100));
    }

    /** Link 1 answers no quality ping, so no measurement ends early, and each node also checks for black holes. */
    @ParameterizedTest
    @ValueSource(ints = {2, 5, 12})
    void shouldBoundThePacketRateWhateverTheClusterSize(final int count) {
        start(count, TWO_LINKS);
        drops = datagram -> datagram.link() == 1 && isExtra(datagram);
        final AtomicInteger sent = new AtomicInteger();
        queueingNs = datagram -> {
            sent.addAndGet(isOutbound(datagram) && datagram.link() == 0 ? 1 : 0);
            return 0;
        };
        for (int ms = 0; ms < 10_000; ms += 10) {
            cluster.nodes.forEach(node -> node.knet.onRetransmit());
            run(10);
        }
        // 200 for the measurements and 40 for the checks. Path MTU discovery adds a few.
        final int heartbeats = 2 * (count - 1);
        final int perSecond = sent.get() / 10 - heartbeats;
        assertTrue(perSecond > 50 && perSecond < 275, () -> perSecond + " packets per second");
    }

    /** The first pongs are still queued. A full measurement would send 32 pings on each link within this time. */
    @Test
    void shouldBackOffWhileNoLinkAnswers() {
        start(TWO_LINKS);
        queueingNs = datagram -> 500 * MS;
        runWithHints(400);
        assertTrue(extraPings >= 2 * 3 && extraPings <= 2 * 6, () -> extraPings + " pings");
    }

    /** Both links of a node share a port that passes 100 packets per second for each link in use, with an unbounded queue. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotKeepASharedPortCongested(final boolean isOneLinkDead) {
        start(4, TWO_LINKS);
        drops = datagram -> isOneLinkDead && datagram.link() == 0;
        final long serviceNs = isOneLinkDead ? 10 * MS : 5 * MS;
        final long[] busyUntilNs = new long[cluster.nodes.size()];
        final AtomicLong longestNs = new AtomicLong();
        queueingNs = datagram -> {
            final int port = hostOf(datagram.to()) - 1;
            busyUntilNs[port] = Math.max(busyUntilNs[port], cluster.nowNs()) + serviceNs;
            longestNs.accumulateAndGet(busyUntilNs[port] - cluster.nowNs(), Math::max);
            return busyUntilNs[port] - cluster.nowNs();
        };
        for (int ms = 0; ms < 20_000; ms += 10) {
            cluster.nodes.forEach(node -> node.knet.onLossSuspected());
            run(10);
        }
        assertTrue(longestNs.get() < 250 * MS, () -> "queueing delay: " + longestNs.get() / MS + " ms");
    }

    /** A measurement on a long path has just passed. Its round-trip time is no reason for a pause. */
    @Test
    void shouldLeaveALinkOfALongPathThatDegradesAfterAMeasurement() {
        queueingNs = datagram -> 20 * MS;
        start(7, TWO_LINKS);
        runWithHints(2000);
        queueingNs = datagram -> (datagram.link() == 0 ? 170 : 20) * MS;
        runWithHints(3000);
        assertEquals(List.of(1), send(100));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldLeaveALinkThatIsLossyForAllPeersWithinASecond(final int count) {
        start(count, TWO_LINKS);
        drops = datagram -> datagram.link() == 0 && chance(40);
        runWithHints(1000);
        assertEquals(List.of(1), send(100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeaveALossyLinkWithinASecondAndNameTheDirection(final boolean outbound) {
        start(TWO_LINKS);
        // The loss begins just after a measurement has found nothing.
        runWithHints(90);
        drops = datagram -> datagram.link() == 0 && isOutbound(datagram) == outbound && chance(40);
        runWithHints(1000);
        assertEquals(List.of(1), send(100));
        assertEquals(1, statistic(0, "degraded"));
        assertEquals(0, statistic(0, "in_use"));
        assertEquals(1, statistic(0, "connected"));
        assertEquals(outbound, statistic(0, "degraded_lost_outbound") > 0);
        assertEquals(!outbound, statistic(0, "degraded_lost_inbound") > 0);
    }

    @Test
    void shouldLeaveACongestedLinkWithinASecond() {
        start(TWO_LINKS);
        queueingNs = datagram -> datagram.link() == 0 && isOutbound(datagram) ? 100 * MS : 0;
        try (LogCapture log = new LogCapture("KNET")) {
            runWithHints(1000);
            assertEquals(
                    "WARN Link 0 to node 2 is degraded: 0 of 16 pings unanswered, round trip 100.2 ms (minimum 0.2 ms)."
                            + " Sending on link 1",
                    log.take().getFirst());
        }
        assertEquals(List.of(1), send(100));
    }

    @Test
    void shouldFindALossyLinkByTheHeartbeatAloneWhenThePeerOnlyEchoes() {
        start(TWO_LINKS);
        peerEchoes = true;
        drops = datagram -> datagram.link() == 0 && chance(40);
        run(6000);
        assertEquals(List.of(1), send(100));
        assertEquals(0, statistic(0, "degraded_lost_outbound") + statistic(0, "degraded_lost_inbound"));
    }

    @Test
    void shouldKeepThePriorityOfALinkThatIsSlowerByNature() {
        queueingNs = datagram -> datagram.link() == 0 ? 40 * MS : 0;
        start(TWO_LINKS);
        runWithHints(5000);
        assertEquals(List.of(0), send(100));
    }

    @Test
    void shouldPreferNoLinkDuringAnOutageOrDelayOfAll() {
        start(TWO_LINKS);
        drops = datagram -> cluster.nowNs() / (100 * MS) % 3 == 0;
        queueingNs = datagram -> 80 * MS;
        runWithHints(2500);
        assertEquals(0, statistic(0, "degraded_count") + statistic(1, "degraded_count"));
        runWithHints(7500);
        assertEquals(0, statistic(0, "degraded_unanswered") + statistic(1, "degraded_unanswered"));
        assertEquals(1, statistic(0, "in_use"));
    }

    @Test
    void shouldReportAStandingQueueOnTheOnlyLinkUntilItHasDrained() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        queueingNs = datagram -> isOutbound(datagram) ? 80 * MS : 0;
        run(6000);
        assertEquals(1, statistic(0, "degraded"));
        assertEquals(80_000 + 2 * DELAY_NS / 1000, statistic(0, "degraded_rtt_us"));
        run(600_000);
        assertEquals(1, statistic(0, "degraded"));
        queueingNs = datagram -> 0;
        run(6000);
        assertEquals(0, statistic(0, "degraded"));
        assertEquals(1, statistic(0, "degraded_count"));
        assertEquals(0, extraPings);
    }

    @Test
    void shouldAcceptALongerRouteAfterAnHour() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        queueingNs = datagram -> 40 * MS;
        run(3_620_000);
        assertEquals(0, statistic(0, "degraded"));
        assertEquals(1, statistic(0, "degraded_count"));
    }

    @Test
    void shouldNotReportTheLatePongsAfterAPause() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        final long resumeNs = cluster.nowNs() + 5000 * MS;
        queueingNs = datagram -> Math.max(0, resumeNs - cluster.nowNs());
        run(15_000);
        assertEquals(0, statistic(0, "degraded_count"));
    }

    @Test
    void shouldSendWhereTheOutboundDirectionWorksWhenAllLinksAreDegraded() {
        start(TWO_LINKS);
        drops = datagram -> isOutbound(datagram) == (datagram.link() == 0) && chance(40);
        runWithHints(3000);
        assertEquals(2, statistic(0, "degraded") + statistic(1, "degraded"));
        assertEquals(List.of(1), send(100));
    }

    @Test
    void shouldReturnToALossyLinkIfTheOtherPassesOnlyPings() {
        start(TWO_LINKS);
        drops = datagram -> datagram.link() == 0 ? chance(20) : datagram.bytes().length > 400;
        for (int i = 0; i < 300; i++) {
            one.knet.onRetransmit();
            run(10);
        }
        assertEquals(1, statistic(0, "degraded"));
        assertEquals(List.of(0), send(100));
    }

    @Test
    void shouldReportButKeepTheOnlyLink() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        drops = datagram -> chance(30);
        run(10_000);
        assertEquals(1, statistic(0, "degraded"));
        assertEquals(List.of(0), send(100));
    }

    /** A missed heartbeat starts a measurement, during which some of these outages end. */
    @Test
    void shouldNotBlameTheOnlyLinkForAnOutage() {
        start("interface {\nlinknumber: 0\n" + SLOW + "}");
        for (int outageMs = 1000; outageMs < 3000; outageMs += 70) {
            drops = datagram -> true;
            run(outageMs);
            drops = datagram -> false;
            run(3000);
        }
        assertTrue(extraPings > 0);
        assertEquals(0, statistic(0, "degraded_count"));
    }

    @Test
    void shouldFindLossAfterAllRoutesHaveBecomeLonger() {
        start(TWO_LINKS);
        queueingNs = datagram -> 40 * MS;
        run(125_000);
        extraPings = 0;
        run(60_000);
        assertEquals(0, extraPings);
        drops = datagram -> datagram.link() == 0 && chance(40);
        runWithHints(1000);
        assertEquals(List.of(1), send(100));
    }

    @Test
    void shouldStayOffALinkWithAStandingQueue() {
        start(TWO_LINKS);
        queueingNs = datagram -> datagram.link() == 0 ? 100 * MS : 0;
        run(600_000);
        assertEquals(List.of(1), send(100));
        assertEquals(1, statistic(0, "degraded_count"));
    }

    @Test
    void shouldReturnToADegradedLinkWhenTheOtherFails() {
        start(links("knet_ping_interval: 250\nknet_ping_timeout: 2000\n"));
        drops = datagram -> datagram.link() == 0 && chance(20);
        runWithHints(1000);
        assertEquals(List.of(1), send(100));
        drops = datagram -> datagram.link() == 1 || chance(20);
        runWithHints(1000);
        assertEquals(List.of(0), send(100));
    }

    @Test
    void shouldSkipADegradedLinkInRoundRobinModeButNotForProbes() {
        start("link_mode: rr\n" + TWO_LINKS);
        drops = datagram -> datagram.link() == 0 && chance(40);
        runWithHints(1000);
        assertEquals(List.of(List.of(1), List.of(1)), List.of(send(100), send(100)));
        one.knet.useAllLinks();
        assertEquals(List.of(0, 1), send(100));
    }

    @Test
    void shouldReturnToARepairedLinkLaterAfterEachRelapse() {
        start(TWO_LINKS);
        final List<Integer> seconds = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            drops = datagram -> datagram.link() == 0 && chance(40);
            runWithHints(600);
            drops = datagram -> false;
            int elapsed = 0;
            for (; statistic(0, "degraded") == 1; elapsed++) {
                run(1000);
            }
            seconds.add(elapsed / 5 * 5);
            assertEquals(List.of(0), send(100));
        }
        assertEquals(List.of(15, 30, 60), seconds);
        extraPings = 0;
        run(60_000);
        assertEquals(0, extraPings);
    }

    /** Quality pings get through all the time, but must neither keep the link up nor take it down. */
    @Test
    void shouldTakeALinkDownAtTheSameTimeWithAndWithoutHints() {
        final List<Integer> millis = new ArrayList<>();
        for (final boolean hints : new boolean[] {false, true}) {
            drops = datagram -> false;
            start(links(""));
            drops = datagram -> datagram.link() == 0 && !(hints && isExtra(datagram));
            int elapsed = 0;
            for (; statistic(0, "connected") == 1; elapsed++) {
                if (hints) {
                    one.knet.onRetransmit();
                }
                run(1);
            }
            millis.add(elapsed);
        }
        assertEquals(millis.getFirst(), millis.getLast());
    }

    @Test
    void shouldFindABlackHoleFromDataLoss() {
        start(TWO_LINKS);
        drops = datagram -> datagram.link() == 0 && datagram.bytes().length > 1472;
        two.frames = 0;
        send(4000);
        assertEquals(0, two.frames);
        one.knet.onRetransmit();
        run(10 * TIMEOUT_MS);
        assertEquals(0, statistic(0, "black_holes"));
        run(TEN_TIMEOUTS_MS - 10 * TIMEOUT_MS);
        send(4000);
        assertEquals(1, two.frames);
        run(200);
        assertEquals(1, statistic(0, "black_holes"));
        assertEquals(1472 - KnetFrame.PING_LENGTH, statistic(0, "mtu"));
    }

    @Test
    void shouldFindABlackHoleWhenAnotherNodeRetransmitsAndThenStopChecking() {
        start(TWO_LINKS);
        drops = datagram -> isOutbound(datagram) && datagram.link() == 0 && datagram.bytes().length > 1472;
        two.knet.onRetransmit();
        run(TEN_TIMEOUTS_MS);
        assertEquals(1, statistic(0, "black_holes"));
        // Full pings were lost before the MTU was lowered, so the link must first prove to be clean.
        run(25_000);
        assertEquals(0, statistic(0, "degraded"));
        extraPings = 0;
        run(10_000);
        assertEquals(0, extraPings);
    }

    @Test
    void shouldAvoidACongestedLinkThatWentDownAndCameUp() {
        start(links(""));
        drops = datagram -> datagram.link() == 0;
        run(2000);
        assertEquals(0, statistic(0, "connected"));
        drops = datagram -> false;
        queueingNs = datagram -> datagram.link() == 0 ? 50 * MS : 0;
        run(60_000);
        assertEquals(1, statistic(0, "connected"));
        assertEquals(List.of(1), send(100));
    }

    @Test
    void shouldKeepADelayedLinkThatIsStillTheFastest() {
        queueingNs = datagram -> datagram.link() == 1 ? 50 * MS : 0;
        start(TWO_LINKS);
        queueingNs = datagram -> datagram.link() == 1 ? 50 * MS : 25 * MS;
        runWithHints(3000);
        assertEquals(List.of(0), send(100));
    }

    @Test
    void shouldNotTakeRandomLossForABlackHole() {
        start("knet_pmtud_interval: 1000\ninterface {\nlinknumber: 0\n" + SLOW + "}");
        drops = datagram -> chance(10);
        for (int i = 0; i < 3000; i++) {
            one.knet.onRetransmit();
            run(100);
        }
        assertTrue(statistic(0, "tx_pmtu_packets") > 1000);
        assertEquals(0, statistic(0, "black_holes"));
    }

    private LinkReport report() {
        return LinkReport.of(new KnetLink(2, 0), /* isRated= */ true, name -> statistic(0, name));
    }

    /** A paused peer answers the pings that waited in its sockets. Those that were not sent, because the link was down, are not lost. */
    @ParameterizedTest
    @ValueSource(strings = {"", "interface {\nlinknumber: 1\nmcastport: 5405\n}"})
    void shouldNotBlameALinkForThePauseOfItsPeer(final String secondLink) {
        start(secondLink);
        final long resumeNs = cluster.nowNs() + 5000 * MS;
        queueingNs = datagram -> Math.max(0, resumeNs - cluster.nowNs());
        run(20_000);
        assertEquals(0, statistic(0, "degraded_count"));
    }

    @Test
    void shouldBlameThePacketLengthOnlyForScatteredLoss() {
        start(TWO_LINKS);
        drops = datagram -> datagram.link() == 0 && isOutbound(datagram) && datagram.bytes().length > 600 && chance(25);
        runWithRetransmissions(one, 10_000);
        assertEquals(9000, report().lostBytes(), 16);

        drops = datagram -> datagram.link() == 0 && cluster.nowNs() / MS % 900 < 300;
        runWithRetransmissions(one, 20_000);
        assertEquals(LinkReport.State.DEGRADED, report().state());
        assertEquals(0, report().lostBytes(), "the link flaps");

        drops = datagram -> datagram.link() == 0 && isOutbound(datagram) && datagram.bytes().length > 600 && chance(25);
        queueingNs = datagram -> datagram.link() == 0 && datagram.bytes().length > 600 ? 40 * MS : 0;
        runWithRetransmissions(one, 20_000);
        assertEquals(LinkReport.State.DEGRADED, report().state());
        assertEquals(0, report().lostBytes(), "the link is slow");
    }
}
