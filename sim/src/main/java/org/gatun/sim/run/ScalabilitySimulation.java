package org.gatun.sim.run;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.plan.SimWorkload;
import org.gatun.sim.ring.TotemFrame;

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
public record ScalabilitySimulation(
        int nodes, long formingMs, double joins, long messages, long noticeFailoverMs, long timeoutFailoverMs) {
    /** The table header for the rows of {@link #toString}. */
    public static final String HEADER =
            "nodes  one ring after  joins a node  messages a second  without a killed node  by timeouts alone";

    /** Delay between the kill and the exit notice, in milliseconds. */
    private static final int NOTICE_DELAY_MS = 50;
    /**
     * Largest cluster for which failover by timeout is measured. Timeouts grow with the cluster, and each node sends a
     * join to all others every 50 ms, so larger ones take too long to simulate.
     */
    private static final int TIMEOUT_FAILOVER_NODES_MAX = 32;

    private static final int MESSAGES = 500;

    public static ScalabilitySimulation of(final int nodes) {
        final ClusterPlan plan = new ClusterPlan(1, nodes);
        plan.load = SimWorkload.SMALL;
        final AtomicLong joins = new AtomicLong();
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, new SimObserver() {
            @Override
            public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
                if (new TotemFrame(datagram.bytes()).type() == TotemFrame.JOIN) {
                    joins.incrementAndGet();
                }
            }
        });
        final List<SimHost> hosts = cluster.hosts();
        final BooleanSupplier delivered = () -> hosts.stream().allMatch(host -> host.clients.areDone());
        hosts.forEach(SimHost::start);
        final long formingMs = ringMs(cluster, nodes);
        final double joinsPerNode = joins.doubleValue() / nodes / (nodes - 1);
        ms(cluster, delivered);
        hosts.forEach(host -> host.clients.send(MESSAGES));
        final long messages = 1000L * MESSAGES * nodes / ms(cluster, delivered);
        cluster.begin(Fault.ofNode(FaultKind.KILL, nodes, NOTICE_DELAY_MS));
        final long noticeFailoverMs = ringMs(cluster, nodes - 1);
        long timeoutFailoverMs = -1;
        if (nodes <= TIMEOUT_FAILOVER_NODES_MAX) {
            cluster.begin(Fault.ofNode(FaultKind.CRASH, nodes - 1, 0));
            timeoutFailoverMs = ringMs(cluster, nodes - 2);
        }
        cluster.finish().requireHeld();
        return new ScalabilitySimulation(nodes, formingMs, joinsPerNode, messages, noticeFailoverMs, timeoutFailoverMs);
    }

    /** Returns the virtual milliseconds until the first nodes are in one ring. */
    private static long ringMs(final SimCluster cluster, final int nodes) {
        return ms(cluster, () -> SimCluster.isOneRing(cluster.hosts().subList(0, nodes)));
    }

    /** Runs the simulation until a condition holds, and returns the elapsed virtual milliseconds. */
    private static long ms(final SimCluster cluster, final BooleanSupplier condition) {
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
