package org.gatun.engine.worker;

import java.util.function.Supplier;

/**
 * Runs tasks that may block on disk, DNS or logging away from the ring thread, and passes their results back to it.
 * Call on the ring thread.
 */
public interface BlockingTaskExecutor {
    /**
     * Submits a task without blocking. It runs on another thread after all earlier tasks, and the callback that it
     * returns then runs on the ring thread.
     *
     * @param work the task, which must not access state confined to the ring thread
     * @param whenFailed runs on the ring thread if the task throws; the exception is logged
     */
    void execute(Supplier<Runnable> work, Runnable whenFailed);

    /** Submits a task without a failure callback. */
    default void execute(final Supplier<Runnable> work) {
        execute(work, () -> {});
    }
}
