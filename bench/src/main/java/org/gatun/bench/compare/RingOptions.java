package org.gatun.bench.compare;

import java.util.List;
import java.util.function.IntFunction;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.Network;

/**
 * The size, scheduling options and network of a benchmarked ring.
 *
 * @param realTime whether the engines run with real-time priority
 * @param pinned whether each node is pinned to one CPU, assigned round-robin
 * @param network creates the network for a number of hosts
 */
record RingOptions(int nodes, boolean realTime, boolean pinned, IntFunction<Network> network) {
    /** Creates the options of a ring on a kernel bridge. */
    RingOptions(final int nodes, final boolean realTime, final boolean pinned) {
        this(nodes, realTime, pinned, BridgedNetwork::new);
    }

    /** Returns the command prefix that pins the node to its CPU, or an empty array without pinning. */
    String[] wrapper(final int nodeId) {
        final List<Integer> cpus = MachineDescription.cpus();
        return pinned
                ? new String[] {
                    "taskset", "-c", cpus.get((nodeId - 1) % cpus.size()).toString()
                }
                : new String[0];
    }
}
