package org.gatun.test.sim;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * What a ring takes by the number of its nodes, on the cluster's clock: only the network takes time there, and what
 * waits for timers. All nodes start at once, with the timeouts of a cluster without settings; clients of all nodes
 * send; then one node after the other is killed.
 *
 * @param formingMs until all are one ring
 * @param joins that a node has sent until then
 * @param messages that all clients together get delivered in a second
 * @param toldMs until the others are one ring without a node whose host says that nobody listens there
 * @param untoldMs the same where nothing is known of the node: the timeouts of the token and of the consensus; -1 = not
 *     tried
 */
record ScaleRun(int nodes, long formingMs, double joins, long messages, long toldMs, long untoldMs) {
    /** Above the lines of {@link #toString}. */
    static final String HEAD =
        "nodes  one ring after  joins a node  messages a second  without a killed node  by timeouts alone";

    /** From the kill until the exit notice is sent. */
    private static final long SEEN_MS = 50;
    /**
     * In the timeouts, which grow with the nodes, each node sends all others a join every 50 ms: that many more nodes
     * are only a matter of patience.
     */
    private static final int UNTOLD_NODES_MAX = 32;
    private static final int MESSAGES = 500;

    static ScaleRun of(final int nodes) {
        final SimPlan plan = new SimPlan(1, nodes, 0, 0, false, false, Load.SMALL, false, false, 2500, false,
            1_000_000, true, false, true);
        final long[] joins = new long[1];
        final ScaleRun[] figures = new ScaleRun[1];
        final SimResult result = Simulation.run(plan, new SimObserver() {
            @Override
            public void sent(final long nowNs, final int from, final int to, final byte[] frame, final long arrivesNs) {
                joins[0] += Frames.type(MemorySegment.ofArray(frame), 0) == Frames.JOIN ? 1 : 0;
            }
        }, cluster -> {
            cluster.nodes().forEach(node -> node.start(false));
            final long formingMs = ringMs(cluster, cluster.nodes());
            final double joinsOfANode = (double)joins[0] / nodes / (nodes - 1);
            ms(cluster, () -> cluster.nodes().stream().allMatch(SimNode::clientsAreDone));
            cluster.nodes().forEach(node -> node.wantToSend(MESSAGES));
            final long messages = 1000L * MESSAGES * nodes / ms(cluster,
                () -> cluster.nodes().stream().allMatch(SimNode::clientsAreDone));
            final byte[] notice = cluster.node(nodes).engine.exitNotice.text().getBytes(StandardCharsets.US_ASCII);
            cluster.node(nodes).crash();
            cluster.run(SEEN_MS);
            cluster.multicast(cluster.node(nodes), MemorySegment.ofArray(notice), 0, notice.length);
            final long toldMs = SEEN_MS + ringMs(cluster, cluster.nodes().subList(0, nodes - 1));
            long untoldMs = -1;
            if (nodes <= UNTOLD_NODES_MAX) {
                cluster.node(nodes - 1).crash();
                untoldMs = ringMs(cluster, cluster.nodes().subList(0, nodes - 2));
            }
            figures[0] = new ScaleRun(nodes, formingMs, joinsOfANode, messages, toldMs, untoldMs);
        });
        if (result.failure() != null) {
            throw new AssertionError(result.failure());
        }
        return figures[0];
    }

    private static long ringMs(final Simulation cluster, final List<SimNode> nodes) {
        return ms(cluster, () -> Simulation.isOneRing(nodes));
    }

    /** How long a condition has to be waited for. */
    private static long ms(final Simulation cluster, final BooleanSupplier condition) {
        final long startNs = cluster.nowNs();
        while (!condition.getAsBoolean()) {
            cluster.run(1);
        }
        return (cluster.nowNs() - startNs) / 1_000_000;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%5d  %11d ms  %12.1f  %17d  %18d ms  %s", nodes,
            formingMs, joins, messages, toldMs, untoldMs < 0
            ? "" : String.format(Locale.ROOT, "%14.1f s", untoldMs / 1e3));
    }
}
