package org.gatun.tools.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

final class ResponseTimeoutTest {
    private boolean isEngineRunning;
    private long engineCpuTime;
    private final ResponseTimeout timeout =
            new ResponseTimeout(Duration.ofSeconds(1), () -> "" + (isEngineRunning ? ++engineCpuTime : engineCpuTime));

    /** Returns a query in virtual time that takes a minute, and gets a response at the given interval. */
    private CompletableFuture<String> query(final long intervalMs) {
        return new CompletableFuture<>() {
            private long elapsedMs;

            @Override
            public String get(final long time, final TimeUnit unit) throws TimeoutException {
                elapsedMs += unit.toMillis(time);
                if (elapsedMs % intervalMs == 0) {
                    timeout.onResponse();
                }
                if (elapsedMs < 60_000) {
                    throw new TimeoutException();
                }
                return "result";
            }
        };
    }

    @Test
    void shouldWaitWhileTheEngineResponds() throws CsException {
        assertEquals("result", timeout.await(query(900)));
    }

    @Test
    void shouldNotCountTimeInWhichTheQueryThreadIsRunning() throws CsException {
        timeout.onQueryStart();
        assertEquals("result", timeout.await(query(1100)));
    }

    @Test
    void shouldTimeOutWhileTheQueryThreadIsBlocked() {
        final CompletableFuture<String> response = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            timeout.onQueryStart();
            response.completeOnTimeout("late", 1, TimeUnit.MINUTES).join();
        });
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(CsException.class, () -> timeout.await(response)).error());
        response.complete("result");
    }

    @Test
    void shouldWaitTwelveTimesAsLongForAnEngineThatGetsCpuTime() throws CsException {
        isEngineRunning = true;
        assertEquals("result", timeout.await(query(11_900)));
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(CsException.class, () -> timeout.await(query(12_100)))
                        .error());
    }

    @Test
    void shouldTimeOutWhenOneResponseIsLate() {
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(CsException.class, () -> timeout.await(query(1100)))
                        .error());
    }
}
