/**
 * The replication protocol as a deterministic state machine. {@code ReplicaCore} passes each event to its state: an {@code
 * Election} chooses the log with which an epoch starts, and {@code EpochState} then counts the votes for each batch.
 */
package org.gatun.replica.protocol;
