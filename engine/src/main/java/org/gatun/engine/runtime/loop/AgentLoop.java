package org.gatun.engine.runtime.loop;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.worker.Agent;

/**
 * The event loop of one thread. Each duty cycle polls the file descriptors, runs the agents, and then sleeps until the
 * next I/O event, deadline or {@link IoWaitStrategy#wake}. Descriptors come first, so that input that has already
 * arrived is processed before a timer expires. Descriptors and agents get the time at which the wait ended. The clock is
 * read once more after their work, to compute the next wait.
 *
 * <p>The agents of the message path run in every cycle. The housekeeping agents follow them and share one deadline.
 * They run only when that is due, after a wake-up, or again after one of them has done work. Whatever else gives them
 * work must call {@link #wake}, or that work waits for up to {@link Agent#MAX_SLEEP_NS}.
 */
public final class AgentLoop {
    private final IoWaitStrategy waiter;
    private final LongSupplier clock;
    private final Idle idle;
    private final LongConsumer onCycleEnd;
    private final Agent[] housekeeping;
    private final Agent[] agents;
    private volatile boolean running = true;
    private long cycleEndNs;
    private long housekeepingNs;

    /**
     * Creates a loop.
     *
     * @param clock the monotonic time in nanoseconds
     * @param onCycleEnd receives the duration of each duty cycle in nanoseconds, excluding sleep
     */
    public AgentLoop(
            final IoWaitStrategy waiter,
            final LongSupplier clock,
            final Idle idle,
            final LongConsumer onCycleEnd,
            final List<Agent> housekeeping,
            final List<Agent> agents) {
        this.waiter = waiter;
        this.clock = clock;
        this.idle = idle;
        this.onCycleEnd = onCycleEnd;
        this.housekeeping = housekeeping.toArray(Agent[]::new);
        this.agents = agents.toArray(Agent[]::new);
        housekeepingNs = clock.getAsLong();
    }

    /** Runs the event loop on the calling thread until {@link #stop} is called. */
    public void run() {
        cycleEndNs = clock.getAsLong();
        // This method is called once, and so stays interpreted for the first 60,000 cycles.
        while (running) {
            waitAndRunCycle();
        }
    }

    private void waitAndRunCycle() {
        if (idle == Idle.BLOCK) {
            runCycle(timeoutNs(cycleEndNs));
        } else if (runCycle(0) == 0) {
            Thread.onSpinWait();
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
        final long nowNs = waiter.waitEndNs();
        work += doWork(agents, nowNs);
        if (waiter.takeWakeUp() || housekeepingNs - nowNs <= 0) {
            final int done = doWork(housekeeping, nowNs);
            housekeepingNs = done > 0 ? nowNs : earliestNs(housekeeping, nowNs, nowNs + Agent.MAX_SLEEP_NS);
            work += done;
        }
        cycleEndNs = clock.getAsLong();
        onCycleEnd.accept(cycleEndNs - nowNs);
        return work;
    }

    private static int doWork(final Agent[] group, final long nowNs) {
        int work = 0;
        for (final Agent agent : group) {
            work += agent.doWork(nowNs);
        }
        return work;
    }

    /** Returns the nanoseconds until the earliest deadline of an agent, from 0 to {@link Agent#MAX_SLEEP_NS}. */
    public long timeoutNs(final long nowNs) {
        return Math.max(0, earliestNs(agents, nowNs, housekeepingNs) - nowNs);
    }

    private static long earliestNs(final Agent[] group, final long nowNs, final long latestNs) {
        long deadlineNs = latestNs;
        for (final Agent agent : group) {
            final long next = agent.nextDeadlineNs(nowNs);
            if (next - deadlineNs < 0) {
                deadlineNs = next;
            }
        }
        return deadlineNs;
    }

    /** Returns whether {@link #stop} has been called. Thread-safe. */
    public boolean isStopped() {
        return !running;
    }

    /** Makes {@link #run} return after the current cycle. Thread-safe. */
    public void stop() {
        running = false;
        waiter.wake();
    }

    /** Wakes the loop if it is sleeping, and makes it run the housekeeping agents. Thread-safe. */
    public void wake() {
        waiter.wake();
    }
}
