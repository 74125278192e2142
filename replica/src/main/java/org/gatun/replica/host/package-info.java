/**
 * Runs a replica on real threads, a process group and a disk. {@code GroupReplica} implements the public API, and passes
 * calls, messages and ticks to the protocol one at a time. Only this package starts threads, reads the time or needs RocksDB.
 */
package org.gatun.replica.host;
