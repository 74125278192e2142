package org.gatun.engine.runtime.stats;

import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.stats.SchedulingMisses;
import org.gatun.engine.worker.Agent;
import org.slf4j.Logger;

/**
 * Detects that the ring thread was not scheduled for most of a token timeout, and reports it in the log, with the
 * cause if known, and in {@link SchedulingMisses}. Checks three times per token timeout and does not affect the ring.
 */
public final class SchedulingMonitor implements Agent {
    private static final Logger LOG = Loggers.get("MAIN");
    private static final long NANOS_PER_MS = 1_000_000;
    private static final double THRESHOLD = 0.8;
    private static final int CHECKS_PER_TIMEOUT = 3;

    private final IntSupplier tokenMs;
    private final SchedulingMisses misses;
    private final Executor background;
    /** Whether a baseline sample is queued. A blocked executor must not accumulate them. */
    private final AtomicBoolean sampling = new AtomicBoolean();

    private SchedulingDelayAnalyzer causes;
    private long lastCheckNs;
    private long thresholdNs;
    private long deadlineNs;

    /**
     * Creates the monitor.
     *
     * @param tokenMs supplies the effective token timeout
     * @param background a single-threaded executor that may block on file I/O
     */
    public SchedulingMonitor(final IntSupplier tokenMs, final SchedulingMisses misses, final Executor background) {
        this.tokenMs = tokenMs;
        this.misses = misses;
        this.background = background;
    }

    @Override
    public int doWork(final long nowNs) {
        if (causes == null) {
            causes = SchedulingDelayAnalyzer.ofThisThread();
            scheduleNextCheck(nowNs);
        }
        if (deadlineNs - nowNs > 0) {
            return 0;
        }
        final long pauseNs = nowNs - lastCheckNs;
        if (pauseNs > thresholdNs) {
            final long atMs = System.currentTimeMillis();
            final String pause = milliseconds(pauseNs);
            final String threshold = milliseconds(thresholdNs);
            final long dueNs = deadlineNs;
            background.execute(() -> {
                final String cause = causes.explain(nowNs - pauseNs, dueNs, nowNs);
                LOG.warn(
                        "Corosync main process was not scheduled (@{}) for {} ms (threshold is {} ms). {}",
                        atMs,
                        pause,
                        threshold,
                        cause);
            });
            misses.add(atMs, pauseNs / (float) NANOS_PER_MS);
        }
        scheduleNextCheck(nowNs);
        return 0;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return causes != null ? deadlineNs : nowNs;
    }

    private static String milliseconds(final long ns) {
        return String.format(Locale.ROOT, "%.4f", ns / (double) NANOS_PER_MS);
    }

    private void scheduleNextCheck(final long nowNs) {
        if (sampling.compareAndSet(false, true)) {
            background.execute(() -> {
                sampling.set(false);
                causes.sample();
            });
        }
        final long tokenNs = tokenMs.getAsInt() * NANOS_PER_MS;
        lastCheckNs = nowNs;
        thresholdNs = (long) (tokenNs * THRESHOLD);
        deadlineNs = nowNs + tokenNs / CHECKS_PER_TIMEOUT;
    }
}
