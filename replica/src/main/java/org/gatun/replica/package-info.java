/**
 * Replicated state machines on top of process groups. The group orders commands, but a member may deliver a message
 * that no other member will, and then be partitioned. As in Paxos, a command is therefore committed only once a quorum
 * of replicas has accepted it at the same log position. Depends only on the client library, not on lower layers.
 *
 * <p>Applications call {@link org.gatun.Gatun#replicate}, and may add {@link org.gatun.replica.ReplicaMetrics}. The subpackages
 * are internal, and each uses only those after it: {@code host}, {@code protocol}, {@code transfer}, {@code log}, {@code apply},
 * {@code wire} and {@code port}.
 */
package org.gatun.replica;
