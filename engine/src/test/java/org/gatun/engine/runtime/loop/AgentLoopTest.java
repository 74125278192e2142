package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.worker.Agent;
import org.junit.jupiter.api.Test;

final class AgentLoopTest {
    private static final int SLEEPS = 20;
    private static final long SLEEP_NS = 11_000_000;

    private final DutyCycleTracker tracker = new DutyCycleTracker(new RingCounters());
    private final TimerAgent housekeeper = new TimerAgent();
    private final TimerAgent messagePath = new TimerAgent();
    private long nowNs;
    private final AgentLoop loop = new AgentLoop(
            new VirtualTimeWaiter(), GatunSettings.Idle.BLOCK, tracker, messagePath, List.of(housekeeper));

    /** Counts its calls, does one unit of pending work in each, and has a periodic deadline. */
    private static final class TimerAgent implements Agent {
        private long periodNs = SLEEP_NS;
        private int pending;
        private int calls;

        @Override
        public int doWork(final long nowNs) {
            calls++;
            final int work = Math.min(1, pending);
            pending -= work;
            return work;
        }

        @Override
        public long nextDeadlineNs(final long nowNs) {
            return nowNs + periodNs;
        }
    }

    /** Advances the clock instead of sleeping. */
    private final class VirtualTimeWaiter implements IoWaitStrategy {
        private boolean woken;

        @Override
        public int poll(final long timeoutNs) {
            nowNs += timeoutNs;
            return 0;
        }

        @Override
        public long nanoTime() {
            return nowNs;
        }

        @Override
        public long waitEndNs() {
            return nowNs;
        }

        @Override
        public boolean takeWakeUp() {
            final boolean result = woken;
            woken = false;
            return result;
        }

        @Override
        public void wake() {
            woken = true;
        }

        @Override
        public void close() {}
    }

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
        final StoppingAgent agent = new StoppingAgent();
        try (Poller poller = new Poller()) {
            poller.setClients(new PollerTest.TestClients((data, bits, timeNs) -> {}));
            agent.loop = new AgentLoop(poller, GatunSettings.Idle.BLOCK, tracker, agent, List.of());
            agent.loop.run();
        }
        // A busy machine may make some cycles slow, but not all of them.
        assertTrue(
                tracker.slowCycles() >= 1 && tracker.slowCycles() <= SLEEPS,
                () -> tracker.slowCycles() + " slow cycles");
        assertTrue(tracker.maxCycleTimeUs() >= SLEEP_NS / 1000, () -> tracker.maxCycleTimeUs() + " us");
    }

    @Test
    void shouldRunHousekeepingAtStartAndThenOnlyWhenDue() {
        messagePath.periodNs = 2 * SLEEP_NS;
        messagePath.pending = 2;
        assertEquals(List.of(1, 0, 0), housekeepingCalls(0, 0, SLEEP_NS - 1));
        assertEquals(1, loop.timeoutNs(nowNs));
        assertEquals(List.of(1, 0), housekeepingCalls(1, 1));
        assertEquals(5, messagePath.calls);
    }

    @Test
    void shouldRunHousekeepingAfterTheMessagePath() {
        final List<Integer> messagePathCalls = new ArrayList<>();
        final Agent observer = timeNs -> {
            messagePathCalls.add(messagePath.calls);
            return 0;
        };
        final AgentLoop observed = new AgentLoop(
                new VirtualTimeWaiter(), GatunSettings.Idle.BLOCK, tracker, messagePath, List.of(observer));
        observed.runCycle(0);
        assertEquals(List.of(1), messagePathCalls);
    }

    @Test
    void shouldRunHousekeepingOnceAfterAWakeUp() {
        loop.runCycle(0);
        loop.wake();
        assertEquals(List.of(1, 0), housekeepingCalls(0, 0));
    }

    @Test
    void shouldRunHousekeepingAgainWithoutSleepingAfterItDidWork() {
        housekeeper.pending = 2;
        assertEquals(1, loop.runCycle(0));
        assertEquals(0, loop.timeoutNs(nowNs));
        assertEquals(List.of(1, 1, 0), housekeepingCalls(0, 0, 0));
        assertEquals(SLEEP_NS, loop.timeoutNs(nowNs));
    }

    @Test
    void shouldSleepUntilTheEarliestDeadlineButNotLongerThanTheMaximum() {
        housekeeper.periodNs = 2 * Agent.MAX_SLEEP_NS;
        loop.runCycle(0);
        assertEquals(SLEEP_NS, loop.timeoutNs(nowNs));
        messagePath.periodNs = 2 * Agent.MAX_SLEEP_NS;
        assertEquals(Agent.MAX_SLEEP_NS, loop.timeoutNs(nowNs));
    }

    /** Runs one cycle after each sleep, and returns how often each cycle called the housekeeping agent. */
    private List<Integer> housekeepingCalls(final long... sleepsNs) {
        final List<Integer> calls = new ArrayList<>();
        for (final long sleepNs : sleepsNs) {
            housekeeper.calls = 0;
            loop.runCycle(sleepNs);
            calls.add(housekeeper.calls);
        }
        return calls;
    }
}
