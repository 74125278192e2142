package org.gatun.coordination.runtime;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The timer thread of a client or a server. It runs no code of the application. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The tasks report their failures.
public final class Scheduler {
    public static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ScheduledThreadPoolExecutor executor;
    private final Consumer<Throwable> onFailure;

    public Scheduler(final String threadName, final Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        executor = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(threadName).daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    public void runAfter(final long delayNs, final Runnable task) {
        executor.schedule(() -> run(task), delayNs, TimeUnit.NANOSECONDS);
    }

    public void repeat(final long delayNs, final Runnable task) {
        executor.scheduleWithFixedDelay(() -> run(task), delayNs, delayNs, TimeUnit.NANOSECONDS);
    }

    private void run(final Runnable task) {
        try {
            task.run();
        } catch (final RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    public void close() {
        executor.shutdown();
    }
}
