package org.gatun.engine.runtime.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.gatun.engine.worker.BlockingTaskExecutor;

/**
 * A background task whose requests are coalesced. All requests made before a run starts share that run, so at most one
 * run is active and one is queued, however often clients request it. Confined to the ring thread.
 */
public final class CoalescingTask<R> {
    private final BlockingTaskExecutor background;
    private final Supplier<R> work;
    private final R whenFailed;
    private Run last;

    /**
     * Creates the task.
     *
     * @param work the task body, which runs in the background and may block
     * @param whenFailed the result to report if it throws
     */
    public CoalescingTask(final BlockingTaskExecutor background, final Supplier<R> work, final R whenFailed) {
        this.background = background;
        this.work = work;
        this.whenFailed = whenFailed;
    }

    /** Requests a run that starts after this call, and passes its outcome to {@code result}. */
    public void request(final Consumer<R> result) {
        if (last == null || last.hasStarted) {
            final Run run = new Run();
            last = run;
            background.execute(run, () -> run.complete(whenFailed));
        }
        last.results.add(result);
    }

    private final class Run implements Supplier<Runnable> {
        private final List<Consumer<R>> results = new ArrayList<>();
        private volatile boolean hasStarted;

        @Override
        public Runnable get() {
            hasStarted = true;
            final R result = work.get();
            return () -> complete(result);
        }

        void complete(final R result) {
            results.forEach(consumer -> consumer.accept(result));
        }
    }
}
