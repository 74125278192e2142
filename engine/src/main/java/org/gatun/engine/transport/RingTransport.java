package org.gatun.engine.transport;

import java.util.function.IntPredicate;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;

/**
 * The interface through which the engine's event loop drives a Totem transport. Confined to the ring thread, but may be
 * constructed on another thread beforehand.
 */
public interface RingTransport extends TotemTransport, TransportControl, AutoCloseable {
    /** Number of messages in a full batch. If {@link #receive} returns this many, more may be pending. */
    int BATCH = 32;
    /** The {@link #addressChangeObstacle} of libknet, udp and udpu. It applies to C corosync too. */
    String FIXED_ADDRESSES = "this node does not use Gatun's own knet implementation";

    /**
     * Sets the epoll instance with which the transport registers its file descriptors for EPOLLIN. Must precede the first
     * {@link #doWork}. Closing a descriptor deregisters it.
     *
     * @param data the epoll user data; the lowest bits are reserved for the transport
     * @param wake wakes the ring thread; may be called from any thread
     */
    void register(int epollDescriptor, long data, Runnable wake);

    /**
     * Makes the transport start the ring only once this host has the address of a link, and no other socket has that of any.
     * Must precede {@link #start}. {@code udpu} always behaves so.
     */
    default void requireOwnAddress() {}

    /**
     * Starts the transport. Within 100 ms it reports the interface state to the ring, which starts the protocol.
     *
     * @param ring receives frames and transport events
     * @throws TransportFailedException if the transport cannot operate
     */
    void start(TransportListener ring, long nowNs);

    /**
     * Sets the interface of a link, which has changed or needs a join. The transport binds, scopes and joins again as
     * far as necessary. It never queries the interfaces itself. May be called before {@link #start}.
     *
     * @param local the interface, or {@code null} if none has the link's address
     */
    void setInterface(int link, LocalInterface local);

    /**
     * Reads one batch without blocking and passes its frames to the ring.
     *
     * @param data the user data of the epoll event
     * @return the number of messages read, or 0 if none was pending
     */
    int receive(long data, long nowNs);

    /** Sets the time of the calls that carry none, such as the sends. Call it in each duty cycle. */
    default void advanceTo(final long nowNs) {}

    /**
     * Runs the tasks that are due. Call it after the start, after a wake-up and at {@link #nextDeadlineNs}.
     * A {@link TransportFailedException} is fatal.
     *
     * @return the amount of work done, or 0 if idle
     */
    int doWork(long nowNs);

    /** Returns the time at which {@link #doWork} is next due, or {@link Long#MAX_VALUE} if nothing is scheduled. */
    long nextDeadlineNs();

    /** Loads the native code that a reloaded configuration needs. Blocks, and is called on one background thread. */
    default void prepare(final TotemSettings settings) {}

    /** Applies the nodes, links and settings of a reloaded configuration that has been validated. */
    void reconfigure(TotemSettings settings);

    /**
     * Applies settings that a client changed through a cmap key. Their nodes and links must be those already in use.
     */
    void tune(TotemSettings settings);

    /**
     * Returns the key rotation control, or {@code null} if the transport does not support encryption or {@link #start}
     * has not been called. Thread-safe.
     */
    default KeyRotation keyRotation() {
        return null;
    }

    /** Returns the knet links, or {@code null} if the transport keeps no link state of its own. */
    default KnetLinkStatusSource knetLinks() {
        return null;
    }

    /**
     * Returns the number of failed sends since the last successful one ({@code stats.srp.continuous_sendmsg_failures}).
     */
    default int continuousSendFailures() {
        return 0;
    }

    /** Returns {@code stats.engine.rx_dropped}: datagrams dropped for being too long or from an unknown sender. */
    long rxDropped();

    /** Returns the value of {@link RejectedSources#KEY}, which is empty if nothing is recorded. Thread-safe. */
    default String rejectedSources(final long nowNs) {
        return "";
    }

    /** Returns why a reload may not change the address of a node now, or an empty string if it may. */
    default String addressChangeObstacle() {
        return FIXED_ADDRESSES;
    }

    /** Returns the links to the selected nodes whose new addresses the peer has not confirmed, separated by commas. */
    default String pendingAddressChanges(final IntPredicate nodeIds) {
        return "";
    }

    /** Returns {@code stats.engine.send_failures}: where this host has recently been unable to send, and why. */
    default String sendFailures() {
        return "";
    }

    /** Returns {@code stats.engine.tx_dropped}: datagrams that the kernel or libknet's queue rejected. */
    long txDropped();

    /** Flushes pending frames and releases all resources. */
    @Override
    void close();
}
