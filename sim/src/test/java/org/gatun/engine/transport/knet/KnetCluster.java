package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.sim.network.SimWorld;

/**
 * Runs knet without a ring on the simulator's clock, for tests that account for every datagram. Several nodes may have
 * one address, and a node that is not in {@link #nodes} neither runs nor receives. Not thread-safe.
 */
final class KnetCluster<N extends KnetCluster.Host> {
    static final long MS = 1_000_000;
    static final long LOST = -1;

    final List<N> nodes = new ArrayList<>();
    /**
     * Called once for each datagram that is sent. Returns its transit time in nanoseconds, or {@link #LOST}. With 0,
     * datagrams arrive one nanosecond apart, so that no two pings have the same timestamp.
     */
    ToLongFunction<Datagram> transitNs = datagram -> 0;
    /** Decides on arrival whether a node with the destination address gets a datagram. */
    BiPredicate<N, Datagram> receives = (node, datagram) -> true;

    private final SimWorld world = new SimWorld(nodes, 0);
    /** The arrival time of the last datagram without a transit time. */
    private long immediateNs;

    private boolean timersRun = true;

    /** One process. Its datagrams stay in {@code network.sent} until the cluster runs. */
    abstract static class Host implements SimWorld.Host, TransportListener {
        final int id;
        final FakeNetwork network = new FakeNetwork();
        KnetProtocol knet;

        private final KnetCluster<?> cluster;

        Host(final KnetCluster<?> cluster, final int id, final int datagramMax) {
            this.cluster = cluster;
            this.id = id;
            network.datagramMax = datagramMax;
        }

        final void start(final KnetProtocol protocol) {
            knet = protocol;
            knet.start(this, cluster.nowNs());
        }

        final void receive(final Datagram datagram) {
            final byte[] bytes = datagram.bytes();
            knet.onDatagram(MemorySegment.ofArray(bytes), 0, bytes.length, datagram.from(), cluster.nowNs());
        }

        @Override
        public final boolean runs() {
            return cluster.timersRun;
        }

        @Override
        public final long nextNs() {
            return knet.nextDeadlineNs();
        }

        @Override
        public final void work() {
            if (nextNs() <= cluster.nowNs()) {
                knet.doWork(cluster.nowNs());
            }
            cluster.transmit(this);
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {}

        @Override
        public void onInterfaceChange(final boolean up, final long nowNs) {}
    }

    static int hostOf(final UdpEndpoint endpoint) {
        return endpoint.address().getAddress().getAddress()[3];
    }

    long nowNs() {
        return world.nowNs();
    }

    void at(final long timeNs, final Runnable action) {
        world.at(timeNs, action);
    }

    void run(final long ms) {
        deliver();
        advance(ms);
        deliver();
    }

    /** Lets time pass while all nodes are paused. */
    void pause(final long ms) {
        timersRun = false;
        advance(ms);
        timersRun = true;
    }

    private void advance(final long ms) {
        final long endNs = nowNs() + ms * MS;
        while (world.step(endNs)) {
            continue;
        }
    }

    /** Sends what is queued, and completes the exchanges that take no time. No timer runs. */
    void deliver() {
        timersRun = false;
        do {
            nodes.forEach(this::transmit);
        } while (immediateNs > nowNs() && world.step(immediateNs));
        timersRun = true;
    }

    private void transmit(final Host from) {
        while (!from.network.sent.isEmpty()) {
            final Datagram datagram = from.network.sent.remove();
            final long delayNs = transitNs.applyAsLong(datagram);
            if (delayNs == 0) {
                immediateNs = Math.max(immediateNs, nowNs()) + 1;
                at(immediateNs, () -> deliver(datagram));
            } else if (delayNs != LOST) {
                at(nowNs() + delayNs, () -> deliver(datagram));
            }
        }
    }

    /** Passes a datagram to the nodes with its destination address now. */
    void deliver(final Datagram datagram) {
        for (final N to : nodes) {
            if (to.id == hostOf(datagram.to()) && receives.test(to, datagram)) {
                to.receive(datagram);
            }
        }
    }
}
