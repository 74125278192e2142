package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/** The interface through which services use the Totem ring: its commands, and flow control. Not thread-safe. */
public interface TotemGroupSender {
    /** Returns this node's id. */
    int localNodeId();

    /**
     * Queues a message for delivery to every member, including this node. Both parts are copied before the call
     * returns.
     *
     * @param head the first part (a message header), {@code headLength} bytes from {@code headOffset}
     * @param body the second part, which may be empty
     * @return {@code false} if the send queue is full. Nothing was queued, and the caller may retry later.
     * @throws IllegalArgumentException if the message exceeds the reassembly limit of just over 1 MiB. Nothing was
     *     queued.
     */
    boolean multicast(
            MessageKind kind,
            GroupName group,
            MemorySegment head,
            long headOffset,
            int headLength,
            MemorySegment body,
            long bodyOffset,
            int bodyLength);

    /**
     * Sends a head and a body as one datagram to another member, outside the total order. It is dropped if the path
     * cannot keep up, if the node is not a member, or if it exceeds 8,448 bytes.
     */
    void sendDatagram(
            int nodeId, MemorySegment head, int headLength, MemorySegment body, long bodyOffset, int bodyLength);

    /** Reports that service synchronisation has completed on all members, so that ordinary messages may flow again. */
    void synchronisationComplete();

    /**
     * Requests one {@link TotemGroupListener#onTokenSent} call at the next token visit, and cancels any token hold. That
     * visit need not have sent the earlier messages.
     */
    void requestTokenCallback();

    /** Forces the ring into the gather state. */
    void forceGather();

    /** Replaces the rule by which the ring decides whether this node must give up its quorum. */
    void updateQuorumRule(QuorumRule rule);

    /**
     * Reserves send queue capacity for a message of {@code bodyBytes} to the services group.
     *
     * @return the units to pass to {@link #release}, 0 if the queue is currently too full, or -1 if the message can
     *     never fit
     */
    int reserve(int bodyBytes);

    /** Releases capacity reserved by {@link #reserve}. */
    void release(int units);

    /** Re-evaluates and returns the level of the send queue. */
    SendQueueLevel queueLevel();
}
