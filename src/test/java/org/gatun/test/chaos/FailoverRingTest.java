package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A short run of {@code bin/chaos failover}, in which only one engine uses the compiler C2. */
@Tag("interop")
@Tag("full")
@Tag("latency")
final class FailoverRingTest {
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepItsRingAndExcludeDeadHostWithinOneSecond() throws IOException {
        try (FailoverRing ring = new FailoverRing(FailoverRing.TOKEN_MS, System.out::println)) {
            ring.useC2InOneEngine();
            ring.run(Duration.ofSeconds(45));
            final long failoverMs = ring.killHost();
            assertTrue(failoverMs > FailoverRing.TOKEN_MS && failoverMs < 1000, failoverMs + " ms");
        }
    }
}
