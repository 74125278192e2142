package org.gatun.engine.totem;

/**
 * What a node can prove about the progress of its ring.
 *
 * @param lagMs the time in milliseconds for which a message may have waited. All that were sent earlier have been delivered
 * @param obstacle what the later ones wait for
 * @param nodeId the member that lacks a message if the obstacle is {@link Obstacle#RETRANSMISSION}, or else 0
 */
public record RingProgress(long lagMs, Obstacle obstacle, int nodeId) {
    /** What messages wait for. The first that applies is reported. */
    public enum Obstacle {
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
