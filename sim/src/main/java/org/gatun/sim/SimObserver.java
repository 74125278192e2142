package org.gatun.sim;

import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.Trace;

/**
 * A passive listener for the events of a simulation. Times are nanoseconds on the cluster's clock, and arguments are
 * valid only during the call. Called on the simulation's thread.
 */
interface SimObserver {
    SimObserver NONE = new SimObserver() {};

    /** Called when a frame is sent to a node. A multicast causes one call per receiver. */
    default void sent(final long nowNs, final int from, final int to, final byte[] frame, final long arrivesNs) {}

    /** Called when a frame of the given type is dropped. */
    default void lost(final long nowNs, final int from, final int to, final byte type) {}

    /** Called when a frame is passed to a node. */
    default void arrived(final long nowNs, final int to, final byte[] frame) {}

    default void entered(final long nowNs, final int node, final RingState state) {}

    default void installed(
            final long nowNs, final int node, final ConfigurationId configuration, final int[] members) {}

    /**
     * Called when a fault is injected.
     *
     * @param node the affected node, or 0 if the fault affects the links of several nodes
     */
    default void fault(final long nowNs, final int node, final SimFault fault, final String detail) {}

    /** Called after all events at the current time have been processed. */
    default void advanced(final long nowNs, final Trace trace) {}
}
