package org.gatun.engine.totem.srp.ordering;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
}
