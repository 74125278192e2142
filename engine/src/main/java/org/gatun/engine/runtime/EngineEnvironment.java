package org.gatun.engine.runtime;

import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.runtime.loop.IoWaitStrategy;
import org.gatun.engine.runtime.loop.Poller;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;

/**
 * The clock, sockets, threads and randomness of an {@link Engine}: those of the operating system, or those of a
 * simulated host. Methods are called on the ring thread.
 */
public interface EngineEnvironment {
    /** Returns the monotonic time in nanoseconds, from an arbitrary origin. */
    long nanoTime();

    /** Returns the ring's transport. */
    RingTransport transport();

    /** Returns the server for local clients. */
    ClientServer clients();

    /** Returns the event loop's wait, which also dispatches the input of the transport and of the clients. */
    IoWaitStrategy waiter();

    /** Sets the agent to call when the transport has input. Called once. */
    void register(Poller.Source ring);

    /** See {@link EngineControl#background}. */
    BlockingTaskExecutor background(String name);

    /** Returns the ring's memory, randomness and extensions. Called once. */
    RingOptions ringOptions();

    /**
     * Returns the housekeeping agents that monitor the host and complete background tasks. Whatever gives them work
     * before their deadline must wake {@link #waiter}. Called once, after the last call of {@link #background}.
     */
    List<Agent> agents(Supplier<TotemSettings> effective, StatisticsMap statistics);

    /** Sets the nodes that get the exit notice, if there is one, and takes ownership of the array. */
    void setExitNoticeRecipients(int[] nodeIds);

    /** Called just before the ring starts. */
    default void start() {}

    /** Called with the effective settings after each reload. */
    default void onReload(final TotemSettings effective) {}

    /** Called before the services learn of a configuration change. */
    default void onConfigurationChange(final boolean transitional) {}

    /** Returns the listener for the ring's deliveries, which must forward each to the group layer. */
    default RingListener observeRing(final RingListener groups) {
        return groups;
    }

    /** Returns the listener for the ring's events, which must forward at least each new membership to the log. */
    default RingEventListener observeEvents(final RingEventListener log) {
        return log;
    }
}
