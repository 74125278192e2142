package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a valid exit notice, a node is excluded only after token + consensus, as by C corosync. */
@Tag("interop")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TimeoutFailoverTest {
    private static final int TOKEN_MS = 2000;
    private static final int CONSENSUS_MS = 2400;
    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK
            .withTokenMs(TOKEN_MS)
            .withTransport(ClusterTransport.KNET_IPV4)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    /**
     * Maximum difference between the times at which nodes saw their last token, in milliseconds, including scheduling
     * delays.
     */
    private static final int SKEW_MS = TOKEN_MS / 2;

    /** Neither C corosync nor libknet can receive a notice, and both would log it as an invalid packet. */
    @ParameterizedTest
    @ValueSource(strings = {"GGC", "GGL"})
    void shouldSendNoNoticeInARingWithAMemberThatCannotReceiveIt(final String mix) {
        try (ObservedRing ring = new ObservedRing(new EngineMix(mix), SETTINGS)) {
            ring.restore();
            assertExcludedByTimeouts(ring, EngineUnderTest::kill);
        }
    }

    @Test
    void shouldSendNoNoticeIfOneMemberIsConfiguredForTimeouts() {
        try (ObservedRing ring = new ObservedRing(new EngineMix("GGG"), SETTINGS)) {
            ring.engine(3).editConfiguration(text -> text + "gatun {\nfailure_detection: timeout\n}\n");
            ring.restore();
            assertExcludedByTimeouts(ring, EngineUnderTest::kill);
        }
    }

    @Test
    void shouldWaitForTheTimeoutsWhenAnEngineIsPaused() {
        try (ObservedRing ring = new ObservedRing(new EngineMix("GGG"), SETTINGS)) {
            ring.restore();
            assertExcludedByTimeouts(ring, EngineUnderTest::pause);
        }
    }

    /** Watchdog fencing relies on the isolated node losing quorum by the time the others continue without it. */
    @Test
    @Tag("latency")
    void shouldNotLeaveQuorumOnBothSidesOfARejectingFirewall() {
        try (ObservedRing ring = new ObservedRing(new EngineMix("GGG"), SETTINGS)) {
            ring.restore();
            final List<Long> survivorsMs = ring.terminate(3, engine -> ring.closeFirewall(3, "reject", "drop"));
            final View isolated = ring.awaitLoss(3);
            assertFalse(isolated.quorate(), ring.cluster()::diagnosis);
            assertTrue(
                    survivorsMs.stream().allMatch(ms -> isolated.atMs() - ms < SKEW_MS),
                    () -> survivorsMs + " ms, but " + isolated + "\n"
                            + ring.cluster().diagnosis());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GGG", "GGC"})
    void shouldEvictNoNodeAfterAnOutageBetweenTokenAndConsensusTimeout(final String mix) throws InterruptedException {
        try (ObservedRing ring = new ObservedRing(new EngineMix(mix), SETTINGS.with(List.of("consensus: 8000")))) {
            ring.restore();
            ring.closeFirewall(1, "drop", "drop");
            ring.closeFirewall(2, "drop", "drop");
            Thread.sleep(Duration.ofMillis(TOKEN_MS + SKEW_MS));
            ring.openFirewall(1);
            ring.openFirewall(2);
            ring.assertNoEviction();
            assertTrue(ring.engine(1).logged("token-lost") > 0, ring.cluster()::diagnosis);
        }
    }

    private static void assertExcludedByTimeouts(final ObservedRing ring, final Consumer<EngineUnderTest> fault) {
        final List<Long> timesMs = ring.terminate(1, fault);
        assertTrue(
                timesMs.stream().allMatch(ms -> ms > TOKEN_MS + CONSENSUS_MS - SKEW_MS),
                () -> timesMs + " ms\n" + ring.cluster().diagnosis());
        assertEquals(List.of(0L, 0L), List.of(ring.noticesReceived(2), ring.noticesReceived(3)));
    }
}
