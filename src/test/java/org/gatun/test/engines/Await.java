package org.gatun.test.engines;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * Polls for conditions with Awaitility. A condition is checked at once, and always on the calling thread, which may be
 * in a host's network namespace or own a client. An exception from it ends the wait, and so does an interrupt.
 * Thread-safe.
 */
public final class Await {
    /** The timeout for anything that must eventually happen. It is no promise of the product. */
    public static final Duration TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(60));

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
     * @throws AssertionError after {@link #TIMEOUT}, with the last problem and the diagnosis
     */
    public static void until(
            final String what, final Supplier<Optional<String>> problem, final Supplier<String> diagnosis) {
        until(what, TIMEOUT, problem, diagnosis);
    }

    /**
     * Like {@link #until(String, Supplier, Supplier)}, with another timeout.
     *
     * @param timeout a bound that the test asserts, or a long timeout from {@link TimeoutFactor#scale}
     */
    public static void until(
            final String what,
            final Duration timeout,
            final Supplier<Optional<String>> problem,
            final Supplier<String> diagnosis) {
        require(what, timeout, poll(timeout, backoff(), problem::get), diagnosis);
    }

    /** Like {@link #until(String, Supplier, Supplier)}, for a condition whose description says enough. */
    public static void untilTrue(
            final String what, final Callable<Boolean> condition, final Supplier<String> diagnosis) {
        require(what, TIMEOUT, poll(TIMEOUT, backoff(), problemOf(condition)), diagnosis);
    }

    /**
     * Dispatches a client's callbacks until a condition holds.
     *
     * @param dispatch waits briefly for callbacks and runs them; returns a negative number on an error
     * @throws AssertionError on such an error, or after {@link #TIMEOUT}
     */
    public static void dispatchingUntil(
            final String what,
            final IntSupplier dispatch,
            final Callable<Boolean> condition,
            final Supplier<String> diagnosis) {
        final Callable<Boolean> step = () -> {
            if (condition.call()) {
                return true;
            }
            final int result = dispatch.getAsInt();
            if (result < 0) {
                throw new AssertionError("dispatch=" + result + " while waiting for " + what + "\n" + diagnosis.get());
            }
            return false;
        };
        require(what, TIMEOUT, poll(TIMEOUT, () -> Duration.ZERO, problemOf(step)), diagnosis);
    }

    /**
     * Checks a condition at a fixed interval, for a caller to which a timeout is a result.
     *
     * @return false on timeout
     */
    public static boolean holdsWithin(
            final Duration timeout, final Duration interval, final Callable<Boolean> condition) {
        return poll(timeout, () -> interval, problemOf(condition)).isEmpty();
    }

    private static Callable<Optional<String>> problemOf(final Callable<Boolean> condition) {
        return () -> condition.call() ? Optional.empty() : Optional.of("not yet");
    }

    private static Supplier<Duration> backoff() {
        final long startNs = System.nanoTime();
        return () -> {
            final long elapsedMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
            return Duration.ofMillis(Math.clamp(elapsedMs / INTERVAL_DIVISOR, INTERVAL_MIN_MS, INTERVAL_MAX_MS));
        };
    }

    /** Returns the result of the last check. */
    private static Optional<String> poll(
            final Duration timeout, final Supplier<Duration> interval, final Callable<Optional<String>> problem) {
        final AtomicReference<Optional<String>> last = new AtomicReference<>();
        try {
            Awaitility.await()
                    .pollInSameThread()
                    // These may belong to any of the tests that run concurrently.
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval((_, _) -> interval.get())
                    .atMost(timeout)
                    .until(() -> {
                        last.set(problem.call());
                        // Awaitility would sleep on, long after JUnit has given up the test.
                        if (last.get().isPresent() && Thread.currentThread().isInterrupted()) {
                            throw new IllegalStateException(
                                    "interrupted while waiting: " + last.get().get());
                        }
                        return last.get().isEmpty();
                    });
            return Optional.empty();
        } catch (final ConditionTimeoutException e) {
            // Awaitility also throws this if the check that succeeded has ended after the timeout.
            return last.get();
        }
    }

    private static void require(
            final String what,
            final Duration timeout,
            final Optional<String> problem,
            final Supplier<String> diagnosis) {
        if (problem.isPresent()) {
            throw new AssertionError("not within " + timeout.toMillis() + " ms: " + what + "\n" + problem.get() + "\n"
                    + diagnosis.get());
        }
    }
}
