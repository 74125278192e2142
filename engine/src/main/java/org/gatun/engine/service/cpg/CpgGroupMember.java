package org.gatun.engine.service.cpg;

import java.util.List;
import org.gatun.engine.service.MessageWriter;
import org.gatun.ipc.message.CpgMessages;

/** A process on any node that has joined a cpg group. */
record CpgGroupMember(int nodeId, int pid, CpgGroup group) {
    /** Compares by node id, then pid, both unsigned. This is the order of the process list. */
    static int compare(final CpgGroupMember a, final CpgGroupMember b) {
        final int byNode = Integer.compareUnsigned(a.nodeId, b.nodeId);
        return byNode != 0 ? byNode : Integer.compareUnsigned(a.pid, b.pid);
    }

    /** Writes the records by which clients are told of processes. */
    static void putAll(final MessageWriter writer, final int field, final List<CpgGroupMember> all, final int reason) {
        for (int i = 0; i < all.size(); i++) {
            final long at = field + (long) i * CpgMessages.RECORD_LENGTH;
            CpgMessages.putRecord(writer.segment(), at, all.get(i).nodeId, all.get(i).pid, reason);
        }
    }

    boolean is(final int otherNodeId, final int otherPid) {
        return nodeId == otherNodeId && pid == otherPid;
    }
}
