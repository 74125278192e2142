package org.gatun.sim;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * The simulated performance of a ring of a given size. Only network delays and timers consume virtual time. All nodes
 * start at once with the default timeouts, clients on all nodes send, and then two nodes are killed in turn.
 *
 * @param formingMs the time until all nodes are in one ring
 * @param joins the average number of joins that a node has sent by then
 * @param messages the total throughput of all clients, in messages per second
 * @param noticeFailoverMs the failover time after a kill with an exit notice
 * @param timeoutFailoverMs the failover time by token and consensus timeouts alone, or -1 if not measured
 */
record ScalabilitySimulation(
        int nodes, long formingMs, double joins, long messages, long noticeFailoverMs, long timeoutFailoverMs) {
    /** The table header for the rows of {@link #toString}. */
    static final String HEADER =
            "nodes  one ring after  joins a node  messages a second  without a killed node  by timeouts alone";

    /** Delay between the kill and the exit notice, in milliseconds. */
    private static final long NOTICE_DELAY_MS = 50;
    /**
     * Largest cluster for which failover by timeout is measured. Timeouts grow with the cluster, and each node sends a
     * join to all others every 50 ms, so larger ones take too long to simulate.
     */
    private static final int TIMEOUT_FAILOVER_NODES_MAX = 32;

    private static final int MESSAGES = 500;

    static ScalabilitySimulation of(final int nodes) {
        final SimPlan plan = new SimPlan(
                1,
                nodes,
                0,
                0,
                false,
                false,
                SimWorkload.SMALL,
                false,
                false,
                2500,
                false,
                1_000_000,
                true,
                false,
                true);
        final long[] joins = new long[1];
        final ScalabilitySimulation[] measured = new ScalabilitySimulation[1];
        final SimResult result = Simulation.run(
                plan,
                new SimObserver() {
                    @Override
                    public void sent(
                            final long nowNs, final int from, final int to, final byte[] frame, final long arrivesNs) {
                        joins[0] +=
                                TotemFrameFields.type(MemorySegment.ofArray(frame), 0) == TotemFrameFields.JOIN ? 1 : 0;
                    }
                },
                cluster -> {
                    cluster.nodes().forEach(node -> node.start(false));
                    final long formingMs = ringMs(cluster, cluster.nodes());
                    final double joinsPerNode = (double) joins[0] / nodes / (nodes - 1);
                    ms(cluster, () -> cluster.nodes().stream().allMatch(SimNode::clientsAreDone));
                    cluster.nodes().forEach(node -> node.scheduleSends(MESSAGES));
                    final long messages = 1000L
                            * MESSAGES
                            * nodes
                            / ms(cluster, () -> cluster.nodes().stream().allMatch(SimNode::clientsAreDone));
                    final byte[] notice =
                            cluster.node(nodes).engine.exitNotice.text().getBytes(StandardCharsets.US_ASCII);
                    cluster.node(nodes).crash();
                    cluster.run(NOTICE_DELAY_MS);
                    cluster.multicast(cluster.node(nodes), MemorySegment.ofArray(notice), 0, notice.length);
                    final long noticeFailoverMs =
                            NOTICE_DELAY_MS + ringMs(cluster, cluster.nodes().subList(0, nodes - 1));
                    long timeoutFailoverMs = -1;
                    if (nodes <= TIMEOUT_FAILOVER_NODES_MAX) {
                        cluster.node(nodes - 1).crash();
                        timeoutFailoverMs = ringMs(cluster, cluster.nodes().subList(0, nodes - 2));
                    }
                    measured[0] = new ScalabilitySimulation(
                            nodes, formingMs, joinsPerNode, messages, noticeFailoverMs, timeoutFailoverMs);
                });
        if (result.failure() != null) {
            throw new AssertionError(result.failure());
        }
        return measured[0];
    }

    private static long ringMs(final Simulation cluster, final List<SimNode> nodes) {
        return ms(cluster, () -> Simulation.isOneRing(nodes));
    }

    /** Runs the simulation until a condition holds, and returns the elapsed virtual milliseconds. */
    private static long ms(final Simulation cluster, final BooleanSupplier condition) {
        final long startNs = cluster.nowNs();
        while (!condition.getAsBoolean()) {
            cluster.run(1);
        }
        return (cluster.nowNs() - startNs) / 1_000_000;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%5d  %11d ms  %12.1f  %17d  %18d ms  %s",
                nodes,
                formingMs,
                joins,
                messages,
                noticeFailoverMs,
                timeoutFailoverMs < 0 ? "" : String.format(Locale.ROOT, "%14.1f s", timeoutFailoverMs / 1e3));
    }
}
