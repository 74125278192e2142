package org.gatun;

/**
 * A process that is a member of a group.
 *
 * @param nodeId the id of its node, unsigned
 * @param pid the process id that it supplied when joining
 * @param incarnation a random number that distinguishes this membership from all others with the same ids, or 0 if it
 *     is unknown
 */
public record Member(int nodeId, int pid, long incarnation) implements Comparable<Member> {
    /** Creates a member whose incarnation is unknown. */
    public Member(final int nodeId, final int pid) {
        this(nodeId, pid, 0);
    }

    /** Compares by node id and then by process id, which gives the same order on all nodes. */
    @Override
    public int compareTo(final Member other) {
        final int byNode = Integer.compareUnsigned(nodeId, other.nodeId);
        return byNode != 0 ? byNode : Integer.compareUnsigned(pid, other.pid);
    }

    /** Returns the node id and process id, such as {@code 1/4711}. */
    @Override
    public String toString() {
        return Integer.toUnsignedString(nodeId) + "/" + Integer.toUnsignedString(pid);
    }
}
