package org.gatun.client;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Sends SAM health checks from a background thread, on behalf of the application. Calls must be serialized. */
final class SamHealthSender implements AutoCloseable {
    private static final int CHECKS_PER_INTERVAL = 4;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("sam-health").daemon().factory());
    private final BooleanSupplier send;
    private final long pauseNs;
    private volatile BooleanSupplier healthCheck = () -> true;
    private @Nullable Future<?> task;
    /** Confined to the timer's thread, like {@link #isHealthy}. */
    private int sent;

    private boolean isHealthy = true;

    /** Creates a sender. {@code send} sends one health check and returns whether it succeeded. */
    SamHealthSender(final BooleanSupplier send, final int intervalMs) {
        this.send = send;
        pauseNs = Math.max(1, TimeUnit.MILLISECONDS.toNanos(intervalMs) / CHECKS_PER_INTERVAL);
    }

    /** Sets the callback that decides whether the application is healthy. */
    void setHealthCheck(final BooleanSupplier check) {
        healthCheck = check;
    }

    /** Resumes or suspends the sending of health checks. */
    void setRunning(final boolean enabled) {
        if (task != null) {
            task.cancel(false);
        }
        task = enabled ? timer.scheduleWithFixedDelay(this::tick, pauseNs, pauseNs, TimeUnit.NANOSECONDS) : null;
    }

    @Override
    public void close() {
        timer.shutdown();
    }

    private void tick() {
        if (isHealthy && send.getAsBoolean() && ++sent == CHECKS_PER_INTERVAL) {
            sent = 0;
            try {
                isHealthy = healthCheck.getAsBoolean();
            } catch (final RuntimeException | Error e) {
                isHealthy = false;
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            }
        }
    }
}
