package org.gatun.engine.transport.knet.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.CountingTransportListener;
import org.gatun.engine.transport.knet.FakeNetwork;
import org.gatun.engine.transport.knet.KnetDependencies;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkMonitorTest {
    private static final long MS = 1_000_000;
    private static final int JUMBO = 8972;
    private static final int PORT = 24_906;

    private final FakeNetwork network = new FakeNetwork();
    private final KnetDependencies ports = network.ports(1);
    private final LinkTable table = new LinkTable(ports.network(), ports.memory(), 1);
    private ControlFrameSender control;
    private LinkMonitor monitor;
    private PeerLink link;
    private long nowNs;

    private void reply() {
        reply(0);
    }

    private void reply(final long rttNs) {
        nowNs += MS;
        final byte[] pong = new byte[KnetFrame.PING_LENGTH];
        KnetFrame.putLong(pong, KnetFrame.TIME, link.health.ping(nowNs));
        KnetFrame.putLong(pong, KnetFrame.INSTANCE, control.instance());
        nowNs += rttNs;
        monitor.onReceive(link, nowNs);
        monitor.onPong(link, pong);
    }

    /** No datagram is delivered; the tests supply the replies. */
    @BeforeEach
    void bringUp(@TempDir final Path directory) throws GeneralSecurityException {
        final TotemSettings settings = KnetNode.settings(directory, 1, 2, PORT, "");
        table.apply(settings, nowNs);
        final KeyRing keys =
                new KeyRing(ports.crypto(), ports.random(), settings.knet().crypto(), SessionSettings.Mode.AUTO);
        control = new ControlFrameSender(
                ports.memory(), ports.random(), 1, new FrameSealer(keys, null, new KnetCounters(ports.stopwatch())));
        monitor = new LinkMonitor(
                table,
                control,
                new MtuProber(table, keys, control),
                new LinkQualityMonitor(table, control),
                CountingTransportListener::new);
        monitor.configure(settings.knet(), nowNs);
        link = table.links().getFirst();
        while (!link.health.isUp()) {
            reply();
        }
    }

    /** Lets the link time out. */
    private void runWithoutPongs() {
        for (int i = 0; i < 100; i++) {
            nowNs += 100 * MS;
            monitor.doWork(nowNs);
        }
    }

    @Test
    void shouldUseMinimumMtuAfterLinkRecoversUntilRediscovery() {
        link.mtu.begin(1, nowNs + 300_000 * MS);
        for (int length = link.mtu.poll(nowNs); length != 0; length = link.mtu.poll(nowNs += 1000 * MS)) {
            link.mtu.onProbeSent(nowNs);
            if (length > JUMBO) {
                link.mtu.onTooLarge();
            } else {
                link.mtu.onProbeReply(length);
            }
        }
        table.selectLinks();
        assertEquals(JUMBO, table.maxDatagramLength());

        runWithoutPongs();
        while (!link.health.isUp()) {
            reply();
        }
        assertEquals(PathMtuDiscovery.DATAGRAM_MIN, table.maxDatagramLength());
        assertTrue(link.mtu.isDue(nowNs));
    }

    @Test
    void shouldNotMeasureAPongThatIsReadInTheDutyCycleOfItsPing() {
        reply(40 * MS);
        reply(0);
        assertEquals(40_000, link.health.statistic("latency_min"));
        assertEquals(40_000, link.health.statistic("latency_ave"));
        assertEquals(40 * MS, link.quality.minRttNs());
        assertEquals(40 * MS, link.rtt.smoothedNs());
    }

    @Test
    void shouldNotUseALostLinkBeforeItIsUpAgain() {
        runWithoutPongs();
        for (int pongs = 1; pongs <= 3; pongs++) {
            assertEquals(0, link.peer.selectedCount);
            assertFalse(link.peer.isReachable());
            reply();
            table.selectLinks();
        }
        assertEquals(1, link.peer.selectedCount);
    }

    /**
     * libknet on node 2 needs two ping intervals, rounded up to its 200 ms tick, before it accepts frames from node 3.
     */
    @ParameterizedTest
    @CsvSource({"false, 0, 10", "true, 800, 1200"})
    void shouldReachANewPeerNoSoonerThanALibknetPeerDoes(
            final boolean libknet, final long minMs, final long maxMs, @TempDir final Path directory) {
        final long elapsedMs = millisUntilUp(addThirdNode(libknet, directory));
        assertTrue(elapsedMs >= minMs && elapsedMs <= maxMs, elapsedMs + " ms");
    }

    /** Node 3 restarts before its link has timed out here, but libknet has seen its port closed. */
    @ParameterizedTest
    @CsvSource({"false, 0, 0", "true, 800, 1200"})
    void shouldReachARestartedPeerNoSoonerThanALibknetPeerDoes(
            final boolean libknet, final long minMs, final long maxMs, @TempDir final Path directory) {
        final PeerLink third = addThirdNode(libknet, directory);
        announceStart(third, KnetFrame.INSTANCE_MARK);
        millisUntilUp(third);
        announceStart(third, KnetFrame.INSTANCE_MARK);
        assertTrue(third.health.isUp(), "a repeated announcement is not a restart");

        announceStart(third, KnetFrame.INSTANCE_MARK + 2);
        final long elapsedMs = millisUntilUp(third);
        assertTrue(elapsedMs >= minMs && elapsedMs <= maxMs, elapsedMs + " ms");
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 10", "4, 800, 1200", "-1, 800, 1200", "65539, 800, 1200"})
    void shouldStopPacingOnlyThePeerThatAGatherWaitsFor(
            final int awaited, final long minMs, final long maxMs, @TempDir final Path directory) {
        final PeerLink third = addThirdNode(/* secondUsesLibknet= */ true, directory);
        monitor.doWork(nowNs);
        announceStart(third, KnetFrame.INSTANCE_MARK);
        monitor.expedite(awaited, nowNs);
        assertFalse(third.health.isUp(), "the link still needs its pongs");
        final long elapsedMs = millisUntilUp(third);
        assertTrue(elapsedMs >= minMs && elapsedMs <= maxMs, elapsedMs + " ms");
    }

    private void announceStart(final PeerLink from, final long instance) {
        final byte[] ping = new byte[KnetFrame.PING_LENGTH];
        ping[KnetFrame.TIMED] = 1;
        KnetFrame.putLong(ping, KnetFrame.TIME, nowNs);
        KnetFrame.putLong(ping, KnetFrame.INSTANCE, instance);
        monitor.onPing(from, ping);
    }

    private PeerLink addThirdNode(final boolean secondUsesLibknet, final Path directory) {
        announceStart(link, secondUsesLibknet ? KnetFrame.NO_INSTANCE : KnetFrame.INSTANCE_MARK);
        final TotemSettings settings = KnetNode.settings(directory, 1, 3, PORT, "token_coefficient: 0");
        table.apply(settings, nowNs);
        monitor.configure(settings.knet(), nowNs);
        return table.links().getLast();
    }

    /** Answers every ping until a link is up. */
    private long millisUntilUp(final PeerLink added) {
        final long startNs = nowNs;
        while (!added.health.isUp()) {
            nowNs += MS;
            monitor.doWork(nowNs);
            while (!network.sent.isEmpty()) {
                final FakeNetwork.Datagram sent = network.sent.remove();
                final PeerLink to = sent.to().equals(added.endpoint) ? added : link;
                if (KnetFrame.type(sent.bytes()) == KnetFrame.PING) {
                    monitor.onReceive(to, nowNs);
                    monitor.onPong(to, sent.bytes());
                }
            }
        }
        return (nowNs - startNs) / MS;
    }

    /** While it was unreachable, the peer's sequence number may have wrapped around. */
    @Test
    void shouldAcceptAnySequenceNumberAfterPeerWasUnreachable() {
        final long number = link.peer.onData(100);
        link.peer.window.mark(number);
        assertFalse(link.peer.window.isNew(link.peer.onData(100)));
        runWithoutPongs();
        while (!link.health.isUp()) {
            reply();
        }
        assertTrue(link.peer.window.isNew(link.peer.onData(100)));
    }

    /** The log lines use libknet's wording, which administrators search for. */
    @Test
    void shouldLogWhichLinksAreInUse() {
        monitor.doWork(nowNs);
        try (LogCapture log = new LogCapture("KNET")) {
            runWithoutPongs();
            assertEquals(
                    List.of("INFO link: host: 2 link: 0 is down", "WARN host: host: 2 has no active links"),
                    log.take());
            while (!link.health.isUp()) {
                reply();
            }
            monitor.doWork(nowNs);
            monitor.doWork(nowNs);
            assertEquals(
                    List.of("INFO rx: host: 2 link: 0 is up", "INFO host: host: 2 (passive) best link: 0 (pri: 1)"),
                    log.take());
        }
    }

    /** The interface MTU is larger than the path MTU. */
    @Test
    void shouldLogMtuBlackHoleOncePerSearch() {
        monitor.doWork(nowNs);
        try (LogCapture log = new LogCapture("KNET")) {
            for (int ms = 0; ms < 10_000; ms++) {
                reply();
                monitor.doWork(nowNs);
            }
            final List<String> lines = log.take();
            assertEquals(1, lines.size(), lines::toString);
            assertTrue(
                    lines.getFirst().startsWith("WARN pmtud: possible MTU misconfiguration detected. ")
                            && lines.getFirst().contains(" Link 0 to node 2 loses packets of 1500 bytes."),
                    lines::toString);
        }
    }

    @Test
    void shouldLogMtuChanges() {
        monitor.doWork(nowNs);
        try (LogCapture log = new LogCapture("KNET")) {
            final byte[] reply = new byte[KnetFrame.PROBE_LENGTH];
            while (link.mtu.length() == PathMtuDiscovery.DATAGRAM_MIN) {
                final byte[] sent = network.sent.remove().bytes();
                if (KnetFrame.type(sent) == KnetFrame.PROBE) {
                    KnetFrame.putShort(reply, KnetFrame.PROBE_SIZE, sent.length);
                    monitor.onProbeReply(link, reply);
                    monitor.doWork(nowNs);
                }
            }
            assertEquals(
                    List.of(
                            "INFO pmtud: PMTUD link change for host: 2 link: 0 from 482 to 65481",
                            "INFO pmtud: Global data MTU changed to: 65481"),
                    log.take());
        }
    }
}
