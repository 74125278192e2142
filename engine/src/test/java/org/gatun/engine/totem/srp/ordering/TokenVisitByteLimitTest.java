package org.gatun.engine.totem.srp.ordering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenVisitByteLimitTest {
    private static final int MAX_MESSAGES = 17;
    private static final int NODES = 3;
    private static final int LONG = 65_000;

    private final TokenVisitByteLimit budget = new TokenVisitByteLimit(LONG);
    private int receiveBufferBytes = Integer.MAX_VALUE;
    private long nowNs = 1;

    private int frames(final int rotation, final boolean waited, final int length) {
        budget.begin(MAX_MESSAGES, receiveBufferBytes, rotation, true, waited, nowNs);
        int frames = 0;
        while (frames < MAX_MESSAGES && budget.tryConsume(length)) {
            frames++;
        }
        return frames;
    }

    /** All nodes send their full budget. A rotation takes the path latency plus a fixed time per frame. */
    @ParameterizedTest
    @CsvSource({"250, 2000, 1, 1", "3000, 500, 1, 3", "20000, 500, 8, 17"})
    void shouldSendOneLargeFramePerVisitUnlessPathLatencyDominates(
            final long pathUs, final long frameUs, final int least, final int most) {
        long sent = 0;
        int longest = 0;
        for (int rotation = 0; rotation < 640; rotation++) {
            final int frames = frames(rotation, false, LONG);
            assertEquals(rotation % 64 < 2 ? 0 : Math.max(1, frames), frames);
            longest = Math.max(longest, frames);
            sent += frames;
            nowNs += (pathUs + NODES * frames * frameUs) * 1000;
        }
        assertTrue(longest <= most, "longest=" + longest);
        assertTrue(sent >= 600L * least, "sent=" + sent);
    }

    /** The path latency is high, so many frames would otherwise be in flight at once. */
    @Test
    void shouldNotExceedReceiveBufferSize() {
        receiveBufferBytes = 3 * LONG;
        int longest = 0;
        for (int rotation = 0; rotation < 640; rotation++) {
            longest = Math.max(longest, frames(rotation, false, LONG));
            nowNs += 20_000_000;
        }
        assertEquals(3, longest);
    }

    @Test
    void shouldNotLimitSmallFrames() {
        for (int rotation = 2; rotation < 64; rotation++) {
            assertEquals(MAX_MESSAGES, frames(rotation, false, 1500));
            nowNs += 100_000;
        }
    }

    @Test
    void shouldSendImmediatelyWhenTokenWasHeld() {
        assertEquals(1, frames(64, true, LONG));
        assertEquals(MAX_MESSAGES, frames(65, true, 1500));
    }

    /** Sends as much as the budget allows, loses what exceeds the queue with the token, and returns the bytes sent. */
    private int visitThroughQueue(final int rotation, final int queueBytes) {
        budget.begin(MAX_MESSAGES, receiveBufferBytes, rotation, false, false, nowNs);
        nowNs += 1_000_000;
        int sent = 0;
        while (budget.tryConsume(1400)) {
            sent += 1400;
        }
        budget.onFeedback(sent > queueBytes, sent > queueBytes);
        return sent;
    }

    @ParameterizedTest
    @CsvSource({"48000, false", "64000, false", "256000, false", "64000, true"})
    void shouldSeldomOverflowQueueAndFillMostOfIt(final int queueBytes, final boolean mixed) {
        budget.beginRing(mixed, 865, nowNs);
        long passed = 0;
        int overflows = 0;
        for (int rotation = 0; rotation < 1000; rotation++) {
            final int sent = visitThroughQueue(rotation, queueBytes);
            overflows += sent > queueBytes ? 1 : 0;
            passed += Math.min(sent, queueBytes);
        }
        assertTrue(overflows <= 20, "overflows=" + overflows);
        assertTrue(passed > 1000L * queueBytes * 3 / 4, "passed=" + passed);
    }

    @Test
    void shouldAllowLongFramesOnlyWhileBurstsOfThatLengthPass() {
        int rotation = 0;
        for (; rotation < 500; rotation++) {
            visitThroughQueue(rotation, LONG - 1);
            assertFalse(budget.passes(LONG));
        }
        for (; rotation < 700; rotation++) {
            visitThroughQueue(rotation, Integer.MAX_VALUE);
        }
        assertTrue(budget.passes(LONG));
        visitThroughQueue(rotation, LONG - 1);
        assertFalse(budget.passes(LONG));
    }

    @Test
    void shouldServeRetransmitRequestsInEmptyRotation() {
        budget.begin(MAX_MESSAGES, receiveBufferBytes, 64, false, false, nowNs);
        for (int i = 0; i < MAX_MESSAGES; i++) {
            assertTrue(budget.tryRetransmit(1500, RetransmitQuota.ALL));
        }
        assertFalse(budget.tryRetransmit(1500, RetransmitQuota.ALL));
        assertFalse(budget.tryConsume(1));
    }

    /** Every 50th rotation waits for the timer of a C member, and every visit loses a message at random. */
    @Test
    void shouldKeepLongVisitsWhenCorosyncMembersLoseTokens() {
        budget.beginRing(true, 865, nowNs);
        receiveBufferBytes = 500_000;
        long sent = 0;
        for (int rotation = 0; rotation < 1000; rotation++) {
            budget.begin(MAX_MESSAGES, receiveBufferBytes, rotation, false, false, nowNs);
            while (budget.tryConsume(1400)) {
                sent += 1400;
            }
            final boolean tokenLost = rotation % 50 == 49;
            nowNs += tokenLost ? 865_000_000 : 1_000_000;
            budget.onFeedback(true, tokenLost);
        }
        assertTrue(sent > 1000L * receiveBufferBytes * 17 / 20, "sent=" + sent);
    }

    @Test
    void shouldShrinkInMixedRingWhenRotationsStaySlow() {
        budget.beginRing(true, 865, nowNs);
        int rotation = 0;
        for (; rotation < 100; rotation++) {
            frames(rotation, false, LONG);
            nowNs += 1_000_000;
        }
        assertEquals(MAX_MESSAGES, frames(rotation++, false, LONG));
        for (; rotation < 108; rotation++) {
            nowNs += 100_000_000;
            frames(rotation, false, LONG);
        }
        assertEquals(1, frames(rotation, false, LONG));
    }

    @Test
    void shouldAllowFramesAsLongAsThePassedBurstsInMixedRing() {
        budget.beginRing(true, 865, nowNs);
        assertFalse(budget.passes(8000));
        budget.begin(MAX_MESSAGES, receiveBufferBytes, 2, false, true, nowNs);
        assertTrue(budget.tryConsume(8000));
        budget.onFeedback(false, false);
        budget.begin(MAX_MESSAGES, receiveBufferBytes, 3, false, true, nowNs);
        assertTrue(budget.passes(8000));
        assertFalse(budget.passes(8001));
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, 0, 17, 17",
        "false, true, 1, 16, 9",
        "false, true, 17, 16, 9",
        "false, true, 18, 16, 17",
        "true, false, 1, 17, 17",
        "true, true, 1, 17, 100"
    })
    void shouldLimitRetransmissionsByQuota(
            final boolean mixed, final boolean stalled, final int queued, final int messages, final int packets) {
        final RetransmitQuota quota = RetransmitQuota.of(mixed, stalled, queued, MAX_MESSAGES);
        budget.begin(MAX_MESSAGES, receiveBufferBytes, 2, false, false, nowNs);
        int served = 0;
        while (served < 100 && budget.tryRetransmit(1500, quota)) {
            served++;
        }
        assertEquals(packets, served);
        assertEquals(messages, quota.messages(MAX_MESSAGES));
        assertEquals(1, quota.messages(1));
    }
}
