package org.gatun.engine.service.votequorum;

import org.gatun.engine.config.model.TieBreaker;

/**
 * Decides whether a partition's votes make it quorate, for the current ring and for any that may follow it. Immutable.
 *
 * @param quorum the votes that a partition needs
 * @param half the votes with which a partition is in a tie
 * @param previous the members before the partition; not modified
 * @param lowestId the lowest id among the last members that had {@code quorum} votes
 * @param highestId the highest id among them
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and the array is never modified.
record QuorumThreshold(int quorum, int half, TieBreaker tieBreaker, int[] previous, int lowestId, int highestId) {
    boolean isMetBy(final int[] partition, final long votes) {
        return votes >= quorum
                || (votes == half
                        && previous.length - partition.length < quorum
                        && tieBreaker.favours(partition, previous, lowestId, highestId));
    }
}
