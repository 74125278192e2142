package org.gatun.bench.compare;

import java.util.List;

/**
 * The size and scheduling options of a benchmarked ring.
 *
 * @param realTime whether the engines run with real-time priority
 * @param pinned whether each node is pinned to one CPU, assigned round-robin
 */
record BenchmarkRingOptions(int nodes, boolean realTime, boolean pinned) {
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
