package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.runtime.journal.JournalRecorder;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.stats.RingStallTimer;
import org.junit.jupiter.api.Test;

class RingEventLoggerTest {
    private final TotemParameters parameters = new TotemParametersBuilder(2).build(7);
    private final RingEventLogger ringLog = new RingEventLogger(
            () -> parameters,
            new JournalRecorder(null, new RingStallTimer(), () -> parameters, () -> 0, () -> 0),
            () -> {},
            _ -> {});

    @Test
    void shouldLogMembershipWithIdAndFields() {
        try (LogCapture log = new LogCapture("TOTEM")) {
            ringLog.membershipFormed(new RingId(7, 12), new int[] {7}, new int[0], new int[] {8, 9}, new int[] {9});
            assertEquals(List.of("membership-changed ring=7.c left=8 9", "member-lost nodes=9"), log.takeIds());
        }
    }

    @Test
    void shouldRateLimitInvalidFrames() {
        try (LogCapture log = new LogCapture("TOTEM")) {
            ringLog.badFrame(3);
            ringLog.badFrame(4);
            assertEquals(List.of("invalid-frame length=3 count=1"), log.takeIds());
        }
    }
}
