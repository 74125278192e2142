package org.gatun.test.engines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks where {@link Await} differs from the defaults of Awaitility. */
final class AwaitTest {
    private static final Duration SHORT = Duration.ofMillis(20);

    @Test
    void shouldCheckOnTheCallingThreadAndLeaveUncaughtExceptionsAlone() {
        final Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        final List<Thread> threads = new ArrayList<>();

        Await.untilTrue(
                "three checks",
                () -> {
                    assertSame(handler, Thread.getDefaultUncaughtExceptionHandler());
                    threads.add(Thread.currentThread());
                    return threads.size() == 3;
                },
                () -> "");

        assertEquals(Collections.nCopies(3, Thread.currentThread()), threads);
    }

    @Test
    void shouldReportTheLastProblemAndTheDiagnosis() {
        final AssertionError error = assertThrows(
                AssertionError.class, () -> Await.until("a ring", SHORT, () -> Optional.of("alone"), () -> "the log"));

        assertEquals("not within 20 ms: a ring\nalone\nthe log", error.getMessage());
        assertFalse(Await.holdsWithin(SHORT, Duration.ZERO, () -> false));
    }

    @Test
    void shouldAcceptASlowCheckThatSucceeds() {
        assertTrue(Await.holdsWithin(SHORT, Duration.ZERO, () -> {
            Thread.sleep(SHORT.multipliedBy(3));
            return true;
        }));
    }

    @Test
    void shouldFailAtOnceOnADispatchError() {
        final AssertionError error = assertThrows(
                AssertionError.class, () -> Await.dispatchingUntil("a view", () -> -2, () -> false, () -> "the log"));

        assertEquals("dispatch=-2 while waiting for a view\nthe log", error.getMessage());
    }

    @Test
    void shouldStopWhenInterrupted() {
        Thread.currentThread().interrupt();
        try {
            assertThrows(IllegalStateException.class, () -> Await.untilTrue("nothing", () -> false, () -> ""));
        } finally {
            assertTrue(Thread.interrupted());
        }
    }
}
