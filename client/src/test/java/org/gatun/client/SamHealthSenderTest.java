package org.gatun.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SamHealthSenderTest {
    private final Semaphore sent = new Semaphore(0);

    private boolean send() {
        sent.release();
        return true;
    }

    @Test
    void shouldSendFourTimesPerCheckAndStopForGoodWhenUnhealthy() throws InterruptedException {
        final AtomicInteger checks = new AtomicInteger();
        try (SamHealthSender sender = new SamHealthSender(this::send, 4)) {
            sender.setHealthCheck(() -> checks.incrementAndGet() < 3);
            assertFalse(sent.tryAcquire(50, TimeUnit.MILLISECONDS));
            sender.setRunning(true);
            assertTrue(sent.tryAcquire(12, 20, TimeUnit.SECONDS));
            sender.setRunning(false);
            sender.setRunning(true);
            assertFalse(sent.tryAcquire(50, TimeUnit.MILLISECONDS));
        }
    }
}
