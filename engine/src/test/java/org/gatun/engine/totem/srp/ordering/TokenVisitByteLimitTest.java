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
    @CsvSource({"48000", "64000", "256000"})
    void shouldSeldomOverflowQueueAndFillMostOfIt(final int queueBytes) {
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
            assertFalse(budget.passesLongFrames());
        }
        for (; rotation < 700; rotation++) {
            visitThroughQueue(rotation, Integer.MAX_VALUE);
        }
        assertTrue(budget.passesLongFrames());
        visitThroughQueue(rotation, LONG - 1);
        assertFalse(budget.passesLongFrames());
    }

    @Test
    void shouldServeRetransmitRequestsInEmptyRotation() {
        budget.begin(MAX_MESSAGES, receiveBufferBytes, 64, false, false, nowNs);
        for (int i = 0; i < MAX_MESSAGES; i++) {
            assertTrue(budget.tryRetransmit(1500));
        }
        assertFalse(budget.tryRetransmit(1500));
        assertFalse(budget.tryConsume(1));
    }
}
