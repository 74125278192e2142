package org.gatun.client;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A background thread that sends SAM health checks on behalf of the application. Thread-safe. */
final class SamHealthSender implements AutoCloseable {
    private static final int CHECKS_PER_INTERVAL = 4;

    private final BooleanSupplier send;
    private final long pauseNs;
    private volatile BooleanSupplier healthCheck = () -> true;
    private boolean isRunning;
    private boolean isClosed;

    /**
     * Starts the thread.
     *
     * @param send sends one health check and returns whether it succeeded
     */
    SamHealthSender(final BooleanSupplier send, final int intervalMs) {
        this.send = send;
        pauseNs = Math.max(1, TimeUnit.MILLISECONDS.toNanos(intervalMs) / CHECKS_PER_INTERVAL);
        Thread.ofPlatform().name("sam-health").daemon().start(this::serve);
    }

    /** Sets the callback that decides whether the application is healthy. */
    void setHealthCheck(final BooleanSupplier isHealthy) {
        healthCheck = isHealthy;
    }

    /** Resumes or suspends the sending of health checks. */
    synchronized void setRunning(final boolean enabled) {
        isRunning = enabled;
        notifyAll();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    private void serve() {
        int sent = 0;
        while (awaitNextSend()) {
            if (send.getAsBoolean()) {
                sent++;
            }
            if (sent == CHECKS_PER_INTERVAL) {
                sent = 0;
                if (!isHealthy()) {
                    return;
                }
            }
        }
    }

    private boolean isHealthy() {
        try {
            return healthCheck.getAsBoolean();
        } catch (final RuntimeException e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            return false;
        }
    }

    /**
     * Waits until sending has been enabled for a quarter of the interval.
     *
     * @return false if closed or interrupted
     */
    private synchronized boolean awaitNextSend() {
        try {
            do {
                while (!isRunning && !isClosed) {
                    wait();
                }
                final long beganNs = System.nanoTime();
                for (long left = pauseNs;
                        left > 0 && isRunning && !isClosed;
                        left = pauseNs - (System.nanoTime() - beganNs)) {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                }
            } while (!isRunning && !isClosed);
            return !isClosed;
        } catch (final InterruptedException e) {
            // The application interrupted this thread, through its thread group, to stop it.
            return false;
        }
    }
}
