package org.gatun;

/**
 * A process that is a member of a group. Each {@link Gatun#join} creates a new member, which differs from all earlier
 * ones even if the process id is the same. It stays the same across partitions and restarts of the engine.
 *
 * <p>That needs this library and a Gatun engine. A C program, and any member on a node with C corosync, has the
 * incarnation 0. A process on such a node sees 0 for all members, including itself.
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

    /** Compares by node id, process id and incarnation, which gives the same order on all nodes. */
    @Override
    public int compareTo(final Member other) {
        final int byNode = Integer.compareUnsigned(nodeId, other.nodeId);
        final int byProcess = byNode != 0 ? byNode : Integer.compareUnsigned(pid, other.pid);
        return byProcess != 0 ? byProcess : Long.compareUnsigned(incarnation, other.incarnation);
    }

    /**
     * Returns the node id, the process id and, unless it is 0, the incarnation in base 36, such as
     * {@code 1/4711#2kq0x7vd1m9ce}. Different members have different strings.
     */
    @Override
    public String toString() {
        final String process = Integer.toUnsignedString(nodeId) + "/" + Integer.toUnsignedString(pid);
        return incarnation == 0 ? process : process + "#" + Long.toUnsignedString(incarnation, Character.MAX_RADIX);
    }
}
