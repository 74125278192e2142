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
import org.gatun.engine.config.FileErrors;
import org.gatun.engine.config.RepeatLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One place where log lines go, with a thread of its own: where nobody reads or a disk hangs, only this output's lines
 * wait. Those that find too many before them are lost and counted; the other outputs tell how many.
 */
final class LogOutput {
    /** What takes the lines. On the output's thread, which may wait here for ever. */
    @FunctionalInterface
    interface Sink {
        void write(LogLine line) throws IOException;

        /** Begins anew, after a rotation of files. */
        default void reopen() throws IOException {
        }

        default void close() throws IOException {
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final String LOST = "Dropped {} log messages for {}: the output was too slow or not writable";
    private static final int LINES_MAX = 8192;
    private static final long COMPLAINT_INTERVAL_NS = 10_000_000_000L;

    /**
     * Lines, and tasks between them. Without a lock, which the engine would wait for when it has pushed its holder off
     * the processor.
     */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicLong lost = new AtomicLong();
    private final RepeatLimit failures = new RepeatLimit(COMPLAINT_INTERVAL_NS);
    private final RepeatLimit losses = new RepeatLimit(COMPLAINT_INTERVAL_NS);
    private final String name;
    private final Sink sink;
    private final Thread thread;
    private volatile boolean started;
    private boolean failing;
    private boolean closed;

    /** @param name what lines about it call it */
    LogOutput(final String name, final Sink sink) {
        this.name = name;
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
                // The host has no thread to give now: the next line asks again, and until then all wait.
                return;
            }
        }
    }

    /** Leaves a line to the thread. Any thread; returns at once. */
    void add(final LogLine line) {
        if (queued.get() < LINES_MAX) {
            put(line);
        } else {
            lost.incrementAndGet();
        }
    }

    /** Has the thread do something behind all lines so far. Any thread; returns at once. */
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

    /** Begins anew, after a rotation of files; a failure is logged, too. */
    Future<?> reopen() {
        return execute(() -> {
            try {
                sink.reopen();
                return null;
            } catch (final IOException e) {
                complain(FileErrors.reason(e));
                throw e;
            }
        });
    }

    /** Done when all lines so far are written. */
    Future<?> flush() {
        return execute(() -> null);
    }

    /** As {@link #flush}; no more lines are taken then. */
    Future<?> close() {
        return execute(() -> {
            closed = true;
            sink.close();
            return null;
        });
    }

    /**
     * Whether it is closed, and has done all there was to do; one whose thread was never started has nothing more to do
     * either.
     */
    boolean hasEnded() {
        return !thread.isAlive();
    }

    /** Throws away the lines that wait: who is closed and hangs would keep them for ever. */
    void forget() {
        final int before = queue.size();
        queue.removeIf(LogLine.class::isInstance);
        final int forgotten = before - queue.size();
        if (forgotten > 0) {
            LOG.warn(LOST, forgotten, name);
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
                ((FutureTask<?>)next).run();
            }
        }
    }

    private void write(final LogLine line) {
        try {
            sink.write(line);
            failing = false;
            if (lost.get() > 0 && queued.get() < LINES_MAX / 2 && losses.permits(System.nanoTime())) {
                LOG.warn(LOST, lost.getAndSet(0), name);
            }
        } catch (final IOException e) {
            lost.incrementAndGet();
            complain(FileErrors.reason(e));
        } catch (final RuntimeException e) {
            // A line that cannot be written must not end the output.
            lost.incrementAndGet();
            complain(e.toString());
        }
    }

    private void complain(final String reason) {
        if (!failing && failures.permits(System.nanoTime())) {
            failing = true;
            LOG.error("Can't write to {}: {}. Messages for this output will be dropped until it is writable again", name, reason);
        }
    }
}
