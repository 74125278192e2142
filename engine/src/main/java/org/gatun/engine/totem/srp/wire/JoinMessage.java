package org.gatun.engine.totem.srp.wire;

import java.util.function.IntUnaryOperator;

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
 * Source: corosync exec/totemsrp.c, struct memb_join. An {@link ExtensionEnvelope} may follow, with this body:
 * <pre>
 *  offset  size  field         type  meaning
 *       0     4  capabilities  u32   those that all nodes of the sender's gather support
 *       4     2  timestamp     u16   the sender's clock in milliseconds
 *       6   2*p  transit       u16   for each node of proc_list, the least time from the timestamp of one of its
 *                                    last joins or probes to the arrival, by the sender's clock; 0 if unknown
 * </pre>
 */
public final class JoinMessage {
    public static final int LENGTH = 33;
    public static final int LENGTH_MAX =
            LENGTH + 2 * 4 * NodeSet.MAX + ExtensionEnvelope.CAPABILITIES_LENGTH + Short.BYTES * (1 + NodeSet.MAX);
    /** The transit time that is reported for a node without enough recent samples. */
    public static final short NO_TRANSIT = 0;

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
    /** Whether {@link #timestampMs} and {@link #transitMs} are present. */
    public boolean hasTimestamp;

    public short timestampMs;
    private final short[] transitsMs = new short[NodeSet.MAX];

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
        if (procEntries < 0
                || procEntries > NodeSet.MAX
                || failedEntries < 0
                || failedEntries > NodeSet.MAX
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
        final int times = end + ExtensionEnvelope.CAPABILITIES_LENGTH;
        hasTimestamp = capabilities != 0 && frame.length() >= times + Short.BYTES * (1 + procEntries);
        if (hasTimestamp) {
            timestampMs = (short) frame.getShort(times);
            for (int i = 0; i < procEntries; i++) {
                transitsMs[i] = (short) frame.getShort(times + Short.BYTES * (1 + i));
            }
        }
        return true;
    }

    /** Returns the transit time that the sender reports for a node, or {@link #NO_TRANSIT}. */
    public short transitMs(final int nodeId) {
        final int index = hasTimestamp ? proc.indexOf(nodeId) : -1;
        return index < 0 ? NO_TRANSIT : transitsMs[index];
    }

    /** Returns true if the sender has failed itself: it keeps running, but will form a ring of its own. */
    public boolean withdraws() {
        return !leave && failed.contains(systemFrom);
    }

    /** Encodes a message and returns its length. */
    public static int encode(
            final Frame frame,
            final boolean leave,
            final int nodeId,
            final long ringSeq,
            final NodeSet proc,
            final NodeSet failed) {
        frame.putHeader(TotemHeader.JOIN, 0, leave ? 0 : nodeId);
        frame.putInt(13, nodeId);
        frame.putInt(17, proc.size());
        frame.putInt(21, failed.size());
        frame.putLong(25, ringSeq);
        return failed.write(frame, proc.write(frame, LENGTH));
    }

    /**
     * Appends the envelope to an encoded message, unless there are no capabilities.
     *
     * @param transitMs returns the transit time for a node of {@code proc}
     * @return the new length of the frame
     */
    public static int appendEnvelope(
            final Frame frame,
            final int length,
            final int capabilities,
            final NodeSet proc,
            final short timestampMs,
            final IntUnaryOperator transitMs) {
        if (capabilities == 0) {
            return length;
        }
        final int times = ExtensionEnvelope.appendCapabilities(frame, length, capabilities);
        frame.putShort(times, timestampMs);
        for (int i = 0; i < proc.size(); i++) {
            frame.putShort(times + Short.BYTES * (1 + i), transitMs.applyAsInt(proc.get(i)));
        }
        return times + Short.BYTES * (1 + proc.size());
    }
}
