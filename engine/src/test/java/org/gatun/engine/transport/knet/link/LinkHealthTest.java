package org.gatun.engine.transport.knet.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.transport.knet.link.LinkHealth.State;
import org.junit.jupiter.api.Test;

class LinkHealthTest {
    private static final long MS = 1_000_000;

    /** Ping interval 500 ms, ping timeout 1000 ms; the link comes up on the third pong. */
    private final LinkHealth health = new LinkHealth(
            new LinkSettings(
                    0,
                    InetAddress.getLoopbackAddress(),
                    null,
                    /* broadcast= */ false,
                    5405,
                    0,
                    1,
                    /* knetSctp= */ false,
                    500,
                    1000,
                    2048,
                    2,
                    0),
            0);

    /** Sends a ping that is answered after 2 ms, and returns the resulting state. */
    private State pingPong(final long atMs) {
        final long sentNs = health.ping(atMs * MS);
        health.onReceive((atMs + 2) * MS);
        health.onPong(sentNs, (atMs + 2) * MS);
        return health.state();
    }

    private State stateAt(final long atMs) {
        health.checkTimeout(atMs * MS);
        return health.state();
    }

    private void bringUp() {
        pingPong(0);
        pingPong(2);
        assertEquals(State.UP, pingPong(4));
    }

    private void loseAt20Seconds() {
        bringUp();
        assertEquals(State.DOWN, stateAt(20_000));
        health.ping(20_000 * MS);
    }

    @Test
    void shouldSendExtraPingsToAMemberOnlyIfItsPongsAreNotLate() {
        loseAt20Seconds();
        health.setPacing(LinkHealth.Pacing.MEMBER);
        assertTrue(health.isPingDue(20_100 * MS));
        health.onPong(20_000 * MS, 21_500 * MS);
        health.ping(21_500 * MS);
        health.setPacing(LinkHealth.Pacing.MEMBER);
        assertFalse(health.isPingDue(21_600 * MS));
    }

    @Test
    void shouldPingBackToBackUntilANewLinkIsUp() {
        assertTrue(health.isPingDue(0));
        assertEquals(State.STARTING, pingPong(0));
        assertTrue(health.isPingDue(2 * MS));
        assertEquals(State.STARTING, pingPong(2));
        assertTrue(health.isPingDue(4 * MS));
        assertEquals(State.UP, pingPong(4));
        assertEquals(2000, health.statistic("latency_ave"));
        assertFalse(health.isPingDue(499 * MS));
        assertTrue(health.isPingDue(500 * MS));
    }

    @Test
    void shouldCountOnlyRecentPingsThatAreNeitherLateNorInFlightAsLost() {
        health.ping(0);
        pingPong(100);
        pingPong(102);
        assertEquals(State.UP, pingPong(104));
        final long late = health.ping(500 * MS);
        assertEquals(0, health.statistic("loss_percent"));
        final long next = health.ping(1000 * MS);
        health.onPong(late, 1001 * MS);
        health.onPong(next, 1002 * MS);
        assertEquals(0, health.statistic("loss_percent"));
        health.ping(1500 * MS);
        pingPong(2000);
        pingPong(2500);
        assertEquals(25, health.statistic("loss_percent"));
        for (int i = 0; i < Long.SIZE; i++) {
            pingPong(3000 + 500 * i);
        }
        assertEquals(0, health.statistic("loss_percent"));
    }

    @Test
    void shouldGoDownNoSoonerThanTheLastTickOfLibknet() {
        bringUp();
        pingPong(20_000);
        assertEquals(State.UP, stateAt(21_005));
        assertEquals(State.OVERDUE, stateAt(21_006));
        assertEquals(State.OVERDUE, stateAt(21_205));
        assertEquals(State.DOWN, stateAt(21_206));
        assertEquals(2, health.statistic("down_count"));
    }

    /** Five seconds after the loss the factor is 5; a second later it is 4. */
    @Test
    void shouldExtendTheTimeoutAfterALoss() {
        loseAt20Seconds();
        pingPong(20_000);
        pingPong(20_500);
        pingPong(21_000);
        assertEquals(State.OVERDUE, stateAt(25_999));
        health.ping(25_999 * MS);
        assertEquals(26_000 * MS, health.nextDeadlineNs(25_999 * MS));
        assertEquals(State.DOWN, stateAt(26_000));
    }

    @Test
    void shouldKeepCountedPongsDuringTheBackoff() {
        loseAt20Seconds();
        pingPong(20_500);
        stateAt(22_500);
        pingPong(22_500);
        stateAt(24_500);
        assertEquals(State.UP, pingPong(24_500));
    }

    @Test
    void shouldNotSampleAPongThatArrivesAfterAPause() {
        bringUp();
        health.onPong(health.ping(500 * MS), 10_500 * MS);
        assertEquals(2000, health.statistic("latency_ave"));
        assertEquals(State.UP, stateAt(11_500));
    }

    @Test
    void shouldWaitForTheIntervalsAfterALoss() {
        loseAt20Seconds();
        assertEquals(State.DOWN, pingPong(20_500));
        assertFalse(health.isPingDue(20_502 * MS));
        assertEquals(State.DOWN, pingPong(21_000));
        assertEquals(State.UP, pingPong(21_500));
    }

    @Test
    void shouldPingBackToBackWhenASilentPeerRestarts() {
        loseAt20Seconds();
        health.onReceive(20_100 * MS);
        health.onPeerStart();
        assertTrue(health.isPingDue(20_100 * MS));
        assertEquals(State.STARTING, pingPong(20_100));
        assertTrue(health.isPingDue(20_102 * MS));
    }

    @Test
    void shouldIgnoreTheStartOfADuplicateWhileThePeerIsSending() {
        loseAt20Seconds();
        health.onReceive(20_050 * MS);
        health.onReceive(20_100 * MS);
        health.onPeerStart();
        assertEquals(State.DOWN, health.state());
        assertFalse(health.isPingDue(20_100 * MS));
    }

    @Test
    void shouldSendOneExtraPingOnFirstDatagramFromNewPeer() {
        health.ping(0);
        assertFalse(health.isPingDue(10 * MS));
        health.onReceive(10 * MS);
        assertTrue(health.isPingDue(10 * MS));
        health.ping(10 * MS);
        health.onReceive(11 * MS);
        assertFalse(health.isPingDue(11 * MS));
    }

    @Test
    void shouldIgnoreReplayedAndUnsolicitedPongs() {
        final long sentNs = health.ping(0);
        health.onPong(sentNs, MS);
        health.onPong(sentNs, MS);
        health.onPong(sentNs + 1, MS);
        assertEquals(1, health.statistic("latency_samples"));
    }

    @Test
    void shouldNotExtendTheTimeoutOfABlockedLink() {
        bringUp();
        health.onBlocked(500 * MS);
        assertEquals(State.DOWN, stateAt(1300));
    }
}
