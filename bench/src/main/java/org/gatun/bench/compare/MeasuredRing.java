package org.gatun.bench.compare;

import java.util.List;
import java.util.stream.LongStream;
import org.gatun.test.engines.ProcessUsage;

/** A ring under benchmark. Not thread-safe. */
interface MeasuredRing extends RingPool.Ring {
    /** The prefix of the names of the loads' process groups. */
    String GROUP = "gatun-bench";

    /** The arguments of a load that runs on all nodes, such as {@code poisson}; see {@code cpgload.c}. */
    record Load(String mode, int bytes, double warmS, double seconds, long pauseUs) {}

    /**
     * Starts a load on a node, and returns the process that prints its result.
     *
     * @param group the process group of the load; JGroups has only one
     */
    DrivenProcess run(int nodeId, String group, Load load);

    /** Returns the number of memberships that each node has installed so far. */
    List<Long> memberships();

    /** Returns the process id of each node. */
    LongStream pids();

    /** Returns the largest resident set size of any node. */
    default double residentMib() {
        return pids().map(ProcessUsage::residentKib).max().orElseThrow() / 1024.0;
    }
}
