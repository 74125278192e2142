package org.gatun.engine.transport;

import org.gatun.engine.config.TotemSettings;
import org.gatun.engine.totem.TotemInput;
import org.gatun.engine.totem.TotemNetwork;
import org.gatun.engine.totem.TotemTransport;

/** A transport as the engine drives it: one thread, the ring's; made by another is fine, if before. */
public interface RingTransport extends TotemTransport, TotemNetwork, AutoCloseable {
    /** Messages in one full batch: {@link #receive} of so many may have left some. */
    int BATCH = 32;

    /**
     * Adds the present descriptors and all later ones to an epoll instance, for EPOLLIN; a closed one leaves it by
     * itself.
     *
     * @param data what the events shall carry; the lowest bits are the transport's
     * @param wake ends the sleep of the ring's thread; any thread
     */
    void register(int epollDescriptor, long data, Runnable wake);

    /**
     * Begins: the ring hears of the interface, and begins by that, within 100 ms.
     *
     * @param ring gets the frames and reports
     * @throws TransportFailedException if there cannot be a ring
     */
    void start(TotemInput ring, long nowNs);

    /**
     * Reads one batch without waiting and hands the frames to the ring.
     *
     * @param data what the event carried
     * @return the number of messages taken, 0 = nothing waited
     */
    int receive(long data, long nowNs);

    /** Does what is due; how much was done, 0 = nothing. {@link TransportFailedException} is fatal. */
    int doWork(long nowNs);

    /** When {@link #doWork} has something to do next, {@link Long#MAX_VALUE} if nothing is planned. */
    long nextDeadlineNs();

    /** A reload: takes the nodes, links and settings of a new configuration that was found good. */
    void reconfigure(TotemSettings settings);

    /** A client changed a key: takes settings whose nodes and links are those in use. */
    void tune(TotemSettings settings);

    /** With what frames are sealed; {@code null} where frames are not sealed, and before {@link #start}. Any thread. */
    default Sealing sealing() {
        return null;
    }

    /** The links of knet; {@code null} where the transport has no other state of them than the ring's. */
    default KnetLinks knetLinks() {
        return null;
    }

    /** {@code stats.srp.continuous_sendmsg_failures}: failed sends since the last that worked. */
    default int continuousSendFailures() {
        return 0;
    }

    /**
     * {@code stats.engine.rx_dropped}: datagrams dropped before the ring saw them, too long or of nobody who may send
     * any.
     */
    long datagramsRefused();

    /** {@code stats.engine.tx_dropped}: datagrams that the kernel, or libknet's queue, did not take. */
    long datagramsUnsent();

    /** Sends what waits, and gives everything back. */
    @Override
    void close();
}
