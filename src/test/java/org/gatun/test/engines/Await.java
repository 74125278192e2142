package org.gatun.test.engines;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Polls for a condition with a timeout and a diagnostic message. */
public final class Await {
    /**
     * The polling interval is the elapsed time divided by this, clamped to the limits below. It grows because most
     * checks start processes.
     */
    private static final int INTERVAL_DIVISOR = 6;

    private static final long INTERVAL_MIN_MS = 50;
    private static final long INTERVAL_MAX_MS = 250;

    private Await() {}

    /**
     * Waits until {@code problem} is empty.
     *
     * @throws AssertionError on timeout, with the last problem and the diagnosis
     */
    public static void until(
            final String what,
            final Duration timeout,
            final Supplier<Optional<String>> problem,
            final Supplier<String> diagnosis) {
        final long start = System.nanoTime();
        Optional<String> last = problem.get();
        while (last.isPresent()) {
            final Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            if (elapsed.compareTo(timeout) > 0) {
                throw new AssertionError("not within " + timeout.toMillis() + " ms: " + what + "\n" + last.get() + "\n"
                        + diagnosis.get());
            }
            try {
                Thread.sleep(Math.clamp(elapsed.toMillis() / INTERVAL_DIVISOR, INTERVAL_MIN_MS, INTERVAL_MAX_MS));
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + what, e);
            }
            last = problem.get();
        }
    }
}
