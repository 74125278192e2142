package org.gatun.engine.runtime.logging;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log destination with its own queue and thread, so that a stalled reader or a hung disk delays only this
 * destination. When the queue is full, messages are dropped, and the number dropped is logged later.
 */
final class LogOutput {
    /** Writes messages to the destination. Called on the output's thread, which it may block indefinitely. */
    @FunctionalInterface
    interface Sink {
        void write(LogLine line) throws IOException;

        /** Reopens the destination after log rotation. */
        default void reopen() throws IOException {}

        default void close() throws IOException {}
    }

    /** The maximum number of messages per template and interval in a rate-limited output. */
    static final int LINES_PER_TEMPLATE = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));
    private static final String LOST = "Dropped {} log messages for {}: the output was too slow or not writable";
    private static final int LINES_MAX = 8192;
    /** The maximum number of templates tracked. The engine has fewer, but libraries may generate theirs dynamically. */
    private static final int TEMPLATES_MAX = 2000;

    /**
     * Holds messages and control tasks. Lock-free, because the engine could otherwise block on a lock holder that it
     * has preempted.
     */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();

    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicLong lost = new AtomicLong();
    private final RateLimiter failures = new RateLimiter();
    private final RateLimiter losses = new RateLimiter();
    private final RateLimiter templates = new RateLimiter(LINES_PER_TEMPLATE, RateLimiter.DEFAULT_INTERVAL_NS);
    private final String name;
    private final boolean isRateLimited;
    private final Sink sink;
    private final Thread thread;
    private volatile boolean started;
    private boolean failing;
    private boolean closed;

    /**
     * Creates the output and starts its thread.
     *
     * @param name the output's name in log messages
     * @param isRateLimited whether to limit each template, since clients and peers can trigger most messages at will
     */
    LogOutput(final String name, final boolean isRateLimited, final Sink sink) {
        this.name = name;
        this.isRateLimited = isRateLimited;
        this.sink = sink;
        thread = Thread.ofPlatform().name("log: " + name).daemon().unstarted(this::run);
        start();
    }

    private synchronized void start() {
        if (!started) {
            try {
                thread.start();
                started = true;
            } catch (final OutOfMemoryError e) {
                // Thread creation failed. Messages stay queued, and the next one retries.
                return;
            }
        }
    }

    /** Queues a message, or drops it if the queue is full. Thread-safe and non-blocking. */
    void add(final LogLine line) {
        if (queued.get() < LINES_MAX) {
            put(line);
        } else {
            lost.incrementAndGet();
        }
    }

    /** Queues a task to run after all messages queued so far. Thread-safe and non-blocking. */
    Future<?> execute(final Callable<?> action) {
        final FutureTask<?> task = new FutureTask<>(action);
        put(task);
        return task;
    }

    private void put(final Object next) {
        queued.incrementAndGet();
        queue.add(next);
        if (!started) {
            start();
        }
        LockSupport.unpark(thread);
    }

    /** Reopens the destination after log rotation. A failure is logged and also fails the future. */
    Future<?> reopen() {
        return execute(() -> {
            try {
                sink.reopen();
                return null;
            } catch (final IOException e) {
                logFailure(FileErrorFormatter.reason(e));
                throw e;
            }
        });
    }

    /** Returns a future that completes when all messages queued so far are written. */
    Future<?> flush() {
        return execute(() -> null);
    }

    /** Flushes like {@link #flush}, and then closes the destination. */
    Future<?> close() {
        return execute(() -> {
            closed = true;
            sink.close();
            return null;
        });
    }

    /** Returns whether the thread has exited after closing, or was never started. */
    boolean isTerminated() {
        return !thread.isAlive();
    }

    /** Discards the queued messages, which a closed but hung output would otherwise retain forever. */
    void discardQueued() {
        final int before = queue.size();
        queue.removeIf(LogLine.class::isInstance);
        final int discarded = before - queue.size();
        if (discarded > 0) {
            LOG.warn(LOST, discarded, name);
        }
    }

    private void run() {
        while (!closed) {
            final Object next = queue.poll();
            if (next == null) {
                LockSupport.park(this);
                continue;
            }
            queued.decrementAndGet();
            if (next instanceof final LogLine line) {
                write(line);
            } else {
                ((FutureTask<?>) next).run();
            }
        }
    }

    private void write(final LogLine line) {
        try {
            if (permits(line)) {
                sink.write(line);
            }
            failing = false;
            if (lost.get() > 0 && queued.get() < LINES_MAX / 2 && losses.permits(System.nanoTime())) {
                LOG.warn(LOST, lost.getAndSet(0), name);
            }
        } catch (final IOException e) {
            lost.incrementAndGet();
            logFailure(FileErrorFormatter.reason(e));
        } catch (final RuntimeException e) {
            // A message that cannot be written must not terminate the thread.
            lost.incrementAndGet();
            logFailure(e.toString());
        }
    }

    /** Applies the rate limit, except to debug and trace messages, which only an administrator can enable. */
    private boolean permits(final LogLine line) {
        if (!isRateLimited || line.priority().compareTo(LogPriority.DEBUG) >= 0) {
            return true;
        }
        final long nowNs = System.nanoTime();
        final String template = String.valueOf(line.event().getMessage());
        final RateLimiter limit = templates.forKey(template, TEMPLATES_MAX, nowNs);
        if (!limit.permits(nowNs)) {
            return false;
        }
        final long suppressed = limit.takeSuppressed();
        if (suppressed > 0) {
            LOG.warn(
                    "Suppressed {} similar messages in {}: {}",
                    suppressed,
                    name,
                    line.event().getFormattedMessage());
        }
        return true;
    }

    private void logFailure(final String reason) {
        if (!failing && failures.permits(System.nanoTime())) {
            failing = true;
            LOG.error(
                    "Can't write to {}: {}. Messages for this output will be dropped until it is writable again",
                    name,
                    reason);
        }
    }
}
