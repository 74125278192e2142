package org.gatun.sim;

import java.util.ArrayDeque;
import java.util.function.ToIntFunction;
import org.gatun.sim.FaultyNetwork.Datagram;

/** The UDP sockets of one incarnation of an engine. Not thread-safe. */
final class SimSockets {
    /** Maximum number of unread datagrams that the sockets buffer. */
    private static final int CAPACITY = 2000;

    private final int nodeId;
    private final ToIntFunction<Datagram> network;
    private final ArrayDeque<Datagram> received = new ArrayDeque<>();

    SimSockets(final int nodeId, final ToIntFunction<Datagram> network) {
        this.nodeId = nodeId;
        this.network = network;
    }

    void add(final Datagram datagram) {
        if (received.size() < CAPACITY) {
            received.add(datagram);
        }
    }

    /** Removes and returns the next datagram of any link, or returns {@code null}. */
    Datagram take() {
        return received.poll();
    }

    /**
     * Discards all unread datagrams.
     *
     * @return true if there were any
     */
    boolean discard() {
        final boolean any = !received.isEmpty();
        received.clear();
        return any;
    }

    /** See {@link FaultyNetwork#send}. */
    int send(final int link, final int to, final byte[] bytes) {
        return network.applyAsInt(new Datagram(link, nodeId, to, bytes));
    }
}
