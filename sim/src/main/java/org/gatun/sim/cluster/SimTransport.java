package org.gatun.sim.cluster;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RingTransport;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.ring.TotemFrame;

/**
 * The sockets of one incarnation of an engine, and the transport on them. It reports the ring's frames to the host's
 * recorder and to the state coverage. Not thread-safe.
 */
abstract class SimTransport implements RingTransport, TransportListener {
    /** The maximum number of unread datagrams that the sockets buffer. */
    private static final int CAPACITY = 2000;

    private static final int BUFFER_BYTES = 1 << 16;

    final SimHost host;
    /** The receiver of this transport's frames, or {@code null} before the start. */
    TransportListener ring;

    private final ArrayDeque<Datagram> received = new ArrayDeque<>();
    /** Native and reused, like the buffer of a real socket. */
    private final MemorySegment buffer = Arena.ofAuto().allocate(BUFFER_BYTES, Long.BYTES);

    SimTransport(final SimHost host) {
        this.host = host;
    }

    /** Returns the management side of the transport. */
    abstract TransportControl control();

    /** Processes a datagram that has been read from a socket into {@code payload}, which is valid until it returns. */
    abstract void onDatagram(Datagram datagram, MemorySegment payload, long nowNs);

    /** Queues an arriving datagram in the socket, unless its buffer is full. */
    final void enqueue(final Datagram datagram) {
        if (received.size() < CAPACITY) {
            received.add(datagram);
        }
    }

    final boolean isReadable() {
        return !received.isEmpty();
    }

    @Override
    public final int receive(final long data, final long nowNs) {
        int count = 0;
        for (; count < BATCH && isReadable(); count++) {
            host.chargeDatagram();
            final Datagram datagram = received.remove();
            final int length = datagram.bytes().length;
            MemorySegment.copy(datagram.bytes(), 0, buffer, ValueLayout.JAVA_BYTE, 0, length);
            onDatagram(datagram, buffer.asSlice(0, length), nowNs);
        }
        return count;
    }

    @Override
    public final boolean discardPending() {
        final boolean any = isReadable();
        received.clear();
        return any;
    }

    @Override
    public final ReceiveBuffer receiveBuffer(final int length) {
        return ring.receiveBuffer(length);
    }

    @Override
    public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
        host.engine.recorder.onIncoming(new TotemFrame(segment.asSlice(offset, length)));
        ring.onFrame(segment, offset, length, nowNs);
        host.engine.recorder.onIncomingProcessed();
    }

    @Override
    public final void onInterfaceChange(final boolean up, final long nowNs) {
        ring.onInterfaceChange(up, nowNs);
    }

    @Override
    public final int originatorOf(final MemorySegment segment, final long offset, final int length) {
        return ring.originatorOf(segment, offset, length);
    }

    @Override
    public final boolean isMember(final int nodeId) {
        return ring.isMember(nodeId);
    }

    @Override
    public final boolean isHealthyMember(final int nodeId) {
        return ring.isHealthyMember(nodeId);
    }

    @Override
    public final void onIdConflict(final NodeIdConflict kind, final int nodeId) {
        if (host.isGatun()) {
            host.cluster.observer.duplicate(host.nowNs(), host.id, nodeId, /* excludes= */ false);
        }
    }

    @Override
    public final void onDuplicate(final int nodeId, final long nowNs) {
        if (host.isGatun()) {
            host.cluster.observer.duplicate(host.nowNs(), host.id, nodeId, /* excludes= */ true);
            ring.onDuplicate(nodeId, nowNs);
        }
    }

    @Override
    public final void register(final int epollDescriptor, final long data, final Runnable wake) {
        // There are no descriptors.
    }

    @Override
    public final void setInterface(final int link, final LocalInterface local) {
        // There are no interfaces.
    }

    @Override
    public final long rxDropped() {
        return 0;
    }

    @Override
    public final long txDropped() {
        return 0;
    }
}
