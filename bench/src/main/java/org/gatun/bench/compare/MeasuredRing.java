package org.gatun.bench.compare;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.gatun.test.engines.ProcessUsage;

/** A ring under benchmark. Not thread-safe. */
interface MeasuredRing extends AutoCloseable {
    /** Returns the node that echoes the given sender's messages. */
    static int echo(final int sender, final int nodes) {
        return sender % nodes + 1;
    }

    /** Starts all nodes and waits until they form one ring. */
    void start();

    /** Starts the echo and sink programs on the nodes other than the sender. */
    void join();

    /**
     * Runs a workload on the sender and returns the reported metrics.
     *
     * @param warmS the warm-up time in seconds
     */
    Map<String, Double> measure(BenchmarkWorkload load, double warmS, double seconds);

    /**
     * Runs a load on all nodes at once, and returns each node's output line. Does not need {@link #join}.
     *
     * @param mode {@code poisson} or {@code flood}; see {@code cpgload.c}
     * @param intervalUs the mean time between the messages of one node
     */
    List<String> runOnAllNodes(String mode, int bytes, double warmS, double seconds, long intervalUs);

    /** Returns the number of memberships that each node has installed so far. */
    List<Long> memberships();

    /** Makes all nodes except the sender start sending 64 KiB messages at the maximum rate. */
    void saturate();

    /** Returns the process id of each node. */
    LongStream pids();

    /** Returns the total CPU time used by all nodes so far. */
    default double cpuTimeMs() {
        return pids().mapToDouble(ProcessUsage::cpuMs).sum();
    }

    /** Returns the largest resident set size of any node. */
    default long residentKib() {
        return pids().map(ProcessUsage::residentKib).max().orElseThrow();
    }

    @Override
    void close();
}
