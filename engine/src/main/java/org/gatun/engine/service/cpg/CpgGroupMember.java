package org.gatun.engine.service.cpg;

import java.util.List;
import org.gatun.engine.service.MessageWriter;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;

/**
 * A process on any node that has joined a cpg group.
 *
 * @param incarnation the number that its client supplied when joining, or 0
 */
record CpgGroupMember(int nodeId, int pid, long incarnation, CpgGroup group) {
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

    /** Writes the incarnations of processes, as consecutive u64. */
    static void putIncarnations(final MessageWriter writer, final int field, final List<CpgGroupMember> all) {
        for (int i = 0; i < all.size(); i++) {
            writer.putLong(field + (long) i * Long.BYTES, all.get(i).incarnation);
        }
    }

    /** Returns the processes that are no mailboxes. C nodes know only of these, so ordinary clients see no others. */
    static List<CpgGroupMember> ordinary(final List<CpgGroupMember> all) {
        return all.stream().filter(process -> !process.isMailbox()).toList();
    }

    boolean isMailbox() {
        return MailboxMessages.isMailbox(pid, incarnation);
    }

    boolean is(final int otherNodeId, final int otherPid) {
        return nodeId == otherNodeId && pid == otherPid;
    }
}
