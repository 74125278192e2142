package org.gatun.sim.cluster;

import java.util.List;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.Trace;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.plan.Fault;

/**
 * A passive listener for the events of a simulation. Times are nanoseconds on the cluster's clock, and arguments are
 * valid only during the call. Called on the simulation's thread.
 */
public interface SimObserver {
    SimObserver NONE = new SimObserver() {};

    /**
     * Called when a datagram is sent. A multicast causes one call per receiver.
     *
     * @param arrivalNs the time of its arrival, or {@link FaultyNetwork#NEVER}
     */
    default void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {}

    default void entered(final long nowNs, final int node, final RingState state) {}

    default void installed(
            final long nowNs, final int node, final ConfigurationId configuration, final int[] members) {}

    /** Called when a node notifies its clients of its quorum state. A node that stops reports no members. */
    default void quorum(
            final long nowNs, final int node, final long ringSeq, final List<Integer> members, final boolean quorate) {}

    /** Called when the group members of a node are notified that they have no quorum, although the node may have one. */
    default void applicationLostQuorum(final long nowNs, final int node) {}

    /** Called at the moment at which the engine gives a client its own message, with the quorum state that it has read. */
    default void returned(final long nowNs, final int node, final boolean quorate) {}

    /** Called when a client receives its own single message, which it has wanted to send since {@code dueNs}. */
    default void delivered(final long nowNs, final int node, final long dueNs) {}

    /**
     * Called when a Gatun node reports that two processes use a peer's node id.
     *
     * @param excludes false if it only warns
     */
    default void duplicate(final long nowNs, final int node, final int peer, final boolean excludes) {}

    /** Called when a fault begins or ends. */
    default void fault(final long nowNs, final Fault fault, final boolean begins) {}

    /** Called after all events at the current time have been processed. */
    default void advanced(final long nowNs, final Trace trace) {}
}
