package org.gatun.test.sim;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.sim.FaultyNetwork.Datagram;

/** The UDP sockets of one incarnation of an engine, one per link. Not thread-safe. */
final class SimSockets {
    /** Datagrams that a socket keeps for an engine that does not read. */
    private static final int CAPACITY = 2000;

    private final int nodeId;
    private final FaultyNetwork network;
    private final List<ArrayDeque<Datagram>> queues;

    SimSockets(final int nodeId, final int links, final FaultyNetwork network) {
        this.nodeId = nodeId;
        this.network = network;
        queues = Stream.generate(ArrayDeque<Datagram>::new).limit(links).toList();
    }

    void add(final Datagram datagram) {
        final ArrayDeque<Datagram> queue = queues.get(datagram.link());
        if (queue.size() < CAPACITY) {
            queue.add(datagram);
        }
    }

    /** The first link with a datagram to read, or -1. */
    int readable() {
        for (int link = 0; link < queues.size(); link++) {
            if (!queues.get(link).isEmpty()) {
                return link;
            }
        }
        return -1;
    }

    /** The next datagram of a link, or {@code null}. */
    Datagram take(final int link) {
        return queues.get(link).poll();
    }

    /** @return whether anything waited */
    boolean discard(final int link) {
        final boolean any = !queues.get(link).isEmpty();
        queues.get(link).clear();
        return any;
    }

    /** See {@link FaultyNetwork#send}. */
    int send(final int link, final int to, final byte[] bytes) {
        return network.send(new Datagram(link, nodeId, to, bytes));
    }
}
