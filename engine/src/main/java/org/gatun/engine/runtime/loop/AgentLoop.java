package org.gatun.engine.runtime.loop;

import org.gatun.engine.config.model.GatunSettings.Idle;

/**
 * The event loop of one thread. Each duty cycle polls the file descriptors, runs the agents, and then sleeps until the
 * next I/O event, deadline or {@link IoWaitStrategy#wake}. Descriptors come first, so that input that has already
 * arrived is processed before a timer expires.
 */
public final class AgentLoop {
    /** The maximum sleep time in nanoseconds. */
    public static final long MAX_SLEEP_NS = 1_000_000_000L;

    private final IoWaitStrategy waiter;
    private final Idle idle;
    private final DutyCycleTracker cycles;
    private final Agent[] agents;
    private volatile boolean running = true;

    /**
     * Creates a loop.
     *
     * @param cycles records the duration of each duty cycle, excluding sleep
     */
    public AgentLoop(
            final IoWaitStrategy waiter, final Idle idle, final DutyCycleTracker cycles, final Agent... agents) {
        this.waiter = waiter;
        this.idle = idle;
        this.cycles = cycles;
        this.agents = agents.clone();
    }

    /** Runs the event loop on the calling thread until {@link #stop} is called. */
    public void run() {
        long nowNs = System.nanoTime();
        while (running) {
            final long lastEndNs = nowNs;
            int work = idle == Idle.BLOCK ? sleep(nowNs) : waiter.poll(0);
            nowNs = System.nanoTime();
            final long beginNs = waiter.lastDispatchNs() - lastEndNs > 0 ? waiter.lastDispatchNs() : nowNs;
            for (final Agent agent : agents) {
                work += agent.doWork(nowNs);
            }
            if (work == 0 && idle == Idle.SPIN) {
                Thread.onSpinWait();
            }
            nowNs = System.nanoTime();
            cycles.add(nowNs - beginNs);
        }
    }

    private int sleep(final long nowNs) {
        long deadlineNs = nowNs + MAX_SLEEP_NS;
        for (final Agent agent : agents) {
            final long next = agent.nextDeadlineNs(nowNs);
            if (next - deadlineNs < 0) {
                deadlineNs = next;
            }
        }
        return waiter.poll(Math.max(0, deadlineNs - nowNs));
    }

    /** Makes {@link #run} return after the current cycle. Thread-safe. */
    public void stop() {
        running = false;
        waiter.wake();
    }

    /** Wakes the loop if it is sleeping. Thread-safe. */
    public void wake() {
        waiter.wake();
    }
}
