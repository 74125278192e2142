/**
 * Replicated state machines on top of process groups. The group orders commands, but a member may deliver a message
 * that no other member will, and then be partitioned. As in Paxos, a command is therefore committed only once a quorum
 * of replicas has accepted it at the same log position. Depends only on the client library, not on lower layers.
 */
package org.gatun.replica;
