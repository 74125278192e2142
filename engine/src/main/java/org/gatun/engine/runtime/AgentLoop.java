package org.gatun.engine.runtime;

import org.gatun.engine.config.GatunSettings.Idle;
import org.gatun.engine.runtime.queue.Doorbell;

/**
 * The event loop of one thread. Each duty cycle polls the file descriptors, runs the agents, and then sleeps until the
 * next I/O event, deadline or {@link #doorbell} signal. Descriptors come first, so that input that has already arrived
 * is processed before a timer expires.
 */
final class AgentLoop {
    /** The maximum sleep time in nanoseconds. */
    static final long MAX_SLEEP_NS = 1_000_000_000L;
    /** How long {@link Idle#BACKOFF} polls after the last work before it sleeps, in nanoseconds. */
    private static final long BACKOFF_NS = 50_000;

    private final Waiter waiter;
    private final Idle idle;
    private final Doorbell doorbell;
    private final DutyCycleTracker cycles;
    private final Agent[] agents;
    private volatile boolean running = true;

    /**
     * Creates a loop.
     *
     * @param doorbell wakes the loop when another thread submits work for its agents
     * @param cycles records the duration of each duty cycle, excluding sleep
     */
    AgentLoop(
            final Waiter waiter,
            final Idle idle,
            final Doorbell doorbell,
            final DutyCycleTracker cycles,
            final Agent... agents) {
        this.waiter = waiter;
        this.idle = idle;
        this.doorbell = doorbell;
        this.cycles = cycles;
        this.agents = agents.clone();
    }

    /** Runs the event loop on the calling thread until {@link #stop} is called. */
    void run() {
        long nowNs = System.nanoTime();
        long lastWorkNs = nowNs;
        while (running) {
            final long lastEndNs = nowNs;
            final boolean asleep = sleepsAfter(nowNs - lastWorkNs);
            int work = asleep ? sleep(nowNs) : waiter.poll(0);
            nowNs = System.nanoTime();
            final long beginNs = waiter.lastDispatchNs() - lastEndNs > 0 ? waiter.lastDispatchNs() : nowNs;
            for (final Agent agent : agents) {
                work += agent.doWork(nowNs);
            }
            if (work > 0) {
                lastWorkNs = nowNs;
            } else if (!asleep) {
                spinOrYield();
            }
            nowNs = System.nanoTime();
            cycles.add(nowNs - beginNs);
        }
    }

    private boolean sleepsAfter(final long idleNs) {
        return switch (idle) {
            case BLOCK -> true;
            case BACKOFF -> idleNs > BACKOFF_NS;
            case YIELD, SPIN -> false;
        };
    }

    private int sleep(final long nowNs) {
        // Arm the doorbell before asking the agents for their deadlines, so that work submitted from now on ends the
        // sleep.
        doorbell.arm();
        long deadlineNs = nowNs + MAX_SLEEP_NS;
        for (final Agent agent : agents) {
            final long next = agent.nextDeadlineNs(nowNs);
            if (next - deadlineNs < 0) {
                deadlineNs = next;
            }
        }
        final int ready = waiter.poll(Math.max(0, deadlineNs - nowNs));
        doorbell.disarm();
        return ready;
    }

    private void spinOrYield() {
        if (idle == Idle.YIELD) {
            Thread.yield();
        } else {
            Thread.onSpinWait();
        }
    }

    /** Makes {@link #run} return after the current cycle. Thread-safe. */
    void stop() {
        running = false;
        waiter.wake();
    }

    /** Wakes the loop if it is sleeping. Thread-safe. */
    void wake() {
        waiter.wake();
    }
}
