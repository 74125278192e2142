package org.gatun.ipc.transport;

import org.gatun.ipc.queue.QueueLayout;

/**
 * The IPC mechanism for a connection's three channels. The server selects one for all external clients
 * ({@code system.qb_ipc_type}).
 */
public enum IpcTransportType {
    /** Messages travel over Unix datagram sockets, with a shared control file. */
    SOCKET(0, 3, 0),
    /** Messages travel through queues in shared memory. */
    SHM(1, 1, 3),
    /** Queues in the memory of the server's own process. No other process can connect, and services have no sockets. */
    IN_PROCESS(-1, 1, 0);

    private final int number;
    private final int descriptors;
    private final int queues;

    IpcTransportType(final int number, final int descriptors, final int queues) {
        this.number = number;
        this.descriptors = descriptors;
        this.queues = queues;
    }

    /** Returns the connection type sent in the connection response. It does not apply to {@link #IN_PROCESS}. */
    public int number() {
        return number;
    }

    /** Returns the number of file descriptors that a connection uses in the engine. */
    public int descriptors() {
        return descriptors;
    }

    /** Returns the number of bytes that a connection uses in {@code /dev/shm}. */
    public long sharedMemory(final int maxMessageSize) {
        return queues * QueueLayout.dataSize(maxMessageSize);
    }
}
