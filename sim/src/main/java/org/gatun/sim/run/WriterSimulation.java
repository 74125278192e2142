package org.gatun.sim.run;

import java.util.List;
import java.util.Locale;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.ClusterPlan;

/**
 * The simulated latency of writers that wait for each of their messages before they send the next, as pmxcfs and
 * dlm_controld do. The network has a delay, but no limit on its rate.
 *
 * @param writers the number of nodes with a writer. The representative is the last to get one
 * @param bytes the length of each message
 * @param delays the mean time for a write, in one-way delays. A write that a quorum must hold needs at least 2
 * @param datagrams all datagrams per write, including tokens
 */
public record WriterSimulation(
        int nodes, ClusterPlan.Engine engine, int writers, int bytes, double delays, double datagrams) {
    /** The table header for the rows of {@link #toString}. */
    public static final String HEADER = "nodes  engine      writers    bytes  delays a write  datagrams a write";

    private static final long DELAY_MS = 5;

    /** Without jitter, the writers stay in step, and no frame ever overtakes another. */
    private static final long JITTER_NS = 500_000;

    /** The time for knet to find the path MTU, and for the token to be parked. */
    private static final long IDLE_MS = 4000;

    /** A message that exceeds the initial congestion window. */
    private static final int OPENING_BYTES = 300_000;

    /** The length of the warm-up, and of the measurement. */
    private static final int ROTATIONS = 16;

    /** Runs a ring of one kind of engine over knet. */
    public static WriterSimulation of(
            final int nodes, final ClusterPlan.Engine engine, final int writers, final int bytes) {
        final ClusterPlan plan = new ClusterPlan(1, nodes).with(engine);
        plan.links = 1;
        return of(plan, writers, bytes);
    }

    /** Runs a plan without a workload, and checks its trace. */
    static WriterSimulation of(final ClusterPlan plan, final int writers, final int bytes) {
        final Meter meter = new Meter();
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, meter);
        final List<SimHost> hosts = cluster.hosts();
        cluster.varyDelay(DELAY_MS * 1_000_000 - JITTER_NS / 2, JITTER_NS);
        hosts.forEach(SimHost::start);
        cluster.await("one ring", () -> SimCluster.isOneRing(hosts));
        hosts.forEach(host -> host.clients.finishSending());
        cluster.run(IDLE_MS);
        // The writers begin while the token rotates, and the ring must find its way back to the reservations.
        hosts.getFirst().clients.sendBulk(1, OPENING_BYTES);
        cluster.run(2L * plan.nodes() * DELAY_MS);
        for (int i = 1; i <= writers; i++) {
            hosts.get(i % plan.nodes()).clients.sendBulk(Integer.MAX_VALUE, bytes);
        }
        final long delays = (long) ROTATIONS * plan.nodes();
        cluster.run(delays * DELAY_MS);
        meter.writes = 0;
        meter.datagrams = 0;
        cluster.run(delays * DELAY_MS);
        final WriterSimulation result = new WriterSimulation(
                plan.nodes(),
                plan.engines.getFirst(),
                writers,
                bytes,
                (double) delays * writers / meter.writes,
                (double) meter.datagrams / meter.writes);
        hosts.forEach(host -> host.clients.send(0));
        cluster.await("all writes", () -> hosts.stream().allMatch(host -> host.clients.areDone()));
        cluster.run(delays * DELAY_MS);
        cluster.finish().requireHeld();
        return result;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%5d  %-10s  %7d  %7d  %14.1f  %17.1f", nodes, engine, writers, bytes, delays, datagrams);
    }

    private static final class Meter implements SimObserver {
        private long writes;
        private long datagrams;

        @Override
        public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
            datagrams++;
        }

        @Override
        public void delivered(final long nowNs, final int node, final long dueNs) {
            writes++;
        }
    }
}
