package org.gatun.sim;

import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.sim.FaultyNetwork.Datagram;

/** A transport on a simulated host. Times are nanoseconds of the host's clock. Not thread-safe. */
interface SimTransport {
    /** Returns the transport that the ring sends its frames to. */
    TotemTransport output();

    TransportControl network();

    void start(TransportListener ring, long nowNs);

    void onDatagram(Datagram datagram, long nowNs);

    void doWork(long nowNs);

    /** Returns when {@link #doWork} is next due, or {@link Long#MAX_VALUE} for never. */
    long nextDeadlineNs();

    /** Returns true if every configured link to every peer is up. */
    boolean isFullyConnected();
}
