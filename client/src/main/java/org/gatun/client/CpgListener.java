package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * Receives a group's messages and configuration changes, in the same order on all members. Called inside
 * {@link Cpg#dispatch}; may call any other method of the connection.
 */
public interface CpgListener {
    /**
     * Called for each message sent to the group, including this process's own.
     *
     * @param nodeId the sender's node id
     * @param pid the sender's process id
     * @param message the message bytes, valid only until this method returns
     */
    void deliver(int nodeId, int pid, MemorySegment message, long offset, int length);

    /**
     * Called when the group's membership changes.
     *
     * @param members the current members
     * @param left the members that left, with reasons
     * @param joined the members that joined, with reasons
     */
    default void configurationChange(
            final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {}

    /**
     * Called when the ring configuration changes.
     *
     * @param ringNodeId the representative in the ring id
     * @param ringSequence the sequence number in the ring id
     * @param nodeIds the ring members in ascending order
     */
    default void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {}

    /**
     * Called for each datagram that a member has sent to this node, after {@link Cpg#enableDatagrams}.
     *
     * @param datagram the bytes, valid only until this method returns
     */
    default void datagram(
            final int nodeId, final int pid, final MemorySegment datagram, final long offset, final int length) {}

    /**
     * Called when a ring's regular configuration ends, after {@link Cpg#enableDatagrams}. Until the next
     * {@link #totemConfigurationChange}, members may receive different messages, and this method may be called again.
     */
    default void ringEnd() {}

    /**
     * Called before the last messages of a ring if the other nodes may have continued without them. Treat the ring as not
     * quorate until the next {@link #totemConfigurationChange}. Called only after a join with an incarnation, and never with C
     * corosync.
     */
    default void quorumLost() {}

    /**
     * Called for each message to this mailbox, after {@link Cpg#joinAsMailbox}.
     *
     * @param message the bytes, valid only until this method returns
     */
    default void mailboxMessage(final CpgMember from, final MemorySegment message) {}

    /** Called with proof that the process of a mailbox has exited, after {@link Cpg#joinAsMailbox}. */
    default void mailboxExited(final long incarnation) {}

    /** Called with an error that the decoding or the handling of an event has thrown. If this returns, the event is dispatched again. */
    default void eventFailed(final Error error) {
        throw error;
    }
}
