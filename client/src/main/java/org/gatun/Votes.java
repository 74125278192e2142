package org.gatun;

/**
 * The vote counts of a partition.
 *
 * @param own the votes of the local node
 * @param present the votes of the nodes in the partition, plus those of a quorum device that votes for it
 * @param expected the expected votes of the whole cluster
 * @param needed the votes that a partition needs to be quorate
 */
public record Votes(int own, int present, int expected, int needed) {}
