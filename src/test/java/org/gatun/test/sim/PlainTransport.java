package org.gatun.test.sim;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.config.TotemSettings;
import org.gatun.engine.totem.TotemInput;
import org.gatun.engine.transport.RingTransport;
import org.gatun.test.sim.FaultyNetwork.Datagram;

/** A transport like {@code udpu} on a simulated host: one datagram per frame and peer. Not thread-safe. */
final class PlainTransport implements RingTransport {
    private final SimSockets sockets;
    private final int nodeId;
    private final int nodes;
    private TotemInput input;
    private long unsent;

    PlainTransport(final TotemSettings settings, final SimSockets sockets) {
        this.sockets = sockets;
        nodeId = settings.localNode().nodeId();
        nodes = settings.nodes().size();
    }

    @Override
    public void register(final int epollDescriptor, final long data, final Runnable wake) {
        throw new UnsupportedOperationException("a simulated host has no descriptors");
    }

    @Override
    public void start(final TotemInput ring, final long nowNs) {
        input = ring;
        ring.onInterfaceChange(true, nowNs);
    }

    @Override
    public int receive(final long data, final long nowNs) {
        final Datagram datagram = sockets.take(0);
        if (datagram == null) {
            return 0;
        }
        input.onFrame(MemorySegment.ofArray(datagram.bytes().clone()), 0, datagram.bytes().length, nowNs);
        return 1;
    }

    @Override
    public boolean isConfigured(final int id) {
        return id >= 1 && id <= nodes;
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        for (int to = 1; to <= nodes; to++) {
            sendToken(to, segment, offset, length);
        }
    }

    @Override
    public void sendToken(final int to, final MemorySegment segment, final long offset, final int length) {
        if (to != nodeId && isConfigured(to)
            && sockets.send(0, to, segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE)) < 0) {
            unsent++;
        }
    }

    @Override
    public void flush() {
        // Frames are sent as they are given.
    }

    @Override
    public boolean discardPending() {
        return sockets.discard(0);
    }

    @Override
    public int doWork(final long nowNs) {
        return 0;
    }

    @Override
    public long nextDeadlineNs() {
        return Long.MAX_VALUE;
    }

    @Override
    public void reconfigure(final TotemSettings settings) {
        // The nodes of a run never change.
    }

    @Override
    public void tune(final TotemSettings settings) {
        // There is nothing to tune.
    }

    @Override
    public long datagramsRefused() {
        return 0;
    }

    @Override
    public long datagramsUnsent() {
        return unsent;
    }

    @Override
    public void close() {
        // The host owns the sockets.
    }
}
