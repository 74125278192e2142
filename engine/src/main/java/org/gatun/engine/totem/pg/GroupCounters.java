package org.gatun.engine.totem.pg;

/**
 * The counters behind {@code stats.pg.*}, plus drop counters. The drop counters are written by the
 * {@link MessageUnpacker}'s thread, and all others by the ring thread.
 */
public final class GroupCounters {
    /** Messages that this node has queued for sending. */
    public long messagesQueued;
    /** Free send queue units at the last check. */
    public int msgQueueAvail;
    /** Packets and messages dropped because of inconsistent lengths. */
    public long packetsDropped;
    /** Messages dropped because they exceeded the maximum size during reassembly. */
    public long messagesTooLong;
}
