package org.gatun;

import java.util.List;

/**
 * A set of replicas with a common history that is merging with others.
 *
 * @param members the replicas in ascending order
 * @param epoch the number of epoch changes in its history
 * @param changes the number of commands applied to its state
 */
public record Partition(List<Member> members, long epoch, long changes) {}
