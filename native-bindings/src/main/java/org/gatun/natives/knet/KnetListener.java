package org.gatun.natives.knet;

import java.lang.foreign.MemorySegment;

/**
 * Callbacks from libknet. They run on libknet's threads, or on a thread that is calling {@link KnetHandle}, with
 * libknet's locks held. They must not block, wait for a lock or call the handle. An exception is saved for
 * {@link KnetHandle#failure()}, and the affected packet is dropped.
 */
public interface KnetListener {
    /** Result of {@link #destination} that selects all hosts. */
    int ALL_NODES = -1;
    /** Result of {@link #destination} that drops the message. */
    int NO_NODE = -2;

    /**
     * Returns the destination of a message. It routes outgoing messages and filters incoming ones. Called for every
     * message, so it must not allocate.
     *
     * @param memory the segment that holds the message at {@code address}
     * @param length the message length in bytes
     * @param channel 0 to 31
     * @return a host id, {@link #ALL_NODES} or {@link #NO_NODE}
     */
    int destination(MemorySegment memory, long address, long length, int channel);

    /**
     * Called when libknet cannot read or write a data descriptor.
     *
     * @param sending true if libknet was reading from the descriptor, false if it was writing to it
     * @param result the result of the system call: 0 for EOF or an empty message, or -1 with {@code errno} set
     */
    void onSocket(int fd, int channel, boolean sending, int result, int errno);

    /** Called when a host becomes reachable over at least one link, or unreachable over all. */
    void onHost(int hostId, boolean reachable);

    /** Called when the largest payload that fits in one packet on all links changes. */
    void onMtu(int dataMtu);
}
