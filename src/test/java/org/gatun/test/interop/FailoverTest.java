package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In a ring of Gatun nodes, an exit notice excludes a node at once, and nothing else does. TCP is blocked. */
@Tag("interop")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FailoverTest {
    private static final EngineMix GATUN = new EngineMix("GGG");
    private static final int TOKEN_MS = 5000;
    private static final ClusterSettings SETTINGS = ClusterSettings.DEFAULT.withTokenMs(TOKEN_MS);
    private static final ClusterSettings ENCRYPTED = SETTINGS.withTransport(ClusterTransport.KNET_IPV4)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    /** The length of an injected fault. No event ends it, so the tests sleep for it. */
    private static final Duration OUTAGE = Duration.ofSeconds(2);

    @ParameterizedTest
    @EnumSource(names = {"KNET_IPV4", "UDPU_IPV4", "UDP_MULTICAST_IPV6"})
    @Tag("latency")
    void shouldExcludeAKilledOrStoppedEngineAtOnce(final ClusterTransport transport) {
        try (ObservedRing ring = new ObservedRing(
                GATUN, transport == ClusterTransport.KNET_IPV4 ? ENCRYPTED : SETTINGS.withTransport(transport))) {
            ring.restore();
            assertEquals(
                    "",
                    ring.engine(1)
                            .host()
                            .run("ss", "-H", "--tcp", "--all")
                            .orThrow()
                            .output()
                            .strip());
            assertExcludedAtOnce(ring, 1, EngineUnderTest::kill);
            assertTrue(
                    ring.engine(2).logged("member-exited") + ring.engine(3).logged("member-exited") > 0,
                    ring.cluster()::diagnosis);
            ring.restore();
            assertExcludedAtOnce(ring, 3, EngineUnderTest::stop);
        }
    }

    @Test
    @Tag("latency")
    void shouldSendTheNoticeOnALinkLocalSecondLinkWhenTheFirstIsDown() {
        try (ObservedRing ring = new ObservedRing(GATUN, SETTINGS.withTransport(ClusterTransport.KNET_TWO_LINKS))) {
            for (final EngineUnderTest engine : ring.cluster().engines()) {
                engine.host()
                        .run("ip", "address", "add", "fe80::77:" + engine.nodeId() + "/64", "dev", "eth0", "nodad")
                        .orThrow();
                engine.editConfiguration(text -> text.replace("fd77::", "fe80::77:"));
            }
            ring.restore();
            ring.closeFirewall(2, "accept", "meta nfproto ipv4 drop");
            assertExcludedAtOnce(ring, 2, EngineUnderTest::kill);
            ring.await("the exit in the journal, and that of node 1 on node 3", () -> {
                ring.engine(3)
                        .run("corosync-cmapctl", "-s", MemberReport.JOURNAL.requestKey(), "u8", "2")
                        .orThrow();
                final String keys = ring.engine(3)
                        .run("corosync-cmapctl", "-m", "stats", MemberReport.JOURNAL.prefix())
                        .output();
                return keys.contains(MemberReport.JOURNAL.key(1)) && keys.contains("exited 2")
                        ? Optional.empty()
                        : Optional.of(keys);
            });
        }
    }

    /** The nodes do not reload simultaneously, so each briefly finds another node's new port closed. */
    @Test
    @Tag("latency")
    void shouldFollowAReloadAndReplaceAKilledCompanion() {
        try (ObservedRing ring = new ObservedRing(GATUN, SETTINGS)) {
            ring.restore();
            ring.cluster()
                    .engines()
                    .forEach(engine -> engine.editConfiguration(text ->
                            text.replace("totem {\n", "totem {\ninterface {\nlinknumber: 0\nmcastport: 5406\n}\n")));
            ring.engine(1).run("corosync-cfgtool", "-R").orThrow();
            final ProcessHandle companion = ring.awaitCompanion(1, null);
            companion.destroyForcibly();
            ring.awaitCompanion(1, companion);
            ring.assertNoEviction();
            assertEquals(1, ring.engine(1).logged("exit-notice-unavailable"), ring.cluster()::diagnosis);
            assertExcludedAtOnce(ring, 1, EngineUnderTest::kill);
            ring.restore();
            assertExcludedAtOnce(ring, 2, EngineUnderTest::kill);
        }
    }

    /** Node 3 cannot refute the evidence while it is paused, and its host returns ICMP errors as if it had exited. */
    @Test
    void shouldIgnoreIcmpErrorsAndForgedOrReplayedNotices() throws InterruptedException {
        try (ObservedRing ring = new ObservedRing(GATUN, ENCRYPTED)) {
            ring.restore();
            // A stopped companion holds back the valid notice of this incarnation.
            final ProcessHandle old = ring.awaitCompanion(3, null);
            try {
                ProcessSyscalls.kill((int) old.pid(), LinuxAbi.SIGSTOP);
                ring.engine(3).stop();
                ring.restore();
                ring.engine(3).pause();
                ProcessSyscalls.kill((int) old.pid(), LinuxAbi.SIGCONT);
                ring.await(
                        "the old notice",
                        () -> ring.noticesReceived(1) == 3
                                ? Optional.empty()
                                : Optional.of("not all copies on node 1"));
            } finally {
                old.destroyForcibly();
            }
            ring.engine(3)
                    .host()
                    .run(
                            "bash",
                            "-c",
                            "printf " + new ExitNotice(new byte[ExitNotice.SECRET_LENGTH]).text() + " >/dev/udp/"
                                    + ring.engine(1).host().ipv4() + "/5405")
                    .orThrow();
            ring.closeFirewall(3, "reject", "accept");
            Thread.sleep(OUTAGE);
            ring.openFirewall(3);
            ring.engine(3).resume();
            ring.assertNoEviction();
            assertEquals(4, ring.noticesReceived(1));
            assertEquals(0, ring.engine(1).logged("member-exited"), ring.cluster()::diagnosis);
        }
    }

    /** With {@code two_node}, both halves of a split would be quorate and fence each other. */
    @ParameterizedTest
    @EnumSource(names = {"KNET_IPV4", "UDPU_IPV4"})
    void shouldKeepTwoNodesTogetherWhileAFirewallRejectsBriefly(final ClusterTransport transport)
            throws InterruptedException {
        try (ObservedRing ring = new ObservedRing(new EngineMix("GG"), SETTINGS.withTransport(transport))) {
            ring.cluster()
                    .engines()
                    .forEach(engine ->
                            engine.editConfiguration(text -> text.replace("quorum {\n", "quorum {\ntwo_node: 1\n")));
            ring.restore();
            ring.closeFirewall(2, "reject", "reject");
            Thread.sleep(OUTAGE);
            ring.openFirewall(2);
            ring.assertNoEviction();
        }
    }

    /**
     * Asserts that a node is excluded within the token timeout. Detection by timeout takes 2.5 times as long.
     * {@code bin/bench failover} measures the actual time.
     */
    private static void assertExcludedAtOnce(
            final ObservedRing ring, final int nodeId, final Consumer<EngineUnderTest> terminate) {
        final List<Long> timesMs = ring.terminate(nodeId, terminate);
        assertTrue(
                timesMs.stream().allMatch(ms -> ms < TOKEN_MS),
                () -> timesMs + " ms\n" + ring.cluster().diagnosis());
    }
}
