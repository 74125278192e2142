package org.gatun.engine.runtime.loop;

import java.util.function.LongSupplier;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.worker.Agent;

/**
 * The event loop of one thread. Each duty cycle polls the file descriptors, runs the agents, and then sleeps until the
 * next I/O event, deadline or {@link IoWaitStrategy#wake}. Descriptors come first, so that input that has already
 * arrived is processed before a timer expires.
 */
public final class AgentLoop {
    private final IoWaitStrategy waiter;
    private final LongSupplier clock;
    private final Idle idle;
    private final DutyCycleTracker cycles;
    private final Agent[] agents;
    private volatile boolean running = true;
    private long cycleEndNs;

    /**
     * Creates a loop.
     *
     * @param clock the monotonic time in nanoseconds
     * @param cycles records the duration of each duty cycle, excluding sleep
     */
    public AgentLoop(
            final IoWaitStrategy waiter,
            final LongSupplier clock,
            final Idle idle,
            final DutyCycleTracker cycles,
            final Agent... agents) {
        this.waiter = waiter;
        this.clock = clock;
        this.idle = idle;
        this.cycles = cycles;
        this.agents = agents.clone();
    }

    /** Runs the event loop on the calling thread until {@link #stop} is called. */
    public void run() {
        cycleEndNs = clock.getAsLong();
        while (running) {
            if (idle == Idle.BLOCK) {
                runCycle(timeoutNs(cycleEndNs));
            } else if (runCycle(0) == 0) {
                Thread.onSpinWait();
            }
        }
    }

    /**
     * Runs one duty cycle.
     *
     * @param timeoutNs the longest wait for I/O before it; 0 does not wait
     * @return the amount of work done, or 0 if idle
     */
    public int runCycle(final long timeoutNs) {
        int work = waiter.poll(timeoutNs);
        final long nowNs = clock.getAsLong();
        final long beginNs = waiter.lastDispatchNs() - cycleEndNs > 0 ? waiter.lastDispatchNs() : nowNs;
        for (final Agent agent : agents) {
            work += agent.doWork(nowNs);
        }
        cycleEndNs = clock.getAsLong();
        cycles.add(cycleEndNs - beginNs);
        return work;
    }

    /** Returns the nanoseconds until the earliest deadline of an agent, from 0 to {@link Agent#MAX_SLEEP_NS}. */
    public long timeoutNs(final long nowNs) {
        long deadlineNs = nowNs + Agent.MAX_SLEEP_NS;
        for (final Agent agent : agents) {
            final long next = agent.nextDeadlineNs(nowNs);
            if (next - deadlineNs < 0) {
                deadlineNs = next;
            }
        }
        return Math.max(0, deadlineNs - nowNs);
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
