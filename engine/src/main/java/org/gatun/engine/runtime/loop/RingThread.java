package org.gatun.engine.runtime.loop;

import java.util.List;
import java.util.concurrent.Executor;
import org.gatun.engine.config.model.GatunSettings.Idle;
import org.gatun.engine.runtime.queue.RingQueues;

/**
 * The thread that runs the ring agent, as selected by {@code gatun.threading}. {@link #execute} runs a task on it and
 * waits for completion. Methods are called on the service thread unless noted otherwise.
 */
public interface RingThread extends Executor {
    /** Returns the poller for the ring's file descriptors. */
    Poller poller();

    /** Returns the duty cycle statistics of the ring thread. */
    DutyCycleTracker cycles();

    /** Wakes the ring thread after a command has been queued. */
    void wakeRing();

    /** Wakes the service thread after an event has been queued. Called on the ring thread. */
    void wakeServices();

    /** Returns the agents that the service thread must run, in order. */
    List<Agent> serviceThreadAgents(RingQueues queues, ServiceAgent services, RingAgent ring);

    /**
     * Starts the ring.
     *
     * @param onStart runs first on the ring thread; this method waits for it and rethrows its exceptions
     * @param onFailure runs last on a separate ring thread if the ring fails, after which {@link #awaitTermination} throws
     */
    void start(RingAgent ring, Idle idle, Runnable onStart, Runnable onFailure);

    /** Stops a separate ring thread after its current cycle. */
    default void stop() {}

    /**
     * Waits for a separate ring thread to exit after it was {@linkplain #stop stopped} or has failed.
     *
     * @throws RuntimeException the exception that the thread failed with
     */
    default void awaitTermination() {}
}
