package org.gatun.sim.evs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Tests the cost of recording. */
final class RecordingTest {
    private static final int EVENTS = 20_000;

    private final Trace trace = new Trace();

    private void record() {
        final ProcessTrace process = trace.process(1);
        process.regular(1, 4, 1, 2);
        for (int i = 0; i < EVENTS; i += 4) {
            process.token(1, 4, i, i, i);
            process.send(1, i, i, false, i);
            process.passToken(1, 4, i + 1, i, i);
            process.deliver(1, 1, i, i, i);
        }
    }

    /** Unless its buffer has to grow, a run allocates only for its configuration. */
    @Test
    void shouldNotAllocatePerEvent() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long best = Long.MAX_VALUE;
        for (int run = 0; run < 20; run++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            record();
            best = Math.min(best, threads.getCurrentThreadAllocatedBytes() - before);
            assertEquals((run + 1) * (EVENTS + 1), trace.process(1).size());
        }
        assertTrue(best < EVENTS, "allocated for " + EVENTS + " events: " + best);
    }
}
