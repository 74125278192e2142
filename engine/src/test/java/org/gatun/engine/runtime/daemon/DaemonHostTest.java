package org.gatun.engine.runtime.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.gatun.engine.worker.Agent;
import org.junit.jupiter.api.Test;

class DaemonHostTest {
    private int notifications;

    private void assertNotifications(final int times, final Agent notifier, final long atNs) {
        notifier.doWork(atNs);
        assertEquals(times, notifications);
    }

    @Test
    void shouldNotifyTwicePerWatchdogTimeout() {
        final Agent notifier = DaemonHost.keepAlive(() -> notifications++, 10);
        assertNotifications(1, notifier, 100);
        assertEquals(105, notifier.nextDeadlineNs(100));
        assertNotifications(1, notifier, 104);
        assertNotifications(2, notifier, 107);
        assertEquals(112, notifier.nextDeadlineNs(107));
    }

    @Test
    void shouldNotNotifyWhenWatchdogIsDisabled() {
        final Agent notifier = DaemonHost.keepAlive(() -> notifications++, 0);
        assertNotifications(0, notifier, 1_000_000);
        assertEquals(1_000_000 + Agent.MAX_SLEEP_NS, notifier.nextDeadlineNs(1_000_000));
    }
}
