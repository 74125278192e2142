package org.gatun.coordination.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.coordination.runtime.StoreLog;
import org.gatun.ipc.api.CsError;

/** The threads of a process's leaders, which must stop before its store closes. Thread-safe. */
public final class JobThreads {
    /** A shutdown must not wait for ever for a job that ignores its interrupt. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final String name;
    /** The threads, each with the action that asks its job to stop. */
    private final Map<Thread, Runnable> threads = new HashMap<>();

    private boolean isClosed;
    private long deadlineNs;

    public JobThreads(final String name) {
        this.name = name;
    }

    /** Starts a job. Closing runs {@code onStop}, which must not block, before it interrupts the job. */
    public synchronized Thread start(final Runnable job, final Runnable onStop) {
        checkOpen();
        threads.keySet().removeIf(thread -> !thread.isAlive());
        final Thread thread = Thread.ofPlatform().name("gatun-leader").unstarted(job);
        threads.put(thread, onStop);
        thread.start();
        return thread;
    }

    public synchronized void checkOpen() {
        if (isClosed) {
            throw new GatunException(name + " is closed", CsError.BAD_HANDLE);
        }
    }

    /**
     * Interrupts the jobs other than the caller's, and waits for them until the timeout of the first call, even after an interrupt.
     *
     * @return whether they have stopped
     */
    public boolean close() {
        final List<Thread> others;
        final long endNs;
        synchronized (this) {
            if (!isClosed) {
                isClosed = true;
                deadlineNs = System.nanoTime() + STOP_TIMEOUT.toNanos();
            }
            endNs = deadlineNs;
            threads.remove(Thread.currentThread());
            threads.values().forEach(Runnable::run);
            others = List.copyOf(threads.keySet());
        }
        others.forEach(Thread::interrupt);
        boolean isInterrupted = false;
        for (final Thread thread : others) {
            while (isRunning(thread) && endNs - System.nanoTime() > 0) {
                try {
                    thread.join(POLL_INTERVAL);
                } catch (final InterruptedException e) {
                    isInterrupted = true;
                }
            }
        }
        final boolean haveStopped = others.stream().noneMatch(JobThreads::isRunning);
        if (!haveStopped) {
            StoreLog.LOGGER.log(
                    Level.WARNING,
                    name + " closes although a job still runs. Its successor starts when the lease has expired");
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return haveStopped;
    }

    /** A job that has called {@link System#exit} has stopped too, although its thread lives until the JVM halts. */
    public static boolean isRunning(final Thread thread) {
        return thread.isAlive() && !isExiting(thread);
    }

    /** Returns whether a thread has called {@link System#exit}, and so waits for the shutdown hooks. */
    public static boolean isExiting(final Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }
}
