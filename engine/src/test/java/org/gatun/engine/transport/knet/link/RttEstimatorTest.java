package org.gatun.engine.transport.knet.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class RttEstimatorTest {
    private static final long MS = 1_000_000;

    private final RttEstimator estimator = new RttEstimator();

    private long standingMsAfterEcho(final long sentMs, final long nowMs) {
        estimator.onEcho(sentMs * MS, nowMs * MS);
        return estimator.standingNs() / MS;
    }

    @Test
    void shouldReportAQueueFromItsSecondReplyUntilItHasDrained() {
        standingMsAfterEcho(0, 1);
        assertEquals(1, standingMsAfterEcho(1000, 1300));
        assertEquals(300, standingMsAfterEcho(2000, 2400));
        assertEquals(2, standingMsAfterEcho(3000, 3002));
    }

    @Test
    void shouldNotTakeTheRepliesAfterAPauseForAQueue() {
        standingMsAfterEcho(0, 1);
        assertEquals(1, standingMsAfterEcho(1000, 2800));
        assertEquals(1, standingMsAfterEcho(2000, 2801));
        assertEquals(1, standingMsAfterEcho(3000, 3001));
    }
}
