/**
 * What the protocol needs from its host: the network and threads of {@code ReplicaHost}, and a {@code Disk}.
 * The protocol reports a reason to stop as a {@code ReplicaFailure}. Tests simulate the network, threads and disk.
 */
package org.gatun.replica.port;
