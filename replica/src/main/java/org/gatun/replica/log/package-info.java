/**
 * What a replica keeps from one epoch to the next: its copy of the log, and its promises. {@code ReplicaContext} holds these
 * parts, and {@code DurableLogStore} writes them to a disk.
 */
package org.gatun.replica.log;
