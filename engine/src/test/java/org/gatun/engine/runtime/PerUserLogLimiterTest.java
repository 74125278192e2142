package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PerUserLogLimiterTest {
    private final PerUserLogLimiter lines = new PerUserLogLimiter();
    private final List<String> written = new ArrayList<>();

    @Test
    void shouldLimitMessagesPerUser() {
        for (int i = 0; i < 1000; i++) {
            lines.write(1000, written::add);
        }
        assertEquals(10, written.size());
        lines.write(1001, written::add);
        assertEquals(11, written.size());
    }

    @Test
    void shouldLimitMessagesWhenUserHasManyUids() {
        for (int i = 0; i < 100_000; i++) {
            lines.write(i % 65_536, written::add);
        }
        assertTrue(written.size() < 100, () -> written.size() + " lines");
    }
}
