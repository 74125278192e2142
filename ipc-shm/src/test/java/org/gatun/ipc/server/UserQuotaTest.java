package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class UserQuotaTest {
    private static final int ROOT = 0;

    private final UserQuota quota = new UserQuota(800);

    private int acquireAll(final int uid) {
        int count = 0;
        while (quota.tryAcquire(uid, 1)) {
            count++;
        }
        return count;
    }

    @Test
    void shouldLimitUserToHalfOfRemainderAndReserveQuarterForRoot() {
        assertEquals(300, acquireAll(1000));
        assertEquals(150, acquireAll(1001));
        for (int uid = 1002; uid < 2000; uid++) {
            acquireAll(uid);
        }
        assertTrue(acquireAll(ROOT) >= 200);
        assertFalse(quota.tryAcquire(ROOT, 1));
    }

    @Test
    void shouldRestoreQuotaOnRelease() {
        assertTrue(quota.tryAcquire(1000, 300));
        assertFalse(quota.tryAcquire(1000, 1));
        quota.release(1000, 300);
        assertTrue(quota.tryAcquire(1000, 300));
    }
}
