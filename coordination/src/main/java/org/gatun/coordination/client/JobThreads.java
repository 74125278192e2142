package org.gatun.coordination.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.coordination.wire.StoreLog;
import org.gatun.ipc.api.CsError;

/** The threads of a process's leaders, which must stop before its store closes. Thread-safe. */
public final class JobThreads {
    /** A shutdown must not wait for ever for a job that ignores its interrupt. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final String name;
    private final Set<Thread> threads = new HashSet<>();
    private boolean isClosed;

    public JobThreads(final String name) {
        this.name = name;
    }

    public synchronized Thread start(final Runnable job) {
        checkOpen();
        threads.removeIf(thread -> !thread.isAlive());
        final Thread thread = Thread.ofPlatform().name("gatun-leader").unstarted(job);
        threads.add(thread);
        thread.start();
        return thread;
    }

    public synchronized void checkOpen() {
        if (isClosed) {
            throw new GatunException(name + " is closed", CsError.BAD_HANDLE);
        }
    }

    /**
     * Interrupts the jobs other than the caller's, and waits for them until the timeout, even after an interrupt.
     *
     * @return whether they have stopped
     */
    public boolean close() {
        final List<Thread> others;
        synchronized (this) {
            isClosed = true;
            threads.remove(Thread.currentThread());
            others = List.copyOf(threads);
        }
        others.forEach(Thread::interrupt);
        final long deadlineNs = System.nanoTime() + STOP_TIMEOUT.toNanos();
        boolean isInterrupted = false;
        for (final Thread thread : others) {
            while (isRunning(thread) && deadlineNs - System.nanoTime() > 0) {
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
    private static boolean isRunning(final Thread thread) {
        return thread.isAlive()
                && Stream.of(thread.getStackTrace())
                        .noneMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }
}
