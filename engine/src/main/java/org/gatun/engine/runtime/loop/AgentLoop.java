package org.gatun.engine.runtime.loop;

import java.util.List;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.worker.Agent;

/**
 * The event loop of one thread. Each duty cycle polls the file descriptors, runs the agents, and then sleeps until the
 * next I/O event, deadline or {@link IoWaitStrategy#wake}. Descriptors come first, so that input that has already
 * arrived is processed before a timer expires. Descriptors and agents get the time at which the wait ended. The clock is
 * read once more after their work, to compute the next wait and the cycle time.
 *
 * <p>The agent of the message path runs in every cycle. The housekeeping agents follow it and share one deadline.
 * They run only when that is due, after a wake-up, or again after one of them has done work. Whatever else gives them
 * work must call {@link #wake}, or that work waits for up to {@link Agent#MAX_SLEEP_NS}.
 */
public final class AgentLoop {
    /** {@link #run} is called once, and so stays interpreted for hours. Most cycles should not pass through it. */
    private static final int CYCLES_PER_CALL = 8;

    private final IoWaitStrategy waiter;
    private final Idle idle;
    private final DutyCycleTracker cycles;
    private final Agent messagePath;
    private final Agent[] housekeeping;
    private volatile boolean running = true;
    private long cycleEndNs;
    private long housekeepingNs;

    public AgentLoop(
            final IoWaitStrategy waiter,
            final Idle idle,
            final DutyCycleTracker cycles,
            final Agent messagePath,
            final List<Agent> housekeeping) {
        this.waiter = waiter;
        this.idle = idle;
        this.cycles = cycles;
        this.messagePath = messagePath;
        this.housekeeping = housekeeping.toArray(Agent[]::new);
        housekeepingNs = waiter.nanoTime();
    }

    /** Runs the event loop on the calling thread until {@link #stop} is called. */
    public void run() {
        cycleEndNs = waiter.nanoTime();
        while (running) {
            runCycles();
        }
    }

    private void runCycles() {
        for (int i = 0; i < CYCLES_PER_CALL && running; i++) {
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
        work += messagePath.doWork(nowNs);
        if (waiter.takeWakeUp() || housekeepingNs - nowNs <= 0) {
            work += runHousekeeping(nowNs);
        }
        cycleEndNs = waiter.nanoTime();
        cycles.add(cycleEndNs - nowNs);
        return work;
    }

    private int runHousekeeping(final long nowNs) {
        int work = 0;
        for (final Agent agent : housekeeping) {
            work += agent.doWork(nowNs);
        }
        long sleepNs = work > 0 ? 0 : Agent.MAX_SLEEP_NS;
        for (final Agent agent : housekeeping) {
            sleepNs = Math.min(sleepNs, agent.nextDeadlineNs(nowNs) - nowNs);
        }
        housekeepingNs = nowNs + sleepNs;
        return work;
    }

    /** Returns the nanoseconds until the earliest deadline of an agent, from 0 to {@link Agent#MAX_SLEEP_NS}. */
    public long timeoutNs(final long nowNs) {
        return Math.max(0, Math.min(messagePath.nextDeadlineNs(nowNs) - nowNs, housekeepingNs - nowNs));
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
