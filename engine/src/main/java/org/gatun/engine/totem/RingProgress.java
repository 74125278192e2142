package org.gatun.engine.totem;

/**
 * What a node can prove about the progress of its ring.
 *
 * @param lagMs the time in milliseconds for which a message may have waited. All that were sent earlier have been delivered
 * @param obstacle what the later ones wait for
 * @param nodeId the member that lacks a message if the obstacle is {@link Obstacle#RETRANSMISSION}, or else 0
 * @param recovered the messages that this node has got so far if the obstacle is {@link Obstacle#RECOVERY}, or else 0
 * @param unrecovered at most how many are still to be sent. Each member that has a message counts it
 */
public record RingProgress(long lagMs, Obstacle obstacle, int nodeId, int recovered, int unrecovered) {
    /** Describes a ring that is not in recovery. */
    public RingProgress(final long lagMs, final Obstacle obstacle, final int nodeId) {
        this(lagMs, obstacle, nodeId, 0, 0);
    }
    /** What messages wait for. The first that applies is reported. */
    public enum Obstacle {
        /** The members of a new ring retransmit the messages that some of them lack from their old rings. */
        RECOVERY,
        /** The node is forming a new ring. */
        MEMBERSHIP,
        /** The token has been away for most of the lag. */
        TOKEN,
        /** A member lacks a message. */
        RETRANSMISSION,
        /** The services have not synchronised in the new ring. */
        SYNCHRONISATION,
        /** Earlier messages fill the send queues. */
        BACKLOG
    }
}
