package org.gatun.engine.totem.srp.wire;

/**
 * Wire format of the join message. A node id of 0 in the header makes it a leave message.
 * <pre>
 *  offset  size  field                type    meaning
 *       0    13  header               struct  {@link TotemHeader}
 *      13     4  system_from          u32     the sender, also in a leave
 *      17     4  proc_list_entries    i32     0..384
 *      21     4  failed_list_entries  i32     0..384
 *      25     8  ring_seq             u64     sequence of the sender's ring id
 *      33   4*p  proc_list            u32     in the sender's order
 *    33+4p  4*f  failed_list          u32     in order of insertion
 * </pre>
 * Source: corosync exec/totemsrp.c, struct memb_join. An {@link ExtensionEnvelope} may follow, with the
 * capabilities that all nodes of the sender's gather support.
 */
public final class JoinMessage {
    public static final int LENGTH = 33;
    public static final int LENGTH_MAX = LENGTH + 2 * 4 * NodeSet.MAX + ExtensionEnvelope.CAPABILITIES_LENGTH;

    public boolean leave;
    public int systemFrom;
    public long ringSeq;
    public final NodeSet proc = new NodeSet();
    public final NodeSet failed = new NodeSet();
    /**
     * The last entry of the failed list as sent, or 0 if the list is empty. In a leave message, this is the leaving
     * node.
     */
    public int lastFailed;

    public int capabilities;

    /**
     * Decodes a message into this object.
     *
     * @return {@code false} if its entry counts are inconsistent with its length
     */
    public boolean decode(final Frame frame) {
        if (frame.length() < LENGTH) {
            return false;
        }
        final int procEntries = frame.getInt(17);
        final int failedEntries = frame.getInt(21);
        if (!isValidCount(procEntries)
                || !isValidCount(failedEntries)
                || frame.length() < LENGTH + 4 * (procEntries + failedEntries)) {
            return false;
        }
        leave = frame.nodeId() == 0;
        systemFrom = frame.getInt(13);
        ringSeq = frame.getLong(25);
        proc.read(frame, LENGTH, procEntries);
        failed.read(frame, LENGTH + 4 * procEntries, failedEntries);
        final int end = LENGTH + 4 * (procEntries + failedEntries);
        lastFailed = failedEntries == 0 ? 0 : frame.getInt(end - 4);
        capabilities = ExtensionEnvelope.capabilities(frame, end);
        return true;
    }

    private static boolean isValidCount(final int entries) {
        return entries >= 0 && entries <= NodeSet.MAX;
    }

    /** Returns true if the sender has failed itself: it keeps running, but will form a ring of its own. */
    public boolean withdraws() {
        return !leave && failed.contains(systemFrom);
    }

    /** Encodes a join that announces that its sender leaves, by node id 0 in the header. Returns its length. */
    public static int encodeLeave(
            final Frame frame, final int nodeId, final long ringSeq, final NodeSet proc, final NodeSet failed) {
        frame.putHeader(TotemHeader.JOIN, 0, 0);
        return encodeBody(frame, nodeId, ringSeq, proc, failed);
    }

    /** Encodes a message and returns its length. */
    public static int encode(
            final Frame frame, final int nodeId, final long ringSeq, final NodeSet proc, final NodeSet failed) {
        frame.putHeader(TotemHeader.JOIN, 0, nodeId);
        return encodeBody(frame, nodeId, ringSeq, proc, failed);
    }

    private static int encodeBody(
            final Frame frame, final int nodeId, final long ringSeq, final NodeSet proc, final NodeSet failed) {
        frame.putInt(13, nodeId);
        frame.putInt(17, proc.size());
        frame.putInt(21, failed.size());
        frame.putLong(25, ringSeq);
        return failed.write(frame, proc.write(frame, LENGTH));
    }
}
