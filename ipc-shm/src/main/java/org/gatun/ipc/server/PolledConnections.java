package org.gatun.ipc.server;

import java.util.ArrayList;

/**
 * The connections with on-demand wake-ups whose request queues the server polls. Every other such connection has a
 * wake-up request in its queue, or a wake-up byte in its socket. Does not allocate. Not thread-safe.
 */
final class PolledConnections {
    /** Bounds the cost of a poll. Further clients take turns, at one system call per turn. */
    private static final int CAPACITY = 16;

    private final ArrayList<ShmConnection> connections = new ArrayList<>();

    /** Starts polling a connection that has sent a wake-up, instead of the oldest one if the set is full. */
    void add(final ShmConnection connection) {
        connections.remove(connection);
        if (connections.size() == CAPACITY) {
            final ShmConnection oldest = connections.removeFirst();
            oldest.requestWakeUp();
            if (oldest.isReadable()) {
                oldest.markReady();
            }
        }
        connections.add(connection);
    }

    void remove(final ShmConnection connection) {
        connections.remove(connection);
    }

    /** Serves the connections that have requests, and returns their number. */
    int poll() {
        int served = 0;
        for (int i = 0; i < connections.size(); i++) {
            if (connections.get(i).isReadable()) {
                connections.get(i).serveNow();
                served++;
            }
        }
        return served;
    }

    /** Replaces polling with wake-up requests, and returns false if a request is waiting. */
    boolean requestWakeUps() {
        while (!connections.isEmpty()) {
            final ShmConnection last = connections.getLast();
            // The first check only saves a busy client the system call.
            if (last.isReadable()) {
                return false;
            }
            last.requestWakeUp();
            if (last.isReadable()) {
                return false;
            }
            connections.removeLast();
        }
        return true;
    }
}
