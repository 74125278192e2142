package org.gatun.engine.runtime.loop;

import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.worker.WorkerThread;

/**
 * A thread for the blocking tasks of the services. Tasks that must not delay each other need separate instances. As an
 * agent, it runs each task's callback on the service thread.
 */
public final class BackgroundThread extends WorkerThread implements BlockingTaskExecutor, Agent {
    /**
     * Creates the executor without starting its thread.
     *
     * @param name the thread name
     * @param wake wakes the service thread; must be thread-safe
     */
    public BackgroundThread(final String name, final Runnable wake) {
        super(name);
        setWake(wake);
    }

    @Override
    public int doWork(final long nowNs) {
        return runCallback() ? 1 : 0;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return hasCallback() ? nowNs : nowNs + AgentLoop.MAX_SLEEP_NS;
    }
}
