package org.gatun.engine.runtime.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ThreadWatchdogTest {
    private int hangs;
    private final ThreadWatchdog watchdog = new ThreadWatchdog(() -> hangs++);

    private void runChecks(final int times) {
        for (int i = 0; i < times; i++) {
            watchdog.check();
        }
    }

    @Test
    void shouldReportHungEngineOnce() {
        watchdog.doWork(0);
        runChecks(ThreadWatchdog.MAX_MISSED_CHECKS);
        assertEquals(0, hangs);
        runChecks(ThreadWatchdog.MAX_MISSED_CHECKS);
        assertEquals(1, hangs, "once");
    }

    @Test
    void shouldTolerateSlowStartupAndHostPause() {
        runChecks(2 * ThreadWatchdog.MAX_MISSED_CHECKS);
        watchdog.doWork(0);
        runChecks(ThreadWatchdog.MAX_MISSED_CHECKS);
        watchdog.doWork(Long.MAX_VALUE);
        runChecks(ThreadWatchdog.MAX_MISSED_CHECKS);
        assertEquals(0, hangs);
    }
}
