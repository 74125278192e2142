package org.gatun.engine.config;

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
        assertFalse(limit.isIntervalOver(99));
        assertTrue(limit.isIntervalOver(100));
        assertTrue(limit.permits(100));
        assertEquals(1, limit.takeSuppressed());
    }
}
