/**
 * What the protocol needs from its host: the network and threads of {@code ReplicaHost}, a {@code Disk}, and space for a {@code
 * Snapshot}. The protocol reports a reason to stop as a {@code ReplicaFailure}. Tests simulate the network, threads and disk.
 */
package org.gatun.replica.port;
