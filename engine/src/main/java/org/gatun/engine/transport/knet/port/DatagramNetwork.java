package org.gatun.engine.transport.knet.port;

import org.gatun.engine.config.model.LinkSettings;

/**
 * The network of one node. Its owner passes received datagrams to {@code KnetProtocol.onDatagram}. Confined to the ring
 * thread; no method blocks or calls the protocol.
 */
public interface DatagramNetwork {
    /**
     * Opens the socket of a link. Ports with this link number and other addresses may be open. If the socket
     * cannot be bound, the network keeps trying, and sends fail in the meantime.
     */
    DatagramPort open(LinkSettings link);

    /** Returns whether a link needs its socket even without a peer, to keep other engines from using the address. */
    default boolean reservesAddresses() {
        return false;
    }

    /** Returns false while the node must form no ring, because its address may belong to another engine. */
    default boolean mayStartRing() {
        return true;
    }

    /** Returns the size of the smallest receive buffer among the open ports, in bytes. */
    int receiveBufferBytes();

    /**
     * Drops all datagrams that have been received but not yet passed to the protocol.
     *
     * @return true if there were any
     */
    boolean discardReceived();
}
