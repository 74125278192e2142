package org.gatun.tools.demo;

import java.time.Duration;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.gatun.tools.cli.ToolFailure;

/** Prints the demo's progress with elapsed times, and waits for conditions. Thread-safe. */
final class DemoConsole {
    private static final long INTERVAL_MS = 5;

    private final long startNs = System.nanoTime();

    synchronized void print(final String format, final Object... arguments) {
        System.out.printf(
                Locale.ROOT, "%6.2f s  %s%n", seconds(startNs), String.format(Locale.ROOT, format, arguments));
    }

    static double seconds(final long sinceNs) {
        return (System.nanoTime() - sinceNs) / 1e9;
    }

    /**
     * Waits until a condition holds.
     *
     * @throws ToolFailure on timeout, with the condition's description and the current state
     */
    static void await(
            final String what,
            final Duration timeout,
            final BooleanSupplier condition,
            final Supplier<String> currentState)
            throws InterruptedException {
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new ToolFailure("timed out after " + timeout.toSeconds() + " s waiting until " + what + "; "
                        + currentState.get());
            }
            Thread.sleep(INTERVAL_MS);
        }
    }
}
