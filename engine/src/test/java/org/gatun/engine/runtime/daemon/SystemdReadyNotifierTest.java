package org.gatun.engine.runtime.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class SystemdReadyNotifierTest {
    private static final long S = 1_000_000_000;

    private int result = -LinuxAbi.EAGAIN;
    private int notifications;
    private final SystemdReadyNotifier notifier = new SystemdReadyNotifier(() -> {
        notifications++;
        return result;
    });

    private void assertNotifications(final int times, final long atNs) {
        notifier.doWork(atNs);
        assertEquals(times, notifications);
    }

    @Test
    void shouldRetryUntilNotificationSucceeds() {
        assertNotifications(0, 0);
        notifier.notifyReady();
        assertEquals(0, notifier.nextDeadlineNs(0));
        assertNotifications(1, 0);
        assertNotifications(1, S - 1);
        assertEquals(S, notifier.nextDeadlineNs(S - 1));
        assertNotifications(2, S);
        result = 0;
        assertNotifications(3, 2 * S);
        assertNotifications(3, 3 * S);
        notifier.notifyReady();
        assertNotifications(4, 3 * S);
    }
}
