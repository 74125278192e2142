package org.gatun.client;

/**
 * A member of a process group.
 *
 * @param nodeId the node id, unsigned
 * @param pid the process id that the member supplied when joining
 */
public record CpgMember(int nodeId, int pid, CpgReason reason) {}
