package org.gatun.engine.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RateLimiterTest {
    @Test
    void shouldPermitOneMessagePerIntervalAndCountSuppressed() {
        final RateLimiter limit = new RateLimiter(100);
        assertTrue(limit.permits(Long.MAX_VALUE - 10));
        assertFalse(limit.permits(Long.MAX_VALUE));
        assertFalse(limit.permits(Long.MIN_VALUE + 10));
        assertTrue(limit.permits(Long.MIN_VALUE + 100));
        assertEquals(2, limit.takeSuppressed());
        assertEquals(0, limit.takeSuppressed());
    }

    @Test
    void shouldPermitConfiguredBurstPerInterval() {
        final RateLimiter limit = new RateLimiter(2, 100);
        assertTrue(limit.permits(0));
        assertTrue(limit.permits(99));
        assertFalse(limit.permits(99));
        assertTrue(limit.permits(100));
        assertEquals(1, limit.takeSuppressed());
    }

    @Test
    void shouldLimitEachKeySeparately() {
        final RateLimiter limit = new RateLimiter(100);
        assertTrue(limit.forKey("a", 2, 0).permits(0));
        assertTrue(limit.forKey("b", 2, 0).permits(0));
        assertFalse(limit.forKey("a", 2, 0).permits(0));
        assertEquals(0, limit.forKey("b", 2, 0).takeSuppressed());
        assertEquals(1, limit.forKey("a", 2, 100).takeSuppressed());
    }

    @Test
    void shouldShareOneLimitAmongExcessKeysUntilOthersExpire() {
        final RateLimiter limit = new RateLimiter(100);
        for (int key = 0; key < 1000; key++) {
            assertEquals(key < 3, limit.forKey(key, 2, 0).permits(0), "key " + key);
        }
        assertTrue(limit.forKey("a", 2, 100).permits(100));
        assertTrue(limit.forKey("b", 2, 100).permits(100));
    }
}
