package org.gatun.sim.run;

import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.evs.Trace;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.SimWorkload;

/**
 * The simulated latency of a lightly loaded ring, in which one random node after another sends a message. It is the time
 * until the clients of all other nodes have the message, in one-way delays.
 *
 * @param datagrams all datagrams per message, including tokens
 */
public record LatencySimulation(int nodes, ClusterPlan.Engine engine, double median, double p99, double datagrams) {
    /** The table header for the rows of {@link #toString}. */
    public static final String HEADER = "nodes  engine      delays p50  delays p99  datagrams a message";

    /** Long enough to make the reaction time of the clients negligible. */
    private static final long DELAY_NS = 1_000_000;

    private static final int WARM_UP = 50;
    private static final int MESSAGES = 200;
    /** The mean pause between two messages, in rotations. */
    private static final int PAUSE_ROTATIONS = 5;

    /** Runs a ring of one kind of engine, and checks its trace. */
    public static LatencySimulation of(final int nodes, final ClusterPlan.Engine engine) {
        final ClusterPlan plan = new ClusterPlan(1, nodes).with(engine);
        plan.load = SimWorkload.SMALL;
        final Meter meter = new Meter();
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, meter);
        cluster.fixDelay(DELAY_NS);
        cluster.hosts().forEach(SimHost::start);
        cluster.await("one ring", () -> SimCluster.isOneRing(cluster.hosts()));
        cluster.await("all clients", () -> cluster.hosts().stream().allMatch(host -> host.clients.areDone()));
        final Random random = new Random(1);
        final double[] delays = new double[MESSAGES];
        for (int i = -WARM_UP; i < MESSAGES; i++) {
            meter.datagrams = i == 0 ? 0 : meter.datagrams;
            cluster.run(1 + (long) (random.nextExponential() * PAUSE_ROTATIONS * nodes));
            delays[Math.max(0, i)] = (double) meter.send(cluster, 1 + random.nextInt(nodes)) / DELAY_NS;
        }
        final double datagrams = (double) meter.datagrams / MESSAGES;
        cluster.finish().requireHeld();
        Arrays.sort(delays);
        return new LatencySimulation(nodes, engine, delays[MESSAGES / 2], delays[MESSAGES * 99 / 100], datagrams);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%5d  %-10s  %10.1f  %10.1f  %19.1f", nodes, engine, median, p99, datagrams);
    }

    private static final class Meter implements SimObserver {
        private long datagrams;
        private SimHost[] receivers = {};
        private long[] eventsBefore;
        /** How many of the receivers are known to have the message, and since when. */
        private int reached;

        private long reachedNs;

        /** Sends one message, and returns the nanoseconds until all other nodes have delivered it. */
        long send(final SimCluster cluster, final int sender) {
            final long startNs = cluster.nowNs();
            receivers =
                    cluster.hosts().stream().filter(host -> host.id != sender).toArray(SimHost[]::new);
            eventsBefore = Arrays.stream(receivers)
                    .mapToLong(host -> host.clients.events())
                    .toArray();
            reached = 0;
            cluster.host(sender).clients.send(1);
            while (reached < receivers.length || !cluster.host(sender).clients.areDone()) {
                cluster.run(1);
            }
            return reachedNs - startNs;
        }

        @Override
        public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
            datagrams++;
        }

        @Override
        public void advanced(final long nowNs, final Trace trace) {
            for (;
                    reached < receivers.length && receivers[reached].clients.events() > eventsBefore[reached];
                    reached++) {
                reachedNs = nowNs;
            }
        }
    }
}
