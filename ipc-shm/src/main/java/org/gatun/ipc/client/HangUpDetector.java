package org.gatun.ipc.client;

import org.gatun.ipc.transport.PollFd;

/**
 * Detects the crash of the engine for a client that otherwise makes no system call. It polls the socket only when a
 * queue has not moved for a while. Not thread-safe.
 */
final class HangUpDetector {
    /** The longest time for which a hang-up stays unnoticed, in nanoseconds. */
    private static final long INTERVAL_NS = 10_000_000;

    private final PollFd socket;
    private int lastPosition;
    private long lastAliveNs = System.nanoTime();
    private boolean isHungUp;

    HangUpDetector(final int socket) {
        this.socket = new PollFd(socket);
    }

    /**
     * Returns whether the engine is known to have closed the socket.
     *
     * @param position a value that changes while the engine serves the queue
     */
    boolean isHungUp(final int position) {
        final long nowNs = System.nanoTime();
        if (nowNs - lastAliveNs >= INTERVAL_NS) {
            isHungUp = socket.isHungUp();
            lastAliveNs = nowNs;
        } else if (position != lastPosition) {
            lastAliveNs = nowNs;
        }
        lastPosition = position;
        return isHungUp;
    }
}
