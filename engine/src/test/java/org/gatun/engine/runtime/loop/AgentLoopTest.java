package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.worker.Agent;
import org.junit.jupiter.api.Test;

final class AgentLoopTest {
    private static final int SLEEPS = 20;
    private static final long SLEEP_NS = 11_000_000;

    /** Stops the loop after a number of cycles, the last of which takes as long as a sleep. */
    private static final class StoppingAgent implements Agent {
        private AgentLoop loop;
        private int cycles;

        @Override
        public int doWork(final long nowNs) {
            if (++cycles > SLEEPS) {
                LockSupport.parkNanos(SLEEP_NS);
                loop.stop();
            }
            return 0;
        }

        @Override
        public long nextDeadlineNs(final long nowNs) {
            return nowNs + SLEEP_NS;
        }
    }

    @Test
    void shouldExcludeSleepFromCycleTime() {
        final DutyCycleTracker tracker = new DutyCycleTracker();
        final StoppingAgent agent = new StoppingAgent();
        try (Poller poller = new Poller()) {
            agent.loop = new AgentLoop(poller, System::nanoTime, GatunSettings.Idle.BLOCK, tracker, agent);
            agent.loop.run();
        }
        // A busy machine may make some cycles slow, but not all of them.
        assertTrue(
                tracker.slowCycles() >= 1 && tracker.slowCycles() <= SLEEPS,
                () -> tracker.slowCycles() + " slow cycles");
        assertTrue(tracker.maxCycleTimeUs() >= SLEEP_NS / 1000, () -> tracker.maxCycleTimeUs() + " us");
    }
}
