package org.gatun.engine.service.cpg;

/** A process on any node that has joined a cpg group. */
record CpgGroupMember(int nodeId, int pid, CpgGroup group) {
    /** Compares by node id, then pid, both unsigned. This is the order of the process list. */
    static int compare(final CpgGroupMember a, final CpgGroupMember b) {
        final int byNode = Integer.compareUnsigned(a.nodeId, b.nodeId);
        return byNode != 0 ? byNode : Integer.compareUnsigned(a.pid, b.pid);
    }

    boolean is(final int otherNodeId, final int otherPid) {
        return nodeId == otherNodeId && pid == otherPid;
    }
}
