package org.gatun.client;

/**
 * A member of a process group.
 *
 * @param nodeId the node id, unsigned
 * @param pid the process id that the member supplied when joining
 * @param incarnation the number that the member supplied when joining, or 0; see {@link Cpg#join(String, long)}
 */
public record CpgMember(int nodeId, int pid, long incarnation, CpgReason reason) {
    /** Creates a member without an incarnation. */
    public CpgMember(final int nodeId, final int pid, final CpgReason reason) {
        this(nodeId, pid, 0, reason);
    }
}
