package org.gatun.bench.compare;

import java.util.List;
import java.util.stream.LongStream;
import org.gatun.test.engines.ProcessUsage;

/** A ring under benchmark. Not thread-safe. */
interface MeasuredRing extends AutoCloseable {
    /** The process group that {@link #join} joins. */
    String GROUP = "gatun-bench";

    /** The arguments of a load generator; see {@code cpgload.c}. */
    record Load(String mode, int bytes, double warmS, double seconds, long pauseUs) {}

    /** Returns the node that echoes the given sender's messages. */
    static int echo(final int sender, final int nodes) {
        return sender % nodes + 1;
    }

    /** Starts all nodes and waits until they form one ring. */
    void start();

    /** Starts the echo and sink programs on the nodes other than the sender. */
    void join();

    /**
     * Starts a load on a node, and returns the process that prints its result.
     *
     * @param group the process group of the load; JGroups has only one
     */
    LoadProcess run(int nodeId, String group, Load load);

    /** Returns the number of memberships that each node has installed so far. */
    List<Long> memberships();

    /** Returns the process id of each node. */
    LongStream pids();

    /** Returns the total CPU time used by all nodes so far. */
    default double cpuTimeMs() {
        return pids().mapToDouble(ProcessUsage::cpuMs).sum();
    }

    /** Returns the largest resident set size of any node. */
    default double residentMib() {
        return pids().map(ProcessUsage::residentKib).max().orElseThrow() / 1024.0;
    }

    @Override
    void close();
}
