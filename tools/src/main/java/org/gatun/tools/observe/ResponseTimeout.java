package org.gatun.tools.observe;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/**
 * Detects a hung engine during a query of many requests that runs on another thread. The timeout restarts with each
 * response. It is counted in short waits and not by the clock, so that a pause of this process is not attributed to the
 * engine. Thread-safe.
 */
public final class ResponseTimeout {
    private static final long WAIT_MS = 10;

    private final long maxIdleWaits;
    private final AtomicLong responses = new AtomicLong();

    /** Creates a timeout that allows the given time for each response. */
    public ResponseTimeout(final Duration timeout) {
        maxIdleWaits = timeout.toMillis() / WAIT_MS;
    }

    /** Records that the engine has responded. */
    public void onResponse() {
        responses.incrementAndGet();
    }

    /**
     * Waits for the result of a query that calls {@link #onResponse}.
     *
     * @throws CsException with the query's error, or with TIMEOUT if the engine has stopped responding
     */
    public <T> T await(final Future<T> query) throws CsException {
        long seen = responses.get();
        long idleWaits = 0;
        while (true) {
            try {
                return query.get(WAIT_MS, TimeUnit.MILLISECONDS);
            } catch (final TimeoutException e) {
                final long now = responses.get();
                idleWaits = now == seen ? idleWaits + 1 : 0;
                seen = now;
                if (idleWaits >= maxIdleWaits) {
                    throw new CsException("engine", CsError.TIMEOUT);
                }
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CsException("engine", CsError.INTERRUPT);
            } catch (final ExecutionException e) {
                if (e.getCause() instanceof final CsException failure) {
                    throw new CsException("engine", failure.error());
                }
                throw new IllegalStateException(e.getCause());
            }
        }
    }
}
