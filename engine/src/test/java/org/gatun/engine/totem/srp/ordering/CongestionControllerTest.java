package org.gatun.engine.totem.srp.ordering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.srp.state.RoundTripEstimator;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CongestionControllerTest {
    private static final int MAX_MESSAGES = 17;
    private static final int NODES = 3;
    private static final int LONG = 65_000;

    private static final boolean OTHERS_BUSY = true;
    private static final boolean OTHERS_IDLE = false;
    private static final boolean HELD = true;
    private static final boolean NOT_HELD = false;
    private static final boolean FRAMES_LOST = true;
    private static final boolean NO_FRAME_LOST = false;
    private static final boolean TOKEN_LOST = true;
    private static final boolean NO_TOKEN_LOST = false;

    private final RoundTripEstimator rotations = new RoundTripEstimator();
    private final CongestionController controller = new CongestionController(LONG, rotations);
    private final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
    private int receiveBufferBytes = Integer.MAX_VALUE;
    private long nowNs = 1;
    private long visitNs = 1;

    /** Begins a visit, and then samples the rotation as the ring does. */
    private void begin(final int rotation, final boolean othersHaveBacklog, final boolean held) {
        controller.beginVisit(
                MAX_MESSAGES, receiveBufferBytes, rotation, othersHaveBacklog, held, /* wasDelayed= */ false, nowNs);
        if (nowNs > visitNs && !held) {
            rotations.addSample(nowNs - visitNs);
        }
        visitNs = nowNs;
    }

    private void feedback(final boolean lost, final boolean tokenLost) {
        token.seq += 100;
        token.aru = lost ? token.seq - 10 : token.seq;
        controller.onFeedback(token, token.seq, tokenLost);
    }

    /** Sends packets until the window refuses one, and returns their bytes. */
    private int fill() {
        int sent = 0;
        while (controller.tryConsume(1400)) {
            sent += 1400;
        }
        return sent;
    }

    /** Fills a visit that is no probe, lets its rotation take the given time, and returns the bytes sent. */
    private int visit(final long rotationUs) {
        begin(2, OTHERS_IDLE, NOT_HELD);
        nowNs += rotationUs * 1000;
        return fill();
    }

    /** Makes this many visits of 1 ms without loss, and returns the bytes of the last. */
    private int cleanVisits(final int count) {
        int sent = 0;
        for (int i = 0; i < count; i++) {
            sent = visit(1000);
            feedback(NO_FRAME_LOST, NO_TOKEN_LOST);
        }
        return sent;
    }

    private int frames(final int rotation, final boolean waited, final int length) {
        begin(rotation, OTHERS_BUSY, waited);
        int frames = 0;
        while (frames < MAX_MESSAGES && controller.tryConsume(length)) {
            frames++;
        }
        return frames;
    }

    /** All nodes send their full controller. A rotation takes the path latency plus a fixed time per frame. */
    @ParameterizedTest
    @CsvSource({"250, 2000, 1, 1", "3000, 500, 1, 3", "20000, 500, 8, 17"})
    void shouldSendOneLargeFramePerVisitUnlessPathLatencyDominates(
            final long pathUs, final long frameUs, final int least, final int most) {
        long sent = 0;
        int longest = 0;
        for (int rotation = 0; rotation < 640; rotation++) {
            final int frames = frames(rotation, NOT_HELD, LONG);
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
            longest = Math.max(longest, frames(rotation, NOT_HELD, LONG));
            nowNs += 20_000_000;
        }
        assertEquals(3, longest);
    }

    @Test
    void shouldNotLimitSmallFrames() {
        for (int rotation = 2; rotation < 64; rotation++) {
            assertEquals(MAX_MESSAGES, frames(rotation, NOT_HELD, 1500));
            nowNs += 100_000;
        }
    }

    @Test
    void shouldNotMakeALightSenderWaitForTheProbeRotations() {
        for (int rotation = 2; rotation < 200; rotation++) {
            begin(rotation, OTHERS_IDLE, NOT_HELD);
            assertTrue(controller.tryConsume(5000), "rotation " + rotation);
            nowNs += 1_000_000;
        }
    }

    @Test
    void shouldSendImmediatelyWhenTokenWasHeld() {
        assertEquals(1, frames(64, HELD, LONG));
        assertEquals(MAX_MESSAGES, frames(65, HELD, 1500));
    }

    /** Sends as much as the window allows, loses what exceeds the queue with the token, and returns the bytes sent. */
    private int visitThroughQueue(final int rotation, final int queueBytes) {
        begin(rotation, OTHERS_IDLE, NOT_HELD);
        nowNs += 1_000_000;
        final int sent = fill();
        feedback(sent > queueBytes, sent > queueBytes);
        return sent;
    }

    @ParameterizedTest
    @CsvSource({"48000, false", "64000, false", "256000, false", "64000, true"})
    void shouldSeldomOverflowQueueAndFillMostOfIt(final int queueBytes, final boolean mixed) {
        controller.beginRing(mixed, 865, 0, nowNs);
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
            assertFalse(controller.passes(LONG));
        }
        for (; rotation < 700; rotation++) {
            visitThroughQueue(rotation, Integer.MAX_VALUE);
        }
        assertTrue(controller.passes(LONG));
        visitThroughQueue(rotation, LONG - 1);
        assertFalse(controller.passes(LONG));
    }

    @Test
    void shouldServeRetransmitRequestsInEmptyRotation() {
        begin(64, OTHERS_IDLE, NOT_HELD);
        for (int i = 0; i < MAX_MESSAGES; i++) {
            assertTrue(controller.tryRetransmit(1500, /* isLightSender= */ false, /* isStalledAndHeld= */ false));
        }
        assertFalse(controller.tryRetransmit(1500, /* isLightSender= */ false, /* isStalledAndHeld= */ false));
        assertFalse(controller.tryConsume(1));
    }

    /** Every 50th rotation waits for the timer of a C member, and every visit loses a message at random. */
    @Test
    void shouldKeepLongVisitsWhenCorosyncMembersLoseTokens() {
        controller.beginRing(/* hasCMember= */ true, 865, 0, nowNs);
        receiveBufferBytes = 500_000;
        long sent = 0;
        for (int rotation = 0; rotation < 1000; rotation++) {
            begin(rotation, OTHERS_IDLE, NOT_HELD);
            sent += fill();
            final boolean tokenLost = rotation % 50 == 49;
            nowNs += tokenLost ? 865_000_000 : 1_000_000;
            feedback(FRAMES_LOST, tokenLost);
        }
        assertTrue(sent > 1000L * receiveBufferBytes * 9 / 10, "sent=" + sent);
    }

    @Test
    void shouldShrinkInMixedRingWhenRotationsStaySlow() {
        controller.beginRing(/* hasCMember= */ true, 865, 0, nowNs);
        int rotation = 0;
        for (; rotation < 100; rotation++) {
            frames(rotation, NOT_HELD, LONG);
            nowNs += 1_000_000;
        }
        assertEquals(MAX_MESSAGES, frames(rotation++, NOT_HELD, LONG));
        for (; rotation < 108; rotation++) {
            nowNs += 100_000_000;
            frames(rotation, NOT_HELD, LONG);
        }
        assertEquals(1, frames(rotation, NOT_HELD, LONG));
    }

    @Test
    void shouldAllowFramesAsLongAsThePassedBurstsInMixedRing() {
        controller.beginRing(/* hasCMember= */ true, 865, 0, nowNs);
        assertFalse(controller.passes(8000));
        begin(2, OTHERS_IDLE, HELD);
        assertTrue(controller.tryConsume(8000));
        feedback(NO_FRAME_LOST, NO_TOKEN_LOST);
        begin(3, OTHERS_IDLE, HELD);
        assertTrue(controller.passes(8000));
        assertFalse(controller.passes(8001));
    }

    @Test
    void shouldIgnorePlateauAndShortRotationsAfterAStall() {
        controller.beginRing(/* hasCMember= */ true, 865, 0, nowNs);
        final int passed = cleanVisits(4);
        visit(865_000);
        feedback(FRAMES_LOST, TOKEN_LOST);
        visit(20_000);
        visit(20_000);
        visit(20_000);
        assertTrue(visit(20_000) > passed);
    }

    @Test
    void shouldHalveOnceForATailDropAndNotForAnOutage() {
        cleanVisits(5);
        final int full = visit(1000);
        token.entries = 4;
        for (int i = 0; i < token.entries; i++) {
            token.entrySeq[i] = token.seq + 1 + i;
        }
        token.seq += 100;
        controller.onFeedback(token, token.seq, /* wasTokenLost= */ false);
        assertTrue(visit(1000) >= full);
        token.aru++;
        controller.onFeedback(token, token.seq, /* wasTokenLost= */ false);
        final int halved = visit(1000);
        assertTrue(halved < full);
        token.aru++;
        controller.onFeedback(token, token.seq, /* wasTokenLost= */ false);
        assertTrue(visit(1000) >= halved);
    }

    @Test
    void shouldInferNoQueueSizeFromALossInLightLoad() {
        for (final boolean lost : new boolean[] {false, true}) {
            begin(2, OTHERS_IDLE, NOT_HELD);
            assertTrue(controller.tryConsume(100));
            nowNs += 1_000_000;
            feedback(lost, lost);
        }
        assertTrue(cleanVisits(20) > 200_000);
    }

    @Test
    void shouldHalveTheWindowOnOverflow() {
        final int full = cleanVisits(20);
        visit(1000);
        feedback(FRAMES_LOST, TOKEN_LOST);
        assertEquals(full / 2.0, visit(1000), 1400);
    }

    @Test
    void shouldNotTakeAPacedVisitForOneBurst() {
        visit(1000);
        feedback(FRAMES_LOST, NO_TOKEN_LOST);
        final int burst = visit(1000);
        controller.beginBurst();
        fill();
        feedback(NO_FRAME_LOST, NO_TOKEN_LOST);
        visit(1000);
        feedback(FRAMES_LOST, TOKEN_LOST);
        assertEquals(burst, cleanVisits(20), 1400);
    }

    @Test
    void shouldForgetBurstsThatPassedBeforeALoss() {
        cleanVisits(4);
        visit(1000);
        feedback(FRAMES_LOST, NO_TOKEN_LOST);
        receiveBufferBytes = LONG / 2;
        cleanVisits(70);
        assertFalse(controller.passes(LONG));
    }

    @Test
    void shouldLeaveAPlateauThatOverflows() {
        final int plateau = cleanVisits(4);
        for (int i = 0; i < 2; i++) {
            visit(1000);
            feedback(FRAMES_LOST, TOKEN_LOST);
            cleanVisits(1);
        }
        assertTrue(cleanVisits(20) > plateau);
    }

    @Test
    void shouldPaceAtTheFastestRateSinceTheLastLoss() {
        rotations.addSample(1_000_000);
        visit(1100);
        feedback(NO_FRAME_LOST, NO_TOKEN_LOST);
        visit(1100);
        feedback(FRAMES_LOST, TOKEN_LOST);
        visit(1000 + 2520);
        assertEquals(CongestionController.END_OF_VISIT, controller.pacingDelayNs(Long.MAX_VALUE, visitNs));
        feedback(NO_FRAME_LOST, NO_TOKEN_LOST);
        visit(9000);
        feedback(NO_FRAME_LOST, NO_TOKEN_LOST);
        visit(1000);
        assertEquals(100 * (25_200 - 25_500 / 4), controller.pacingDelayNs(Long.MAX_VALUE, visitNs));
    }

    @Test
    void shouldForgetTheMinimumRotationOfASmallerRing() {
        rotations.addSample(10_000);
        controller.beginRing(/* hasCMember= */ false, 865, 0, nowNs);
        assertTrue(cleanVisits(5) > 200_000);
    }

    @Test
    void shouldKeepTheWindowButSplitPacketsAfterAShortHold() {
        final int sent = cleanVisits(4);
        assertTrue(controller.passes(LONG));
        begin(2, OTHERS_IDLE, HELD);
        assertTrue(fill() >= sent);
        assertFalse(controller.passes(LONG));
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
        controller.beginRing(mixed, 865, 0, nowNs);
        begin(2, OTHERS_IDLE, NOT_HELD);
        int served = 0;
        while (served < 100 && controller.tryRetransmit(1500, queued > 0 && queued <= MAX_MESSAGES, stalled)) {
            served++;
        }
        assertEquals(packets, served);
        assertEquals(messages, controller.retransmitLimit(MAX_MESSAGES, queued));
        assertEquals(1, controller.retransmitLimit(1, queued));
    }
}
