package org.gatun.engine.runtime.loop;

import org.gatun.engine.worker.Agent;

/** An agent that runs a task in its first duty cycle, and then with a fixed delay. Confined to the loop's thread. */
public final class PeriodicAgent implements Agent {
    private final long delayNs;
    private final Runnable task;
    private boolean started;
    private long nextNs;

    /** Creates an agent that waits {@code delayNs} nanoseconds between the runs of the task. */
    public PeriodicAgent(final long delayNs, final Runnable task) {
        this.delayNs = delayNs;
        this.task = task;
    }

    @Override
    public int doWork(final long nowNs) {
        if (nextDeadlineNs(nowNs) - nowNs > 0) {
            return 0;
        }
        started = true;
        nextNs = nowNs + delayNs;
        task.run();
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return started ? nextNs : nowNs;
    }
}
