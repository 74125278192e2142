package org.gatun.engine.transport.libknet;

import java.lang.foreign.MemorySegment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.gatun.engine.transport.TargetNodeIdField;
import org.gatun.engine.transport.nozzle.EthernetFrame;
import org.gatun.engine.transport.nozzle.NozzleCarrier;
import org.gatun.natives.knet.KnetListener;

/**
 * The libknet callbacks: determines each message's destination from its bytes, and queues libknet's notifications for
 * the ring thread. Runs on libknet's threads and never blocks.
 */
final class LibknetCallbacks implements KnetListener {
    /** The channel that carries Totem messages. */
    static final int RING = 0;
    /** The channel of the nozzle device. */
    static final int NOZZLE = NozzleCarrier.CHANNEL;

    /** A notification from libknet. */
    sealed interface Notification {
        /** A data descriptor failed. */
        record SocketFailed(int fd, int channel, boolean sending, int result, int errno) implements Notification {}

        /** A node became reachable or unreachable. */
        record Host(int nodeId, boolean reachable) implements Notification {}

        /** The data MTU changed. */
        record Mtu(int bytes) implements Notification {}
    }

    private final Queue<Notification> notifications = new ConcurrentLinkedQueue<>();
    private volatile Runnable wake = () -> {};

    /** Sets the callback that wakes the thread that calls {@link #poll}. */
    void wake(final Runnable callback) {
        wake = callback;
    }

    /** Removes and returns the oldest notification, or returns {@code null} if there is none. */
    Notification poll() {
        return notifications.poll();
    }

    private void enqueue(final Notification notification) {
        notifications.add(notification);
        wake.run();
    }

    @Override
    public int destination(final MemorySegment memory, final long address, final long length, final int channel) {
        if (channel != RING) {
            return EthernetFrame.destination(memory, address, length);
        }
        if (length < TargetNodeIdField.END) {
            return NO_NODE;
        }
        final int target = TargetNodeIdField.get(memory, address);
        return target == 0 ? ALL_NODES : target & 0xffff;
    }

    @Override
    public void onSocket(final int fd, final int channel, final boolean sending, final int result, final int errno) {
        enqueue(new Notification.SocketFailed(fd, channel, sending, result, errno));
    }

    @Override
    public void onHost(final int hostId, final boolean reachable) {
        enqueue(new Notification.Host(hostId, reachable));
    }

    @Override
    public void onMtu(final int dataMtu) {
        enqueue(new Notification.Mtu(dataMtu));
    }
}
