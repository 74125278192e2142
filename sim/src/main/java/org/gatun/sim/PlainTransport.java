package org.gatun.sim;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.sim.FaultyNetwork.Datagram;

/** A transport like {@code udpu}: one datagram per frame and peer. Failed sends are lost. Not thread-safe. */
final class PlainTransport implements SimTransport, TotemTransport, TransportControl {
    private final SimSockets sockets;
    private final int nodeId;
    private final int nodes;
    private TransportListener input;

    PlainTransport(final TotemSettings settings, final SimSockets sockets) {
        this.sockets = sockets;
        nodeId = settings.localNode().nodeId();
        nodes = settings.nodes().size();
    }

    @Override
    public TotemTransport output() {
        return this;
    }

    @Override
    public TransportControl network() {
        return this;
    }

    @Override
    public void start(final TransportListener ring, final long nowNs) {
        input = ring;
        ring.onInterfaceChange(true, nowNs);
    }

    @Override
    public void onDatagram(final Datagram datagram, final long nowNs) {
        input.onFrame(MemorySegment.ofArray(datagram.bytes()), 0, datagram.bytes().length, nowNs);
    }

    @Override
    public void doWork(final long nowNs) {
        // It has no timers.
    }

    @Override
    public long nextDeadlineNs() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isFullyConnected() {
        return true;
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
        if (to != nodeId && isConfigured(to)) {
            sockets.send(0, to, segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
        }
    }

    @Override
    public void flush() {
        // Frames are sent as they are given.
    }

    @Override
    public boolean discardPending() {
        return sockets.discard();
    }
}
