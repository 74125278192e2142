package org.gatun.tools.observe;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.gatun.client.CsException;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.ipc.api.CsError;

/**
 * Detects a hung engine during a query of many requests that runs on another thread. The timeout restarts with each
 * response. It is counted in short waits and not by the clock, so that a pause of this process is not attributed to the
 * engine. An engine that gets CPU time is taken for slow, and may take {@value #MAX_PERIODS} times as long. Thread-safe.
 */
final class ResponseTimeout {
    private static final long WAIT_MS = 10;
    /** A thread in an endless loop gets CPU time too. */
    private static final int MAX_PERIODS = 12;

    private final Supplier<String> engineActivity;
    private final long maxIdleWaits;
    private final AtomicLong responses = new AtomicLong();
    private volatile Path queryThreadStat;

    /** Creates a timeout that allows the given time for each response; see {@link EngineActivity#sample}. */
    ResponseTimeout(final Duration timeout, final Supplier<String> engineActivity) {
        this.engineActivity = engineActivity;
        maxIdleWaits = timeout.toMillis() / WAIT_MS;
    }

    /**
     * Registers the calling platform thread as the one that runs the query. The timeout does not advance while that
     * thread runs or waits for a CPU: on a slow host, it loads classes for seconds before its first request.
     */
    void onQueryStart() {
        try {
            queryThreadStat = Path.of("/proc/thread-self/stat").toRealPath();
        } catch (final IOException e) {
            // Without /proc, all waits count.
            queryThreadStat = null;
        }
    }

    /** Asks the kernel, because the JVM also reports a thread that is blocked in a system call as runnable. */
    private boolean isQueryThreadRunnable() {
        final Path stat = queryThreadStat;
        return stat != null && TextFiles.readOrEmpty(stat).contains(") R ");
    }

    /** Records that the engine has responded. */
    void onResponse() {
        responses.incrementAndGet();
    }

    /**
     * Waits for the result of a query that calls {@link #onResponse}.
     *
     * @throws CsException with the query's error, or with TIMEOUT if the engine has stopped responding
     */
    <T> T await(final Future<T> query) throws CsException {
        long seen = responses.get();
        long idleWaits = 0;
        String activity = "";
        while (true) {
            try {
                return query.get(WAIT_MS, TimeUnit.MILLISECONDS);
            } catch (final TimeoutException e) {
                final long now = responses.get();
                if (now != seen) {
                    idleWaits = 0;
                } else if (!isQueryThreadRunnable()) {
                    idleWaits++;
                    if (idleWaits % maxIdleWaits == maxIdleWaits / 4) {
                        activity = engineActivity.get();
                    } else if (idleWaits % maxIdleWaits == 0
                            && (idleWaits == MAX_PERIODS * maxIdleWaits || activity.equals(engineActivity.get()))) {
                        throw new CsException("engine", CsError.TIMEOUT);
                    }
                }
                seen = now;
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
